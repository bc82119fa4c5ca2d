// SimWorld provides virtual time and seeded randomness. SimProcess is a process in it, which can be paused and killed. SimEnv adds a
// network.
//
// Everything happens in one thread, and the seed alone decides the order. This includes the order of random() and post() calls, so changing
// that order changes the worlds of all tests.
#pragma once
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "reconcile/base/time.hpp"
#include "reconcile/sim/sim_trace.hpp"

namespace reconcile {

class SimWorld {
 public:
  explicit SimWorld(std::uint64_t seed);
  SimWorld(const SimWorld&) = delete;
  SimWorld& operator=(const SimWorld&) = delete;

  MonoTime now() const { return now_; }
  WallTime wall() const;   // starts at 2026-11-23T00:00:00Z
  std::uint64_t random();  // SplitMix64 over the seed
  bool with_probability(int per_mille) { return per_mille > 0 && static_cast<int>(random() % 1000) < per_mille; }
  std::chrono::nanoseconds between(std::chrono::nanoseconds low, std::chrono::nanoseconds high);

  void post(MonoTime when, std::function<void()> task);  // tasks for the same time run in the order in which they were posted
  bool step();                                           // advances to the next task and runs it; returns false if there is none
  void run_for(std::chrono::nanoseconds duration);
  // Checks `done` before every step. Returns false if it is still false after `limit`, or when no tasks are left.
  bool run_until(const std::function<bool()>& done, std::chrono::nanoseconds limit);
  std::uint64_t steps() const { return steps_; }
  std::uint64_t trace() const { return trace_; }  // a hash over the times of all steps: equal for equal seeds
  SimTrace sent;                                  // the calls of its processes

 private:
  MonoTime now_{};
  std::uint64_t state_, steps_ = 0, trace_ = 14695981039346656037ULL, sequence_ = 0;
  std::map<std::pair<MonoTime, std::uint64_t>, std::function<void()>> due_;
};

// Calls of a process outlive it and check whether it is still alive. So it is shared: create it with std::make_shared.
class SimProcess : public std::enable_shared_from_this<SimProcess> {
 public:
  explicit SimProcess(SimWorld& world) : world_(world) {}

  bool is_alive() const { return alive_; }
  void kill() { alive_ = false; }  // nothing of it runs again
  void pause(std::chrono::nanoseconds duration) { paused_until_ = std::max(paused_until_, world_.now() + duration); }
  // Runs `task` in this process: later if it is paused, never if it is dead.
  void run(MonoTime when, std::function<void()> task);

 private:
  void go_on();

  SimWorld& world_;
  bool alive_ = true;
  MonoTime paused_until_{};
  std::deque<std::function<void()>> held_;  // tasks that were due during the pause, in their order, even if it was paused again
};

}  // namespace reconcile
