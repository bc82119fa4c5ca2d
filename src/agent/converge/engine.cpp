#include "src/agent/converge/engine.hpp"

#include <algorithm>

#include "src/agent/converge/attempt.hpp"
#include "src/agent/converge/attempt_runner.hpp"
#include "src/agent/converge/foreign_order.hpp"
#include "src/agent/converge/give_back.hpp"
#include "src/agent/converge/plan.hpp"
#include "src/agent/converge/report.hpp"
#include "src/agent/packages/boot_once.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

Result<void> sweep_paths(HostSystem& host, const ConvergeStep& step) {
  for (const auto& path : step.paths)
    if (auto gone = host.remove_tree(state_path(path)); !gone) return gone;
  return {};
}

Result<void> leave_slot(EngineState& state, const ConvergeStep& step, const Seen& seen) {
  auto next = state.journal;
  if (auto left = leave_installed(state.host, *find_slot(next, step.slot), seen); !left) return left;
  std::erase_if(next.slots, [&](const SlotRecord& r) { return r.slot == step.slot; });
  return state.save(next);
}

// The units that are reported with their packages.
std::vector<std::string> package_units(const Seen& seen, const HostTarget& target) {
  std::vector<std::string> units;
  for (const auto& [slot, is] : seen.slots)
    if (!is.unit_name.empty()) units.push_back(is.unit_name);
  for (const auto& t : target.slots)
    if (t.spec.service) units.push_back(t.spec.service->unit.str());
  return units;
}

std::string memory_key(const ConvergeStep& step) {
  if (step.what == Do::request) return "request " + step.request;
  if (step.what == Do::sweep) return "sweep";
  if (step.what == Do::reserve) return "reserve";
  if (step.what == Do::prefetch) return prefetch_key(*step.artifact);
  return step.slot.str();
}

// Returns whether the record counts the tries to download an artifact of this Prefetch.
bool counts_download_of(const Preparation& record, const api::Prefetch& prefetch) {
  return std::any_of(prefetch.artifacts.begin(), prefetch.artifacts.end(), [&](const auto& a) { return record.what == prefetch_key(a); });
}

RequestRecord request_of(const api::HostRequest& wanted) {
  RequestRecord r{.id = wanted.id, .type = wanted.type, .slot = wanted.slot};
  if (reconcile::is_known(wanted.type)) return r;
  r.state = api::RequestState::failed;
  r.message = Text("this agent doesn't know the request '" + std::string(reconcile::name_of(wanted.type)) + "': upgrade it first");
  return r;
}

// Stores a new order and forgets earlier failures, because they may not apply to it.
Result<void> store_order(EngineState& state, const Order& order, bool is_refused) {
  auto next = state.journal;
  next.order = order;
  if (next.machine_uid.empty() && order.spec.state == api::AssignmentState::active && !is_refused) {
    next.machine_uid = order.spec.machine_uid;
    next.skipped.clear();
  }
  std::vector<RequestRecord> requests;
  for (const auto& wanted : order.spec.requests) {
    const auto old = std::find_if(next.requests.begin(), next.requests.end(), [&](const auto& r) { return r.id == wanted.id; });
    if (old != next.requests.end())
      requests.push_back(*old);
    else
      requests.push_back(request_of(wanted));
  }
  next.requests = std::move(requests);
  if (const auto& old = state.journal.order; old && old->prefetch && !(old->prefetch == order.prefetch))
    std::erase_if(next.preparations, [&](const Preparation& p) { return counts_download_of(p, *old->prefetch); });
  if (auto saved = state.save(next); !saved) return saved;
  state.memory.clear();
  return {};
}

// The order of `--seed` never was a HostAssignment.
void note_withdrawal(EngineState& state, bool is_withdrawn) {
  const auto& order = state.journal.order;
  if (state.journal.withdrawn == is_withdrawn || !order || (is_withdrawn && order->spec.machine_uid.empty())) return;
  auto next = state.journal;
  next.withdrawn = is_withdrawn;
  if (!state.save(next)) state.journal = next;  // it holds on a full disk, too
}

}  // namespace

// ---- the journal ----

Result<void> Engine::load(Now now) {
  if (loaded_) return {};
  auto journal = read_journal(state_.host);
  if (!journal) return fail(journal.error());
  state_.journal = std::move(*journal);
  // An earlier agent may have died during an attempt, so each restart is counted.
  auto changed = state_.journal;
  for (auto& r : changed.slots) {
    if (!r.attempt) continue;
    auto& a = *r.attempt;
    ++a.starts;
    // The host may have been down since then, so the service must be checked and started again.
    if (a.phase > InstallPhase::start) a.phase = InstallPhase::start;
    // A Revert or a Remove is never given up. But if the agent or the host dies in it again and again, it is delayed, so that the host has
    // time for other work.
    const bool for_ever = a.work == Work::revert || a.work == Work::remove;
    if (for_ever && a.starts > max_starts)
      remember(r.slot.str(),
               {Code::invalid,
                "the agent or the host has died " + std::to_string(a.starts - 1) + " times over it; it is tried each " +
                    std::to_string(hopeless_backoff.count() / 60) + " min",
                {},
                std::string(reason::interrupted)},
               now);
  }
  if (!(changed == state_.journal))
    if (auto saved = state_.save(changed); !saved) return saved;
  loaded_ = true;
  return {};
}

