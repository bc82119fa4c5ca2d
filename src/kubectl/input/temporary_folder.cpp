#include "src/kubectl/input/temporary_folder.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <system_error>

#include "src/common/remove_tree.hpp"
#include "src/common/signals.hpp"

namespace endstate::kubectl {
namespace {

using FolderRemover = TemporaryFolder::Remover;
static_assert(std::atomic<FolderRemover>::is_always_lock_free);

// Global, because a signal handler has no arguments.
std::array<std::atomic<FolderRemover>, 32> folder_removers;

// Calls only what a signal handler may call.
void await_folder_remover(std::atomic<FolderRemover>& place) {
  const auto remover = place.exchange({});
  if (remover.pid == 0) return;
  ::close(remover.pipe);
  while (::waitpid(remover.pid, nullptr, 0) < 0 && errno == EINTR) {
  }
}

void end_without_folders(int signal) {
  constexpr int ended_by_a_signal = 128;
  for (auto& place : folder_removers) await_folder_remover(place);
  sigset_t own;
  sigemptyset(&own);
  sigaddset(&own, signal);
  std::signal(signal, SIG_DFL);
  pthread_sigmask(SIG_UNBLOCK, &own, nullptr);
  std::raise(signal);
  ::_exit(ended_by_a_signal + signal);  // the first process of a container survives its own signals
}

// One that is ignored, as under nohup, stays so.
void handle_ending_signals() {
  struct sigaction wanted {};
  wanted.sa_handler = end_without_folders;
  sigfillset(&wanted.sa_mask);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE})
    if (struct sigaction now{}; ::sigaction(signal, nullptr, &now) == 0 && now.sa_handler == SIG_DFL) ::sigaction(signal, &wanted, nullptr);
}

// It keeps all signals blocked, and leaves the process group, which may be killed as a whole. It holds no other pipe open.
[[noreturn]] void remove_when_closed(int pipe, const std::filesystem::path& folder) {
  constexpr int removal_tries = 20;  // tar or Helm may still be writing there
  ::setsid();
  ::dup2(pipe, STDIN_FILENO);
  ::closefrom(STDIN_FILENO + 1);
  for (char nothing = 0; ::read(STDIN_FILENO, &nothing, 1) < 0 && errno == EINTR;) {
  }
  for (int i = 0; i < removal_tries && !remove_tree(folder); ++i) {
  }
  ::_exit(0);
}

}  // namespace

TemporaryFolder::~TemporaryFolder() {
  if (remover_ == nullptr) return;
  const SignalsHeld held;
  await_folder_remover(*remover_);
}

reconcile::Result<TemporaryFolder> TemporaryFolder::make() {
  using reconcile::Code, reconcile::fail;
  const SignalsHeld held;
  const auto place = std::ranges::find_if(folder_removers, [](const auto& one) { return one.load().pid == 0; });
  if (place == folder_removers.end()) return fail(Code::unavailable, "there are too many temporary folders");
  std::error_code no_folder;
  const auto parent = std::filesystem::temp_directory_path(no_folder);
  auto name = (parent / "endstate-XXXXXX").string();
  if (no_folder || ::mkdtemp(name.data()) == nullptr) return fail(Code::invalid, "no folder can be made like " + name + ": set TMPDIR");
  std::array<int, 2> ends{-1, -1};
  const pid_t pid = ::pipe2(ends.data(), O_CLOEXEC) == 0 ? ::fork() : -1;
  if (pid == 0) remove_when_closed(ends[0], name);
  const auto why = std::generic_category().message(errno);
  ::close(ends[0]);
  if (pid < 0) {
    ::close(ends[1]);
    ::rmdir(name.c_str());
    return fail(Code::unavailable, "no process can be started that removes a temporary folder: " + why);
  }
  *place = FolderRemover{pid, ends[1]};
  handle_ending_signals();
  TemporaryFolder out;
  out.path_ = name;
  out.remover_ = &*place;
  return out;
}

}  // namespace endstate::kubectl
