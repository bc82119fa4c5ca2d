#include "src/agent/host/process.hpp"

#include <poll.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "src/agent/host/last_lines.hpp"
#include "src/agent/host/spawn.hpp"
#include "src/agent/host/tree.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

using Clock = std::chrono::steady_clock;
constexpr std::chrono::milliseconds look_around{200};  // how often cancel() is checked
constexpr int dies_within_ms = 10'000;

}  // namespace

std::string last_words(const std::string& output) {
  std::string text = lines_without_secrets(output);
  while (text.ends_with('\n')) text.pop_back();
  if (text.size() > 300) {
    text.erase(0, text.size() - 300);
    if (const auto blank = text.find_first_of(" \n"); blank < 8) text.erase(0, blank + 1);  // too short to be known as a part of a Secret
  }
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; };
  std::replace_if(text.begin(), text.end(), is_control, ' ');  // users read it in a terminal, which would obey colours and the like
  while (text.ends_with(' ')) text.pop_back();
  return text;
}

std::vector<std::string> environment_of(const HostCommand& command) {
  std::vector<std::string> environment{"LANG=C.UTF-8", "HOME=/root"};
  if (std::ranges::none_of(command.environment, [](const auto& v) { return v.starts_with("PATH="); }))
    environment.emplace_back(search_path);
  environment.insert(environment.end(), command.environment.begin(), command.environment.end());
  return environment;
}

Result<void> Output::open(const std::string& command) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return fail(file_error(errno, "start", command));
  reader_ = Fd(ends[0]);
  writer_ = Fd(ends[1]);
  return {};
}

void Output::listen(std::chrono::milliseconds time, int until) {
  const auto end = Clock::now() + time;
  for (;;) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - Clock::now()).count();
    std::array<pollfd, 2> wait{{{until, POLLIN, 0}, {open_ ? reader_.get() : -1, POLLIN, 0}}};
    if (::poll(wait.data(), wait.size(), static_cast<int>(std::max<std::int64_t>(left, 0))) <= 0) return;
    if (wait[1].revents != 0) read();
    if (wait[0].revents != 0 || left <= 0) return;
  }
}

void Output::read() {
  std::array<char, 4096> block{};
  const auto n = ::read(reader_.get(), block.data(), block.size());
  if (n <= 0) {
    open_ = n < 0 && errno == EINTR;
    return;
  }
  said_.append(block.data(), static_cast<std::size_t>(n));
  if (said_.size() > keep_ + 16 * block.size()) said_.erase(0, said_.size() - keep_);
}

std::string Output::rest() {
  ::fcntl(reader_.get(), F_SETFL, O_NONBLOCK);
  for (int reads = 0; open_ && reads < 64; ++reads) read();
  if (said_.size() > keep_) said_.erase(0, said_.size() - keep_);
  return std::move(said_);
}

Result<Ended> run_command(const HostCommand& command, const Cancelled& cancelled) {
  if (command.argv.empty()) return fail(Error{Code::invalid, "a command without a program", {}, std::string(reason::install_failed)});
  Output output(command.keep);
  if (auto opened = output.open(command.argv.front()); !opened) return fail(opened.error());
  auto child = spawn_apart(
      {.program = command.argv.front(), .argv = command.argv, .environment = environment_of(command), .output = output.writer()});
  if (!child) return fail(child.error());
  output.close_writer();
  const Fd process(static_cast<int>(::syscall(SYS_pidfd_open, *child, 0)));
  const auto deadline = Clock::now() + command.timeout;
  const auto ended = [&] {
    pollfd end{process.get(), POLLIN, 0};
    return ::poll(&end, 1, 0) > 0;
  };
  Ended out;
  bool stopped = false;
  while (!ended() && !out.timed_out && !stopped) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    output.listen(std::clamp(left, std::chrono::milliseconds(0), look_around), process.get());
    out.timed_out = left.count() <= 0 && !ended();
    stopped = cancelled && !command.finishes && !ended();
  }
  ::kill(-*child, SIGKILL);  // its whole session, also processes that it left behind when it ended by itself
  int status = SIGKILL;
  pollfd end{process.get(), POLLIN, 0};
  while (::poll(&end, 1, dies_within_ms) < 0 && errno == EINTR) {
  }
  ::waitpid(*child, &status, WNOHANG);  // one that waits for a broken disk can't be killed, and is left behind
  if (stopped) return fail(Code::cancelled, "the agent stops");
  out.output = output.rest();
  out.code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  return out;
}

}  // namespace endstate::agent
