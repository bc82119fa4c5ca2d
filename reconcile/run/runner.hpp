// Runner is a loop with its queue and the state of its keys. Runners holds the runners of all loops of a manager. Its timer fires when the
// next key is due. Private to the manager. To be used on the Env's thread only.
#pragma once
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/caches.hpp"
#include "reconcile/facts/facts.hpp"
#include "reconcile/queue/queue.hpp"
#include "reconcile/run/act.hpp"
#include "reconcile/run/options.hpp"
#include "reconcile/telemetry/events.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace reconcile {

// What the parts of a manager share. It outlives them, and only the manager itself changes it.
struct ManagerShared {
  Env& env;
  Caches& caches;
  ManagerOptions options;
  Metrics& metrics;
  Log log;
  bool leading = false, synced = false, stopping = false;  // synced: the meta cluster's caches have been filled
  MonoTime led_since{};
  std::shared_ptr<HttpLogins> logins{};  // of all HTTP requests of the loops
};

using LoopKey = std::pair<std::size_t, Key>;  // the number of a loop in Runners, and one of its keys

// What is known of a key that nothing is happening to. That is nearly every key, so it is kept apart from the larger KeyState.
struct QuietKey {
  std::chrono::milliseconds rest{0};  // requested by its last plan
  Text lane;                          // the connection that its last plan concerned
  StoredStatus stored_status{};
};

// What is known of a key beyond its object. Created with the first pass of the key, dropped when the object is gone.
struct KeyState : QuietKey {
  Memory memory;
  PendingQueries pending;                 // their answers go into memory.facts
  Refusals refusals;                      // of its last pass
  std::vector<std::string> held;          // the lines (Places) in which it has a place ...
  std::optional<std::string> wanted;      // ... and the line in which it waits, or was given a place; "" is the meta cluster's
  bool general = false;                   // whether it has one of ManagerOptions::passes
  bool unasked = false;                   // its last pass gave up its place before it could send the plan's queries
  std::optional<MonoTime> differs_since;  // of a status that settles
  std::shared_ptr<const Plan> plan;       // of the running pass
  Handle pass;                            // of the current step of the running pass
  std::vector<Wait> waits;                // what the caches must reach before its next pass ...
  Handle stale_timer;                     // ... and the timer that limits this
  MonoTime started{};
  std::int64_t generation = 0;  // of the leadership in which the running pass began
  bool running = false;

  void take_wanted() {
    if (wanted) held.push_back(std::move(*wanted));
    wanted.reset();
  }

  // Returns whether it holds no more than a QuietKey.
  bool is_quiet() const {
    return !running && !general && !unasked && !differs_since && !plan && !pass && !stale_timer && waits.empty() && held.empty() &&
           !wanted && refusals.empty() && pending.empty() && memory.facts.empty() && memory.failures.empty() && !memory.refused &&
           memory.done.empty();
  }
};

// The states of the keys of one loop.
class KeyStates {
 public:
  using States = std::unordered_map<Key, KeyState, Queue::Hash>;
  KeyState& operator[](const Key& key) {
    const auto [it, is_new] = busy_.try_emplace(key);
    if (!is_new) return it->second;
    if (auto quiet = quiet_.extract(key)) static_cast<QuietKey&>(it->second) = std::move(quiet.mapped());
    return it->second;
  }
  const QuietKey* find(const Key& key) const {
    if (const auto it = busy_.find(key); it != busy_.end()) return &it->second;
    const auto it = quiet_.find(key);
    return it == quiet_.end() ? nullptr : &it->second;
  }
  States& busy() { return busy_; }  // those that aren't quiet
  KeyState* find_busy(const Key& key) {
    const auto it = busy_.find(key);
    return it == busy_.end() ? nullptr : &it->second;
  }
  // If the key is quiet, this ends the life of its KeyState.
  void settle(const Key& key) {
    const auto it = busy_.find(key);
    if (it == busy_.end() || !it->second.is_quiet()) return;
    quiet_.emplace(key, std::move(static_cast<QuietKey&>(it->second)));
    busy_.erase(it);
  }
  void erase(const Key& key) {
    quiet_.erase(key);
    busy_.erase(key);
  }
  // Most objects need nothing from most loops, and their keys need no memory.
  void erase_if_blank(const Key& key) {
    const auto it = quiet_.find(key);
    if (it == quiet_.end()) return;
    const auto& [rest, lane, stored_status] = it->second;
    if (rest == rest.zero() && lane.empty() && stored_status.resource_version.empty()) quiet_.erase(it);
  }
  std::vector<Key> keys() const {
    std::vector<Key> all;
    for (const auto& [key, state] : busy_) all.push_back(key);
    for (const auto& [key, state] : quiet_) all.push_back(key);
    return all;
  }

