// Runs a script as root on a host, with the user's own ssh program and its configuration. The script is the standard input, so its token
// is in no list of processes and on no disk.
#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "reconcile/base/result.hpp"
#include "src/common/programs.hpp"
#include "src/kubectl/args/hosts_args.hpp"

namespace endstate::kubectl {

struct SshLogin {
  std::string destination;
  std::vector<std::string> options{};  // for ssh -o, after the user's own
};

// `as_root` is a command for sh without single quotes. By default it runs the standard input.
std::vector<std::string> ssh_command(const SshLogin& login, const SetupArgs& args, const std::string& as_root = R"sh(eval "$(cat)")sh");
// Returns in one line why a script hasn't come to its end, from ssh's exit code and output, or "" if it has.
std::string ssh_failure(int exit_code, const std::string& output);

// A running ssh. The destructor kills it.
class SshRun {
 public:
  // Its input is the script, or the file if one is named. Fails with Code::not_found if there is no such program.
  static reconcile::Result<std::unique_ptr<SshRun>> start(std::vector<std::string> command, std::string_view script,
                                                          const std::string& file = {});
  SshRun(std::vector<std::string> command, const OpenFile& input);

  // Doesn't wait. Returns ssh_failure() once the program has ended, and must not be called after that.
  std::optional<std::string> ended();
  const std::string& output() const { return said_; }  // all of it, once the program has ended

 private:
  std::string said_;
  OpenFile output_ = OpenFile::in_memory();  // unlike a pipe, it never blocks ssh
  ChildProcess process_;
};

}  // namespace endstate::kubectl
