// Runs a command, without a shell, until it ends or its deadline is reached, and then kills all processes that it started. Blocking.
#pragma once
#include "src/agent/host/cancelled.hpp"
#include "src/agent/host/host.hpp"
#include "src/agent/host/tree.hpp"

namespace endstate::agent {

using Run = std::function<Result<Ended>(const HostCommand&)>;  // like HostSystem::run

// Returns the last 300 bytes at most, in one line without control characters, and without what looks like a secret (last_lines.hpp).
std::string last_words(const std::string& output);
Result<Ended> run_command(const HostCommand& command, const Cancelled& cancelled);

// Returns the whole environment of a command, which has nothing of the agent's own.
std::vector<std::string> environment_of(const HostCommand& command);

// Reads the output of a command through a pipe and keeps its last `keep` bytes.
class Output {
 public:
  explicit Output(std::size_t keep) : keep_(keep) {}
  Result<void> open(const std::string& command);  // `command` is named in the error
  int writer() const { return writer_.get(); }    // to be given to the command as stdout and stderr
  void close_writer() { writer_ = Fd(); }         // to be called when the command has started and has its own copy
  // Reads output until the time is over, or `until` (a descriptor) becomes readable.
  void listen(std::chrono::milliseconds time, int until = -1);
  // Returns the output, to be called when the command has ended. Doesn't wait for the end of the pipe, because other processes may have
  // inherited it and keep it open.
  std::string rest();

 private:
  void read();
  Fd reader_, writer_;
  std::size_t keep_;
  bool open_ = true;
  std::string said_;
};

}  // namespace endstate::agent
