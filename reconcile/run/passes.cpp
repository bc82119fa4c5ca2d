#include "reconcile/run/passes.hpp"

#include <algorithm>

namespace reconcile {
using namespace std::chrono_literals;

namespace {

constexpr auto terminal_retry = 1000s;    // an error that only a change can fix is retried too, but rarely
constexpr std::size_t max_marks = 4'096;  // limit for one key

bool same_failures(const std::vector<Outcome>& a, const std::vector<Outcome>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const Outcome& x, const Outcome& y) {
    return x.what == y.what && x.error.code == y.error.code && x.error.message == y.error.message;
  });
}
bool same_refusal(const std::optional<Refused>& a, const std::optional<Refused>& b) {
  return a.has_value() == b.has_value() && (!a || (a->kind == b->kind && a->name == b->name && a->reason == b->reason));
}

void retry_later(const ManagerShared& shared, Runner& r, const Key& key, std::chrono::milliseconds at_least, MonoTime now) {
  shared.metrics.add("queue_retries_total", "Keys that were queued after a failure.", {{"loop", r.name}});
  r.queue.add_failed(key, now, at_least);
}

// Decides when the key is planned again, and returns the name of the pass's result. An error takes precedence over a successful result. If
// only a change can fix the error, the key waits for one. `same` says that the last pass failed in the same way.
std::string_view judge_pass(const ManagerShared& shared, Runner& r, const Key& key, const Plan& plan, const ActResult& result, bool same,
                            MonoTime now) {
  if (result.fenced) {
    r.queue.add_failed(key, now);
    return "fenced";
  }
  if (plan.error) {
    shared.log(
        Level::warning, "a plan can't be made",
        {{"loop", r.name}, {"object", key.str()}, {"code", std::string(code_name(plan.error->code))}, {"error", plan.error->message}});
    if (plan.error->code == Code::invalid) {
      r.queue.forget(key);
      return "terminal";
    }
    retry_later(shared, r, key, plan.error->retry_after, now);
    return "error";
  }
  if (result.failures.empty()) {
    r.queue.forget(key);
    return result.refused ? "refused" : plan.again || result.rests_until ? "again" : "success";
  }
  std::chrono::milliseconds at_least{0};
  bool terminal = true, conflict = true;
  for (const auto& f : result.failures) {
    at_least = std::max(at_least, f.error.retry_after);
    terminal = terminal && f.error.code == Code::invalid;
    conflict = conflict && f.error.code == Code::conflict;
  }
  if (terminal && same) {
    r.queue.add_after(key, terminal_retry, now);
    return "terminal";
  }
  retry_later(shared, r, key, at_least, now);
  return conflict ? "conflict" : "error";
}

void remember_pass(Memory& memory, const Plan& plan, const ActResult& result, MonoTime now) {
  memory.failures = result.failures;
  for (const auto& mark : result.done) memory.done[mark] = now;
  while (memory.done.size() > max_marks)
    memory.done.erase(std::min_element(memory.done.begin(), memory.done.end(), [](auto& a, auto& b) { return a.second < b.second; }));
  if (result.refused) {
    memory.refused = result.refused;
    memory.refused_at = now;
  } else if (result.granted || (!plan.permit && memory.refused && now >= memory.refused_at + memory.refused->retry_after)) {
    memory.refused.reset();  // not earlier: a plan that waits for its turn can show who refused it
  }
}

// Publishes the plan's metrics and events.
void report_plan(const ManagerShared& shared, const Runner& r, const Key& key, const Plan& plan) {
  for (const auto& m : plan.metrics)
    if (m.duration)
      shared.metrics.observe(m.name, m.help, {{m.label, m.value.view()}}, *m.duration, Metrics::Scale::hours);
    else
      shared.metrics.add(m.name, m.help, {{m.label, m.value.view()}});
  const Kind& kind = r.loop->kind();
  const auto object = shared.caches.find("", kind, key.name_space.view(), key.name.view());
  for (const auto& note : plan.events) {
    Regarding about{api_version(*kind.resource), std::string(kind.resource->kind), key, object ? kind.meta(object.get()).uid : Text()};
    if (note.regarding)
      about = {note.regarding->api_version.str(), note.regarding->kind.str(), {key.name_space, note.regarding->name}, note.regarding->uid};
    r.events->emit(about, note);
  }
}

}  // namespace

