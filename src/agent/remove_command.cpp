#include "src/agent/remove_command.hpp"

#include <unistd.h>

#include <iostream>

#include "src/common/remove_tree.hpp"

namespace endstate::agent {
namespace {

bool remove_each(const std::vector<std::string>& paths, TreeRemoval how) {
  bool all = true;
  for (const auto& path : paths)
    if (const auto gone = remove_tree(path, how); !gone) {
      std::cerr << gone.error().message << "\n";
      all = false;
    }
  return all;
}

}  // namespace

int remove_command(const RemoveArguments& arguments) {
  const bool removed = remove_each(arguments.paths, {.minds_link = true, .unmounts = arguments.unmounts});
  const bool emptied = remove_each(arguments.folders, {.keeps_folder = true, .unmounts = arguments.unmounts});
  return removed && emptied ? 0 : 1;
}

std::optional<int> run_as_rm(char** argv) {
  if (argv[0] == nullptr || std::filesystem::path(argv[0]).filename() != "rm") return std::nullopt;
  std::vector<std::string> paths;
  bool is_recursive = false, takes_options = true;
  for (char** next = argv + 1; *next != nullptr; ++next) {
    const std::string_view word = *next;
    if (word.empty()) continue;
    if (!takes_options || word.size() < 2 || word.front() != '-')
      paths.emplace_back(word);
    else if (word == "--")
      takes_options = false;
    else if (word.starts_with("--") ? word.starts_with("--r") : word.find_first_of("rR") != std::string_view::npos)
      is_recursive = true;
  }
  if (is_recursive) return remove_each(paths, {}) ? 0 : 1;
  ::execv("/bin/rm", argv);
  std::cerr << "rm: /bin/rm can't be run\n";
  return 127;
}

}  // namespace endstate::agent
