#include "src/common/signals.hpp"

#include <pthread.h>
#include <unistd.h>

#include <csignal>

namespace endstate {
namespace {

sigset_t stop_signals() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGINT);
  sigaddset(&set, SIGUSR1);  // sent by the destructor to end the thread
  return set;
}

int wait_for_one() {
  const sigset_t set = stop_signals();
  int signal = 0;
  sigwait(&set, &signal);
  return signal;
}

}  // namespace

void block_stop_signals() {
  const sigset_t set = stop_signals();
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  std::signal(SIGPIPE, SIG_IGN);  // writing to a closed connection then returns an error instead
}

SignalsHeld::SignalsHeld() {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before_);
}

SignalsHeld::~SignalsHeld() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

StopSignal::StopSignal(std::function<void()> on_stop)
    : thread_([on_stop = std::move(on_stop)] {
        if (wait_for_one() == SIGUSR1) return;
        on_stop();
        if (wait_for_one() != SIGUSR1) _exit(130);
      }) {}

StopSignal::~StopSignal() {
  pthread_kill(thread_.native_handle(), SIGUSR1);
  thread_.join();
}

}  // namespace endstate