// Keys that have got the place that they waited for come first, then the loops take turns.
void Passes::start_due() {
  if (!shared_.leading || !shared_.synced || shared_.stopping) return;
  const auto now = shared_.env.now().mono;
  std::size_t idle_runners = 0;
  while (const auto woken = parts_.turns.next_woken()) observe(woken->first, woken->second);
  while (parts_.turns.has_room() && idle_runners < runners_.size()) {
    const std::size_t i = next_runner_++ % runners_.size();
    std::chrono::nanoseconds waited{};
    if (const auto key = runners_[i].queue.take(now, &waited)) {
      idle_runners = 0;
      shared_.metrics.observe("queue_duration_seconds", "How long keys that were due waited for their pass.", {{"loop", runners_[i].name}},
                              waited);
      observe(i, *key);
    } else {
      ++idle_runners;
    }
  }
  if (!parts_.turns.has_room()) return;  // the end of a pass calls this again
  for (const auto& r : runners_)
    if (const auto due = r->queue.next_due(now)) runners_.wake(*due);
}

void Passes::observe(std::size_t i, const Key& key) {
  auto& r = runners_[i];
  auto& state = r.keys[key];
  state.started = shared_.env.now().mono;
  state.generation = shared_.options.lease ? shared_.options.lease->generation() : 0;
  state.running = true;
  r.running.insert(key);
  parts_.turns.begin(state);
  ++running_;
  std::function<Plan()> plan;
  const Snapshot snapshot{shared_.caches, shared_.env.now(), state.memory, [this, i, &key](std::string_view cluster) {
                            parts_.sources.subscribe(cluster, {i, key});
                            return parts_.connections.state(cluster);
                          }};
  parts_.sources.set_observing(LoopKey{i, key});
  const bool good = runners_.guarded(r, "observe", [&] { plan = r.loop->observe(snapshot, key); });
  parts_.sources.set_observing({});
  if (!good) return failed(i, key, "exception");
  if (!plan) {
    r.queue.forget(key);
    const bool gone = !shared_.caches.find("", r.loop->kind(), key.name_space.view(), key.name.view());
    end(i, key, "success");
    if (gone) {
      r.keys.erase(key);
      parts_.sources.forget_subscriber({i, key});
    } else {
      r.keys.erase_if_blank(key);
    }
    return;
  }
  state.pass = shared_.env.compute([this, i, key, plan = std::move(plan)]() -> std::function<void()> {
    auto made = std::make_shared<Plan>();
    std::string error;
    try {
      *made = plan();
      return [this, i, key, made] { safely(i, key, "planned", [&] { planned(i, key, made); }); };
    } catch (const std::exception& e) {
      error = e.what();
    } catch (...) {
      error = "not a std::exception";
    }
    return [this, i, key, error] {
      runners_.thrown(runners_[i], "plan of " + key.str(), error);
      failed(i, key, "exception");
    };
  });
}

void Passes::planned(std::size_t i, const Key& key, std::shared_ptr<const Plan> plan) {
  auto& r = runners_[i];
  auto& state = r.keys[key];
  state.plan = plan;
  state.rest = plan->rest;
  const auto now = shared_.env.now().mono;
  bool due = true;
  if (!plan->status || !plan->status->changed) {
    state.differs_since.reset();
  } else {
    if (!state.differs_since) state.differs_since = now;
    due = plan->status->first || now >= *state.differs_since + plan->status->settle;
    if (!due) r.queue.add_after(key, *state.differs_since + plan->status->settle - now, now);
  }
  for (const auto& request : plan->connections) parts_.connections.request(request);
  if (!parts_.turns.enter(i, key, *plan, due)) return park(i, key);
  // The last pass could not send its queries after its writes, because it had to read them back. So this one sends its queries first, or
  // they might never be sent.
  if (std::exchange(state.unasked, false) && ask(i, key, "again", {})) return;
  state.pass =
      parts_.actor.carry_out({.loop = r.name,
                              .field_manager = r.field_manager,
                              .kind = &r.loop->kind(),
                              .plan = plan,
                              .generation = state.generation,
                              .status_due = due,
                              .refusals = std::exchange(state.refusals, {}),
                              .reading = [this, i, key] { parts_.turns.leave(runners_[i].keys[key]); },
                              .logins = shared_.logins,
                              .stored_status = state.stored_status},
                             [this, i, key](ActResult result) { safely(i, key, "acted", [&] { acted(i, key, std::move(result)); }); });
}

// The key waits in a line for a place now. It is planned again when it has got one.
void Passes::park(std::size_t i, const Key& key) {
  auto& state = runners_[i].keys[key];
  state.running = false;
  runners_[i].running.erase(key);
  state.plan.reset();
  --running_;
  parts_.turns.leave_general(state);
  const auto held = std::exchange(state.pass, nullptr);
  parts_.turns.await_rest();
  go_on();
}

