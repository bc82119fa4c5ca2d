#include "src/kubectl/hosts/ssh.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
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
    if (!line.empty() && !line.starts_with("fact ")) last = line;  // a fact may be a key (kubeadm/remote.hpp)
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
  auto run = std::make_unique<SshRun>();
  run->input_ = file.empty() ? ::memfd_create("script", MFD_CLOEXEC) : ::open(file.c_str(), O_RDONLY | O_CLOEXEC);
  if (run->input_ < 0 && !file.empty()) return fail(Code::unavailable, file + ": " + std::generic_category().message(errno));
  run->output_ = ::memfd_create("output", MFD_CLOEXEC);
  if (run->input_ < 0 || run->output_ < 0 || (file.empty() && ::pwrite(run->input_, script.data(), script.size(), 0) != std::ssize(script)))
    return fail(Code::unavailable, "can't hold the script in memory: " + std::generic_category().message(errno));
  std::vector<char*> argv;
  argv.reserve(command.size() + 1);
  for (auto& word : command) argv.push_back(word.data());
  argv.push_back(nullptr);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, run->input_, STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, run->output_, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, run->output_, STDERR_FILENO);
  pid_t pid = -1;
  const int error = ::posix_spawnp(&pid, argv[0], &files, nullptr, argv.data(), environ);
  posix_spawn_file_actions_destroy(&files);
  if (error == ENOENT) return fail(Code::not_found, "there is no program ssh in the PATH: install OpenSSH's client, or use --script");
  if (error != 0) return fail(Code::unavailable, "can't start ssh: " + std::generic_category().message(error));
  run->pid_ = pid;
  return run;
}

SshRun::~SshRun() {
  for (const int file : {input_, output_})
    if (file >= 0) ::close(file);
  if (pid_ <= 0) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

std::optional<std::string> SshRun::ended() {
  int status = 0;
  const bool has_ended = ::waitpid(pid_, &status, WNOHANG) == pid_;
  if (has_ended) pid_ = -1;
  struct stat file {};
  if (::fstat(output_, &file) != 0 || file.st_size > most_ssh_output) return "the host has printed more than 1 MiB";
  if (!has_ended) return std::nullopt;
  said_.resize(static_cast<std::size_t>(file.st_size));
  said_.resize(static_cast<std::size_t>(std::max<ssize_t>(0, ::pread(output_, said_.data(), said_.size(), 0))));
  return ssh_failure(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), said_);
}

}  // namespace endstate::kubectl
