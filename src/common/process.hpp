// The one way in which the operator and the plugin start another program.
#pragma once
#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace endstate {

struct ProcessStart {
  std::vector<std::string> words;
  std::string program{};                                  // default: the first word. Without a slash, it is looked up in the PATH
  std::optional<std::vector<std::string>> environment{};  // default: this process's
  int input = 0, output = 1, errors = 2;                  // descriptors of this process
  std::function<bool()> in_child{};                       // runs between fork and exec, and returns false, with errno, if it fails
};

// It starts with no signal blocked. The destructor kills it.
class ChildProcess {
 public:
  explicit ChildProcess(ProcessStart start);
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;
  ~ChildProcess();

  int start_error() const { return start_error_; }  // an errno, or 0

  // For one that has started. They return the status of waitpid(2), or nullopt if it still runs.
  std::optional<int> ended();
  std::optional<int> wait_until(std::chrono::steady_clock::time_point end);
  int wait();

 private:
  void reap(int options);

  pid_t pid_ = -1;
  int start_error_ = 0;
  std::optional<int> status_;
};

}  // namespace endstate