// `state` determines the meaning of the whole order. If this agent doesn't know it, the host stays in the state that was ordered before.
// Only the agent's own package is taken from the new order, because the next version may know the state. (An unknown value in a package
// fails only that package, and an unknown request fails only that request: request_of.)
Result<std::optional<Order>> Engine::understand(const Order& order, Round& out) const {
  if (reconcile::is_known(order.spec.state)) return std::optional(order);
  out.not_understood = "this agent doesn't know the state '" + std::string(reconcile::name_of(order.spec.state)) + "': upgrade it";
  if (!state_.journal.order) return fail(Error{Code::invalid, out.not_understood, {}, std::string(reason::order_not_understood)});
  auto known = *state_.journal.order;
  const auto is_agent = [](const api::ResolvedPackage& p) { return p.name == agent_slot; };
  const auto agent = std::find_if(order.spec.packages.begin(), order.spec.packages.end(), is_agent);
  if (agent == order.spec.packages.end()) return std::optional(std::move(known));
  std::erase_if(known.spec.packages.edit(), is_agent);
  known.spec.packages.push_back(*agent);
  return std::optional(std::move(known));
}

bool Engine::refuses(const Order& order, const Seen& seen) const { return !settings_.is_reset && is_foreign(order, state_.journal, seen); }

// ---- a round ----

Round Engine::round(const std::optional<Order>& order, Now now, const SecretContents& secrets, bool is_withdrawn) {
  Round out;
  // Only look() creates the state folders, so there may be no journal yet: it then counts as empty.
  auto ready = load(now);
  auto seen = ready ? observer_.look(state_.journal) : Result<Seen>(fail(ready.error()));
  if (seen && (order || is_withdrawn)) note_withdrawal(state_, is_withdrawn);
  if (seen && order && state_.journal.order && precedes(*order, *state_.journal.order) && !refuses(*state_.journal.order, *seen)) {
    out.ignored = order;
  } else if (seen && order && !(state_.journal.order == order)) {
    const auto known = understand(*order, out);
    const bool is_new = known && !(state_.journal.order == *known);
    auto taken = is_new ? store_order(state_, **known, refuses(**known, *seen)) : known ? Result<void>() : fail(known.error());
    if (is_new || !taken) seen = taken ? observer_.look(state_.journal) : Result<Seen>(fail(taken.error()));
  }
  if (!seen) {
    out.error = seen.error();
    out.plan.again = now.mono + look_period;
    return out;
  }
  out.order = state_.journal.order;
  out.machine_uid = state_.journal.machine_uid;
  out.boot_id = seen->boot_id;
  out.free_bytes = seen->free_bytes;
  auto target =
      state_.journal.order ? target_of(*state_.journal.order, state_.journal.machine_uid, settings_.arch, seen->resolv_conf) : HostTarget{};
  if (state_.journal.order && refuses(*state_.journal.order, *seen)) target = {.arch = settings_.arch, .wipe = true, .is_foreign = true};
  target.is_reset = settings_.is_reset;
  target.secrets = &secrets;
  out.plan = plan({.now = now, .journal = state_.journal, .target = target, .seen = *seen, .memory = state_.memory});
  const auto& host_conditions = health_.look(package_units(*seen, target), now);
  out.plan.conditions.insert(out.plan.conditions.end(), host_conditions.begin(), host_conditions.end());
  out.health = health_.report();
  if (!no_boot_once_) no_boot_once_ = why_no_boot_once(state_.host);
  out.health->no_boot_once = reconcile::cut(*no_boot_once_, 256);
  if (out.order && !has_ended(out.order->spec.state)) out.plan.conditions.push_back(validator_.look(*seen, out.plan, now.mono));
  if (const auto& member = member_.look(now.mono, has_worked_ && !out.plan.step); member && !target.wipe)
    out.plan.conditions.push_back(*member);
  has_worked_ = out.plan.step.has_value();
  if (auto rules = downloads_report(settings_.sources); rules && !target.wipe) out.plan.conditions.push_back(std::move(*rules));
  if (!out.not_understood.empty()) {
    reconcile::Condition c;
    c.type = "HostWorkable";
    c.status = reconcile::ConditionStatus::false_;
    c.reason = reason::order_not_understood;
    c.message = Text(out.not_understood + "; the host is kept as it was ordered before");
    out.plan.conditions.push_back(std::move(c));
  }
  if (!out.plan.step) return out;
  out.did = true;
  const ConvergeStep step = *out.plan.step;
  const auto key = memory_key(step);
  if (auto done = perform(step, target, *seen, now, out); done) {
    const auto memory = state_.memory.find(key);
    if (memory == state_.memory.end()) return out;
    memory->second.last_error.reset();
    if (step.what != Do::phase && step.what != Do::request) memory->second.failures = 0;
  } else if (done.error().code != Code::cancelled) {
    remember(key, done.error(), now);
  }
  return out;
}

