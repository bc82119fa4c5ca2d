#include "src/common/process.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <thread>

namespace endstate {
namespace {

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> out;
  out.reserve(texts.size() + 1);
  for (auto& text : texts) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

// A standard stream that this process lacks stays closed.
bool redirect(int from, int to) { return from == to ? ::fcntl(to, F_SETFD, 0) == 0 || errno == EBADF : ::dup2(from, to) >= 0; }

}  // namespace

ChildProcess::ChildProcess(ProcessStart start) {
  const auto program = start.program.empty() ? start.words.front() : start.program;
  const auto words = pointers_to(start.words);
  const auto environment = start.environment ? pointers_to(*start.environment) : std::vector<char*>();
  std::array<int, 2> report{};  // exec closes it
  if (::pipe2(report.data(), O_CLOEXEC) != 0) {
    start_error_ = errno;
    return;
  }
  pid_ = ::fork();
  if (pid_ == 0) {
    sigset_t none;
    sigemptyset(&none);
    ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
    if (redirect(start.input, STDIN_FILENO) && redirect(start.output, STDOUT_FILENO) && redirect(start.errors, STDERR_FILENO) &&
        (!start.in_child || start.in_child()))
      ::execvpe(program.c_str(), words.data(), start.environment ? environment.data() : environ);
    const int error = errno;
    ::_exit(::write(report[1], &error, sizeof error) > 0 ? 1 : 2);
  }
  if (pid_ < 0) start_error_ = errno;
  ::close(report[1]);
  while (::read(report[0], &start_error_, sizeof start_error_) < 0 && errno == EINTR) {
  }
  ::close(report[0]);
}

ChildProcess::~ChildProcess() {
  if (pid_ <= 0 || status_) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

void ChildProcess::reap(int options) {
  int status = 0;
  const pid_t ended = ::waitpid(pid_, &status, options);
  if (ended < 0 && errno != EINTR) throw std::system_error(errno, std::generic_category(), "waitpid");
  if (ended > 0) status_ = status;
}

std::optional<int> ChildProcess::ended() {
  if (!status_) reap(WNOHANG);
  return status_;
}

std::optional<int> ChildProcess::wait_until(std::chrono::steady_clock::time_point end) {
  while (!ended() && std::chrono::steady_clock::now() < end) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return status_;
}

int ChildProcess::wait() {
  while (!status_) reap(0);
  return *status_;
}

}  // namespace endstate