 private:
  States busy_;
  std::unordered_map<Key, QuietKey, Queue::Hash> quiet_;
};

struct Runner {
  const Loop* loop;
  std::string name, field_manager;
  Queue queue;
  KeyStates keys;
  std::unique_ptr<Events> events;
  std::unordered_set<Key, Queue::Hash> running{};  // few, whatever the number of keys
};

class Runners {
 public:
  // `due` is called when a key is due, and when something has happened that may allow a pass to start.
  Runners(const ManagerShared& shared, std::function<void()> due) : shared_(shared), due_(std::move(due)) {}
  Runners(const Runners&) = delete;
  Runners& operator=(const Runners&) = delete;

  void push_back(std::unique_ptr<Runner> runner) { all_.push_back(std::move(runner)); }
  Runner& operator[](std::size_t i) const { return *all_[i]; }
  std::size_t size() const { return all_.size(); }
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }

  // Queues a key. `lane` is used only until a plan has said which connection the key concerns.
  void add(std::size_t i, const Key& key, Priority priority, Text lane = {}) {
    if (shared_.stopping) return;
    auto& r = *all_[i];
    const auto now = shared_.env.now().mono;
    if (const auto* known = r.keys.find(key); known != nullptr && !known->lane.empty()) lane = known->lane;
    r.queue.add(key, priority, now, lane);
    shared_.metrics.add("queue_adds_total", "Keys that were queued.", {{"loop", r.name}});
    if (const auto due = r.queue.next_due(now)) wake(*due);
  }
  // Ends the processing of a key. The queue hands it out again after the rest that its last plan requested.
  // A reference to its KeyState must not be used afterwards.
  void done(std::size_t i, const Key& key) {
    auto& r = *all_[i];
    const auto now = shared_.env.now().mono;
    const auto* known = r.keys.find(key);
    r.queue.done(key, now, known == nullptr ? std::chrono::milliseconds(0) : known->rest);
    r.keys.settle(key);
    if (const auto due = r.queue.next_due(now)) wake(*due);
  }
  // Calls `due` at `when`, unless it will be called earlier.
  void wake(MonoTime when) {
    if (when >= wake_at_) return;
    wake_at_ = when;
    wake_timer_ = shared_.env.at(when, [this] {
      wake_at_ = MonoTime::max();
      due_();
    });
  }
  void sleep() { wake_timer_.reset(); }  // `due` is not called any more, until the next wake()

  // Runs code of a loop. If it throws an exception, the exception is logged and counted, and this returns false.
  template <class F>
  bool guarded(const Runner& r, std::string_view what, F f) const {
    std::string error;
    try {
      f();
      return true;
    } catch (const std::exception& e) {
      error = e.what();
    } catch (...) {
      error = "not a std::exception";
    }
    thrown(r, what, error);
    return false;
  }
  void thrown(const Runner& r, std::string_view what, const std::string& error) const {
    shared_.metrics.add("reconcile_plan_exceptions_total", "Exceptions out of a loop: bugs.", {{"loop", r.name}});
    shared_.log(Level::error, "a loop threw an exception", {{"loop", r.name}, {"in", std::string(what)}, {"error", error}});
  }

 private:
  const ManagerShared& shared_;
  const std::function<void()> due_;
  std::vector<std::unique_ptr<Runner>> all_;
  MonoTime wake_at_ = MonoTime::max();
  Handle wake_timer_;
};

}  // namespace reconcile