void Engine::remember(const std::string& who, const Error& error, Now now) {
  auto& m = state_.memory[who];
  ++m.failures;
  // An early retry after Code::invalid is useless: a wrong checksum stays wrong for a while, and an address that isn't allowed for longer.
  m.not_before = now.mono + (error.code == Code::invalid ? std::chrono::nanoseconds(hopeless_backoff) : backoff_after(m.failures));
  m.last_error = error;
}

Result<void> Engine::perform(const ConvergeStep& step, const HostTarget& target, const Seen& seen, Now now, Round& out) {
  switch (step.what) {
    case Do::fetch:
    case Do::prefetch:
    case Do::stage: return prepare(step, target, seen);
    case Do::abandon: return abandon(step, out);
    case Do::begin: return AttemptRunner(state_, seen, now, out).begin(step);
    case Do::drop: {
      auto next = state_.journal;
      find_slot(next, step.slot)->attempt.reset();
      return state_.save(next);
    }
    case Do::phase: return AttemptRunner(state_, seen, now, out).run_phase(step);
    case Do::sweep: return sweep_paths(state_.host, step);
    case Do::reserve: return state_.host.write(state_path("reserve"), std::string(settings_.reserve, '\0'), 0600);
    case Do::request: return request(step, seen, now);
    case Do::leave: return leave_slot(state_, step, seen);
    case Do::hooks_again: return AttemptRunner(state_, seen, now, out).run_skipped(step.slot);
    case Do::forget: return forget();
    case Do::check_boot: return AttemptRunner(state_, seen, now, out).check_after_boot(*target.find(step.slot));
  }
  return {};
}

// ---- preparing a version ----

// Records the start of the work in the journal and removes the record at its end. If the agent dies in between, for example because it
// needs too much memory, the record remains and counts.
Result<void> Engine::prepare(const ConvergeStep& step, const HostTarget& target, const Seen& seen) {
  auto next = state_.journal;
  const auto is_this = [&](const Preparation& p) { return p.what == step.preparing; };
  const auto at = std::find_if(next.preparations.begin(), next.preparations.end(), is_this);
  if (at != next.preparations.end())
    ++at->starts;
  else
    next.preparations.push_back({step.preparing, 1});
  if (auto saved = state_.save(next); !saved) return saved;
  auto done = step.what == Do::stage
                  ? stage(state_.host, step.of ? *step.of : *target.find(step.slot), step.generation.str(), settings_.arch, *target.secrets)
              : step.patches ? fetch_patches(state_.host, *step.artifact, *step.patches, seen, target.slots)
                             : fetch_artifact(state_.host, *step.artifact, settings_.sources);
  std::erase_if(next.preparations, is_this);
  if (!state_.save(next)) state_.journal = next;  // if the disk is full, the count is removed in memory only
  return done;
}

Result<void> Engine::abandon(const ConvergeStep& step, Round& out) {
  auto next = state_.journal;
  if (find_slot(next, step.slot) == nullptr) next.slots.push_back(SlotRecord{.slot = step.slot});
  find_slot(next, step.slot)->failure = step.failure;
  std::erase_if(next.preparations, [&](const Preparation& p) { return p.what == step.preparing; });
  state_.memory[step.slot.str()].repair_error = step.failure->message.str();  // so that a recovery ends
  out.events.push_back(
      {true, step.failure->reason.str(), "slot " + step.slot.str() + ", " + step.why + ": " + step.failure->message.str()});
  return state_.save(next);
}

// ---- the rest ----

// When nothing of the machine is left on the disk, the agent forgets which machine owns the disk and marks a running wipe request as done.
Result<void> Engine::forget() {
  auto next = state_.journal;
  const auto& order = next.order->spec;
  // Another Machine gets a host that isn't wiped only by a person's word.
  if (order.state == api::AssignmentState::orphaned || (!has_ended(order.state) && order.machine_uid != next.machine_uid))
    next.skipped.clear();
  next.machine_uid = order.state == api::AssignmentState::active ? order.machine_uid : Text();
  for (auto& r : next.requests)
    if (is_running_wipe(r)) r.state = api::RequestState::done;
  return state_.save(next);
}

}  // namespace endstate::agent
