#include "src/kubectl/ssh/ssh.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <cerrno>
#include <sstream>
#include <system_error>

#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

constexpr int ssh_own_failure = 255;
constexpr off_t most_ssh_output = off_t{1} << 20U;

// For the login shell, whichever it is. The script is read by cat, because bash would read it byte by byte.
constexpr const char* run_as_root = R"sh(sh -c 'if [ "$(id -u)" = 0 ]; then exec sh -c "$0"; else exec sudo -n sh -c "$0"; fi' ')sh";

std::string ssh_advice(int exit_code, const std::string& output) {
  const auto says = [&](const char* text) { return output.find(text) != std::string::npos; };
  if (exit_code != ssh_own_failure) return says("sudo") ? "the user needs sudo without a password; or give --ssh-user root" : "";
  if (says("IDENTIFICATION HAS CHANGED")) return "its host key has changed: if it was reinstalled, remove the old one (ssh-keygen -R)";
  if (says("Host key verification failed"))
    return "add its key to known_hosts, or trust new keys with --ssh-option StrictHostKeyChecking=accept-new";
  if (says("Permission denied")) return "passwords aren't asked for: check --ssh-user, and use ssh-add or --ssh-option IdentityFile=FILE";
  return says("onnect") || says("resolve") ? "check the Host's address, and that it runs sshd" : "";
}

}  // namespace

std::vector<std::string> ssh_command(const SshLogin& login, const SetupArgs& args, const std::string& as_root) {
  std::vector<std::string> words{"ssh", "-T"};
  auto options = args.ssh_options;  // ssh takes the first value of an option
  options.insert(options.end(), login.options.begin(), login.options.end());
  options.insert(options.end(), {"BatchMode=yes", "ConnectTimeout=20", "ServerAliveInterval=15"});
  for (const auto& option : options) words.insert(words.end(), {"-o", option});
  words.insert(words.end(), {"--", login.destination, run_as_root + as_root + "'"});
  return words;
}

std::string ssh_failure(int exit_code, const std::string& output) {
  std::string errors, last;
  bool enrolled = false;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    line.erase(line.find_last_not_of("\r .") + 1);
    enrolled = enrolled || line.starts_with("enrolled as Host ") || line == "endstate: done";
    if (line.starts_with("error: ")) errors.append(errors.empty() ? "" : "; ").append(line.substr(7));
    if (!line.empty() && !line.starts_with("fact ")) last = line;  // a fact may be a key (remote.hpp)
  }
  if (exit_code == 0 && enrolled) return {};
  if (!errors.empty()) return clip(plain(errors), 4'000);
  if (exit_code == 0 || last.empty())
    return "ssh ended with code " + std::to_string(exit_code) + ", and the script didn't finish" +
           (last.empty() ? "" : ": " + clip(plain(last), 300));
  const auto advice = ssh_advice(exit_code, output);
  return clip(plain(last), 300) + (advice.empty() ? "" : "; " + advice);
}

reconcile::Result<std::unique_ptr<SshRun>> SshRun::start(std::vector<std::string> command, std::string_view script,
                                                         const std::string& file) {
  using reconcile::Code, reconcile::fail;
  const auto input = file.empty() ? OpenFile::in_memory(script) : OpenFile(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  if (input.descriptor() < 0) return fail(Code::unavailable, file + ": " + std::generic_category().message(errno));
  auto run = std::make_unique<SshRun>(std::move(command), input);
  const int error = run->process_.start_error();
  if (error == ENOENT) return fail(Code::not_found, "there is no program ssh in the PATH: install OpenSSH's client, or use --script");
  if (error != 0) return fail(Code::unavailable, "can't start ssh: " + std::generic_category().message(error));
  return run;
}

SshRun::SshRun(std::vector<std::string> command, const OpenFile& input)
    : process_({.words = std::move(command), .input = input.descriptor(), .output = output_.descriptor(), .errors = output_.descriptor()}) {
}

std::optional<std::string> SshRun::ended() {
  const auto status = process_.ended();
  struct stat file {};
  if (::fstat(output_.descriptor(), &file) != 0 || file.st_size > most_ssh_output) return "the host has printed more than 1 MiB";
  if (!status) return std::nullopt;
  said_ = output_.content();
  return ssh_failure(WIFEXITED(*status) ? WEXITSTATUS(*status) : 128 + WTERMSIG(*status), said_);
}

}  // namespace endstate::kubectl
