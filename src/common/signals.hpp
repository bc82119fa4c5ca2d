// Calls a function on SIGTERM or SIGINT, on a thread of its own, so nothing is done in a signal handler. Must be created before any other
// thread, because threads inherit the signal mask that reserves these signals for it. A second signal ends the process at once, for a user
// who doesn't want to wait.
#pragma once
#include <csignal>
#include <functional>
#include <thread>

namespace endstate {

class StopSignal {
 public:
  // `on_stop` is called once, on that thread.
  explicit StopSignal(std::function<void()> on_stop);
  ~StopSignal();
  StopSignal(const StopSignal&) = delete;
  StopSignal& operator=(const StopSignal&) = delete;

 private:
  std::thread thread_;
};

// While it lives, signals to this thread wait. For short steps that would leave a file behind if the program ended in their middle.
class SignalsHeld {
 public:
  SignalsHeld();
  ~SignalsHeld();
  SignalsHeld(const SignalsHeld&) = delete;
  SignalsHeld& operator=(const SignalsHeld&) = delete;

 private:
  sigset_t before_{};
};

// Must be called first in main(). Blocks the signals in this thread and in all threads that it starts.
void block_stop_signals();

}  // namespace endstate
