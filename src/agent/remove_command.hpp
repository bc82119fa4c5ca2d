// How hooks and the plugin's scripts reach the one recursive deletion (src/common/remove_tree.hpp). Both return the exit code, and print
// what is left.
#pragma once
#include <optional>
#include <string>
#include <vector>

namespace endstate::agent {

struct RemoveArguments {
  std::vector<std::string> paths, folders;  // --remove, which comes first, and --empty
  bool unmounts = false;
};
int remove_command(const RemoveArguments& arguments);

// Uninstall hooks find this program as `rm` (linux_host.cpp), so that it also guards those that know nothing of it. What isn't recursive is
// left to the host's rm. Returns nullopt if the program was called by another name.
std::optional<int> run_as_rm(char** argv);

}  // namespace endstate::agent
