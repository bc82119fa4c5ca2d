#include "controllers/machine_set/facts.hpp"

#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/guard/availability.hpp"
#include "controllers/machine_set/write.hpp"

namespace endstate::machine_set {
namespace {

// Finds the revision whose template the machine's spec is. The label alone isn't enough, because an edit by hand must be noticed.
class RevisionFinder {
 public:
  explicit RevisionFinder(const Revisions& revisions) : revisions_(revisions) {}
  const Revision* operator()(const api::Machine& m, std::string_view hash) {
    if (!last_ || last_->hash != hash) last_ = revisions_.find(hash);
    return last_ && matches_template(m, last_->template_) ? last_ : nullptr;
  }

 private:
  const Revisions& revisions_;
  const Revision* last_ = nullptr;  // most machines have the same revision as the one before
};

// The machine loop reports a silent agent and a lost host by the conditions AgentAlive and Ready. A machine without a host has neither.
bool is_unreachable(const api::MachineStatus& status, const api::Condition* ready) {
  const auto is_silent = [](const api::Condition* c) {
    return c && c->status != api::ConditionStatus::true_ && (c->reason == api::reason::agent_silent || c->reason == api::reason::host_lost);
  };
  return is_silent(ready) || is_silent(reconcile::find_condition(status.conditions, api::condition::agent_alive));
}

}  // namespace

Facts judge(const MachineSetSnapshot& s, const Revisions& revisions) {
  Facts out;
  out.live.reserve(s.machines.size());
  RevisionFinder find_revision(revisions);
  const auto min_ready = api::min_ready(s.set->spec.rollout);
  for (const auto& m : s.machines) {
    const auto& status = m->status;
    MachineFact f;
    f.machine = m.get();
    f.deleting = m->metadata.deleting();
    const auto desired = m->metadata.labels.get(api::label::revision);
    if (const auto* r = find_revision(*m, desired)) f.revision = r->hash;
    if (!m->metadata.annotations.empty()) {
      f.delete_first = m->metadata.annotations.has(api::annotation::delete_machine);
      f.protected_ = m->metadata.annotations.has(api::annotation::delete_protection);
      f.paused = m->metadata.annotations.has(api::annotation::paused);
    }
    f.paused = f.paused || m->spec.paused.value_or(false);
    f.replace = reconcile::is_true(status.conditions, api::condition::replacement_wanted);
    f.delete_first = f.delete_first || f.replace;
    const auto* ready = reconcile::find_condition(status.conditions, api::condition::ready);
    f.has_host = status.host_ref.has_value();
    f.reachable = f.has_host && !is_unreachable(status, ready);
    f.ready = ready && ready->status == api::ConditionStatus::true_;
    const bool unknown = ready && ready->status == api::ConditionStatus::unknown;
    f.unseen = unknown && !guard::is_out_of_service(*m);
    if (f.ready) {
      const auto ready_for = s.since(ready->last_transition_time);
      // If the time is in the future, the clock was set back. How long it has been Ready isn't known then, and it counts as available.
      f.available = ready_for >= min_ready || ready->last_transition_time > s.now;
      if (!f.available) reconcile::look_again(out.next_available, min_ready - ready_for);
    }
    f.in_flight = status.operation.has_value();
    f.has_node = status.node_ref.has_value();
    f.settled = !f.in_flight && !status.revision.empty() && status.revision == desired;
    f.steady = f.available && f.settled && !f.deleting;
    if (f.deleting) {
      out.deleting.push_back(f);
      continue;
    }
    out.ready += f.ready;
    out.available += f.available;
    out.steady += f.steady;
    out.unknown += unknown && f.has_node;
    out.live.push_back(f);
  }
  return out;
}

Standing standing(const MachineFact& f, const Text& r, const Window& window) {
  const auto& status = f.machine->status;
  if (f.steady && status.revision == r) return Standing::good;
  if (!f.has_host || (!f.has_node && !window.creations)) return window.creations ? Standing::pending : Standing::ignored;
  const bool ignored = f.machine->metadata.annotations.get(api::annotation::was_unavailable) == r.view();
  if (!f.reachable) {
    const auto* ready = reconcile::find_condition(status.conditions, api::condition::ready);
    const bool long_ago = ready && ready->last_transition_time < window.lost_since;
    return ignored ? Standing::ignored : long_ago ? Standing::unhealthy : Standing::lost;
  }
  if (f.in_flight) return Standing::pending;
  if (f.settled && status.revision == r) return f.ready || f.unseen ? Standing::pending : Standing::unhealthy;
  const auto& last = status.last_operation;
  if (!last || !(last->revision == r)) return Standing::pending;
  switch (last->result) {
    case api::OperationResult::succeeded:
    case api::OperationResult::superseded: return Standing::pending;
    case api::OperationResult::lost:
      return ignored ? Standing::ignored : last->end_time < window.lost_since ? Standing::unhealthy : Standing::lost;
    case api::OperationResult::failed: break;
  }
  if (ignored) return Standing::ignored;
  return last->end_time < window.since ? Standing::pending : Standing::failed;
}

RevisionTally tally_of(const Facts& facts, const Text& revision, const Window& window) {
  RevisionTally tally;
  for (const auto& f : facts.live) {
    if (!(f.revision == revision)) continue;
    ++tally.at;
    if (f.settled) tally.restarts += f.machine->status.restarts;
    const auto x = standing(f, revision, window);
    ++tally.by_standing[static_cast<std::size_t>(x)];
    if (x == Standing::failed && !tally.failed) tally.failed = &f;
    if (x == Standing::lost && !tally.lost) tally.lost = &f;
  }
  return tally;
}

}  // namespace endstate::machine_set