void Passes::acted(std::size_t i, const Key& key, ActResult result) {
  auto& r = runners_[i];
  auto& state = r.keys[key];
  const Plan& plan = *state.plan;
  const auto now = shared_.env.now().mono;
  if (result.status_written) {
    state.differs_since.reset();
    state.stored_status = result.stored_status;
  }
  const bool same = same_failures(state.memory.failures, result.failures);
  const bool newly_refused = result.refused && !same_refusal(state.memory.refused, result.refused);
  const auto result_name = judge_pass(shared_, r, key, plan, result, same, now);
  if (state.started < shared_.led_since) result.done.clear();
  remember_pass(state.memory, plan, result, now);
  state.refusals = std::move(result.refusals);
  if (newly_refused) r.queue.add(key, Priority::high, now);  // so that the next plan can show why nothing happens
  if (result.refused) r.queue.add_after(key, result.refused->retry_after, now);
  if (result.rests_until) r.queue.add_after(key, *result.rests_until - now, now);
  if (result.more) r.queue.add(key, Priority::high, now);
  if (plan.again) r.queue.add_after(key, *plan.again, now);
  if (result.failures.empty() && !result.fenced && !result.refused && !result.rests_until)
    report_plan(shared_, r, key, plan);  // only what was done is reported
  // The queries are sent after the writes, so that their answers show the new state.
  ask_http(
      shared_.env, plan.queries, state.memory.facts, state.pending, [this, i, key] { runners_.add(i, key, Priority::high); },
      shared_.logins);
  const bool has_place = state.general || !state.held.empty();  // false if the pass had to read its writes back
  state.unasked = !has_place && !plan.queries.empty();
  if (state.unasked) r.queue.add(key, Priority::high, now);
  if (!has_place || !ask(i, key, result_name, result.waits)) finish(i, key, result_name, result.waits);
}

// Sends the plan's queries, and ends the pass when they are answered. Returns false if all answers are known already.
bool Passes::ask(std::size_t i, const Key& key, std::string_view result_name, const std::vector<Wait>& left) {
  auto& state = runners_[i].keys[key];
  auto queries = ask_facts(shared_.env, shared_.caches.pool(), state.plan->queries, state.memory.facts, [this, i, key, result_name, left] {
    safely(i, key, "asked", [&] {
      runners_[i].queue.add(key, Priority::high, shared_.env.now().mono);
      finish(i, key, result_name, left);
    });
  });
  if (!queries) return false;
  state.pass = std::move(queries);
  return true;
}

// Every callback of the Env goes through this function. An exception is then an error of that key, like one that its loop returns.
template <class F>
void Passes::safely(std::size_t i, const Key& key_, std::string_view what, F step) {
  const Key key = key_;  // NOLINT(performance-unnecessary-copy-initialization): it may be a part of what is dropped here
  if (runners_.guarded(runners_[i], std::string(what) + " of " + key.str(), step)) return;
  if (const auto* state = runners_[i].keys.find_busy(key); state != nullptr && state->running) failed(i, key, "exception");
}

void Passes::failed(std::size_t i, const Key& key, std::string_view result) {
  retry_later(shared_, runners_[i], key, 0ms, shared_.env.now().mono);
  finish(i, key, result, {});
}

// The pass is over, but its key stays out of the queue until the caches have reached what it wrote.
void Passes::finish(std::size_t i, const Key& key_, std::string_view result, const std::vector<Wait>& after) {
  const Key key = key_;  // NOLINT(performance-unnecessary-copy-initialization): it may be a part of what is dropped here
  const auto open = parts_.waits.open_of(after);
  if (open.empty() || shared_.stopping) {
    if (!parts_.waits.agree(after)) runners_[i].queue.add(key, Priority::high, shared_.env.now().mono);
    return end(i, key, result);
  }
  auto& state = runners_[i].keys[key];
  state.running = false;
  runners_[i].running.erase(key);
  state.plan.reset();
  --running_;
  parts_.turns.leave(state);
  measure(runners_[i], state, result);
  parts_.waits.hold(i, key, after, open);
  const auto held = std::exchange(state.pass, nullptr);
  go_on();
}

void Passes::end(std::size_t i, const Key& key, std::string_view result) {
  auto& state = runners_[i].keys[key];
  state.running = false;
  runners_[i].running.erase(key);
  state.plan.reset();
  --running_;
  parts_.turns.leave(state);
  measure(runners_[i], state, result);
  const auto held = std::exchange(state.pass, nullptr);
  runners_.done(i, key);
  go_on();
}

void Passes::go_on() {
  if (shared_.stopping) return ended_();
  runners_.wake(shared_.env.now().mono);
}

void Passes::measure(const Runner& r, const KeyState& state, std::string_view result) const {
  shared_.metrics.add("reconcile_total", "Passes by their end.", {{"loop", r.name}, {"result", result}});
  shared_.metrics.observe("reconcile_duration_seconds", "Time of a pass: observe, plan and act.", {{"loop", r.name}},
                          shared_.env.now().mono - state.started);
}

}  // namespace reconcile
