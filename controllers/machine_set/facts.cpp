#include "controllers/machine_set/facts.hpp"

#include <algorithm>
#include <functional>

#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/walk.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine_set {
namespace {

// Finds the revision whose template the machine's spec is. The label alone isn't enough, because an edit by hand must be noticed.
class RevisionFinder {
 public:
  struct Found {
    std::string desired;
    const Revision* revision;
  };
  explicit RevisionFinder(const Revisions& revisions) : revisions_(revisions) {}
  const Found& operator()(const api::Machine& m) {
    const auto find = [&] {
      auto desired = desired_revision(m);
      const auto* named = revisions_.find(desired);
      return Found{std::move(desired), named && same_rolled_out(m.spec, named->template_.spec) ? named : nullptr};
    };
    return once_(find, m.metadata.labels, m.spec.packages, m.spec.readiness_gates, m.spec.taints);
  }

 private:
  const Revisions& revisions_;
  OncePerLists<Found, 4> once_;
};

// Says whether the machine broke together with its rack or data center, which no revision explains.
bool is_in_suspected_place(const MachineSetSnapshot& s, const api::Machine& m) {
  const auto domain = m.status.failure_domain.view();
  return std::ranges::any_of(s.cluster.suspects, [&](const api::Suspect& x) {
    return (x.scope == api::SuspectScope::rack && x.value == domain) ||
           (x.scope == api::SuspectScope::zone && x.value == domain.substr(0, domain.find('/')));
  });
}

// That a person asks for a repair says nothing about the revision.
bool is_wish(const api::MachineSign& sign) { return sign.source == api::SignSource::user; }

// A rollout has the same view of a machine's health as a repair: what a rule would repair speaks against the revision that brought it.
void judge_faults(const MachineSetSnapshot& s, const Revisions& revisions, MachineFact& f, Facts& out) {
  const auto& m = *f.machine;
  const auto faults = repair::faults_of(m, s.policies);
  f.has_faults = !faults.empty();
  const auto& rollout = s.set->status.rollout;
  if (!f.ready || !f.settled || !rollout || !(f.revision == revisions.update) || revisions.update == revisions.current) return;
  const auto& last = m.status.last_operation;
  // No signs are judged during an update, so the status that ends it still has those from before.
  const auto updated = last && last->revision == f.revision ? last->end_time : rollout->start_time;
  const bool is_new = std::ranges::any_of(faults, [&](const api::MachineSign* sign) { return sign->since >= updated && !is_wish(*sign); });
  if (!is_new) return;
  f.ailing = is_in_suspected_place(s, m);  // then the fault doesn't speak against the revision, but the machine can't speak for it
  if (f.ailing) return;
  const auto found = repair::match(m, repair::policies_for(m, s.policies), s.now, s.cluster.gaps);
  f.ill = found.match.has_value();
  f.ailing = f.ill || found.again.has_value();
  if (found.again) reconcile::look_again(out.next_available, std::chrono::ceil<std::chrono::seconds>(*found.again));
}

// Says whether nothing is wrong with the machine, and only its Node isn't open yet, as after a step of a repair.
bool is_only_closed(const MachineFact& f) {
  return f.machine->status.signs.empty() && f.verdict.causes.are_within({MachineCause::closed, MachineCause::cordoned});
}

// Says whether all symptoms of the machine have begun with its last operation. Then what made it unavailable before has passed.
bool has_only_new_signs(const api::MachineStatus& status) {
  return !status.signs.empty() &&
         std::ranges::all_of(status.signs, [&](const auto& sign) { return sign.since >= status.last_operation->start_time; });
}

// Says how the machine is doing with the revision `r`. `is_untried`: only machines that were unavailable can tell how good it is.
Standing standing(const MachineFact& f, const Text& r, const Window& window, bool is_untried) {
  const auto& status = f.machine->status;
  if (f.steady && (f.revision == r || status.revision == r)) return Standing::good;  // mostly without a look at the Machine
  if (f.verdict.causes.has(MachineCause::no_status)) return Standing::pending;
  if (!f.has_host || (!f.has_node && !window.creations)) return window.creations ? Standing::pending : Standing::ignored;
  const bool ignored = f.machine->metadata.annotations.get(api::annotation::was_unavailable) == r.view();
  if (const auto& last = status.last_operation;
      f.verdict.in_maintenance && !(last && last->revision == r && last->result == api::OperationResult::failed))
    return !(status.revision == r) ? Standing::pending : was_never_well(f) ? Standing::ignored : Standing::resting;
  if (!f.reachable) {
    const bool long_ago = f.verdict.ready != nullptr && f.verdict.since() < window.lost_since;
    return ignored ? Standing::ignored : long_ago ? Standing::unhealthy : Standing::lost;
  }
  if (f.in_flight) return Standing::pending;
  if (f.settled && status.revision == r) {
    if (!f.verdict.fails) return f.ill ? Standing::unhealthy : Standing::pending;
    if (!status.signs.empty() && std::ranges::all_of(status.signs, is_wish)) return Standing::ignored;  // it is isolated for that repair
    if (was_never_well(f)) return Standing::ignored;
    return is_only_closed(f) ? Standing::pending : Standing::unhealthy;
  }
  const auto& last = status.last_operation;
  if (!last || !(last->revision == r)) return Standing::pending;
  if (ignored && f.ready) return Standing::pending;  // it has recovered with what it had, and its next attempt is still to come
  switch (last->result) {
    case api::OperationResult::succeeded:
    case api::OperationResult::superseded: return Standing::pending;
    case api::OperationResult::lost:
      return ignored ? Standing::ignored : last->end_time < window.lost_since ? Standing::unhealthy : Standing::lost;
    case api::OperationResult::failed: break;
  }
  if (ignored && !(is_untried && has_only_new_signs(status))) return Standing::ignored;
  return last->end_time < window.since ? Standing::pending : Standing::failed;
}

}  // namespace

bool was_never_well(const MachineFact& f) {
  const auto& status = f.machine->status;
  if (!f.was_unavailable) return false;
  const auto& last = status.last_operation;
  if (!last || f.verdict.since() <= last->end_time) return true;
  // Ready also gets a new time if it was only Unknown for a while, but a sign keeps its own.
  return !status.signs.empty() && std::ranges::all_of(status.signs, [&](const auto& sign) { return sign.since < last->end_time; });
}

Facts judge(const MachineSetSnapshot& s, const Revisions& revisions) {
  Facts out;
  out.live.reserve(s.machines.size());
  RevisionFinder find_revision(revisions);
  OncePerLists<const api::Machine*, 6> first_with;
  const auto min_ready = api::min_ready(s.set->spec.rollout);
  walk<ReadParts::all>(s.machines, std::identity(), [&](const Ref<api::Machine>& m) {
    const auto& status = m->status;
    MachineFact f;
    f.machine = m.get();
    const auto& spec = m->spec;
    const auto* first = first_with([&] { return m.get(); }, m->metadata.labels, m->metadata.annotations, spec.labels, spec.packages,
                                   spec.readiness_gates, spec.taints);
    f.like = first->spec.deletion == spec.deletion ? first : m.get();
    f.deleting = m->metadata.deleting();
    const auto& [desired, revision] = find_revision(*m);
    if (revision) f.revision = revision->hash;
    if (!m->metadata.annotations.empty()) {
      f.delete_first = m->metadata.annotations.has(api::annotation::delete_machine);
      f.protected_ = m->metadata.annotations.has(api::annotation::delete_protection);
      f.paused = m->metadata.annotations.has(api::annotation::paused);
      f.was_unavailable = revision && f.revision == m->metadata.annotations.get(api::annotation::was_unavailable);
    }
    f.paused = f.paused || m->spec.paused.value_or(false);
    const auto& verdict = f.verdict = verdict_of(*m, !s.installed.empty() && s.installed.contains(m->metadata.uid));
    f.delete_first = f.delete_first || verdict.wants_replacement;
    f.paused = f.paused || verdict.in_maintenance;
    if (!out.held && status.operation && !verdict.in_maintenance && held_drain(status)) out.held = m.get();
    const auto* ready = verdict.ready;
    f.has_host = status.host_ref.has_value();
    if (s.volumes && status.node_ref)
      if (const auto found = s.volumes->claims.find(status.node_ref->name); found != s.volumes->claims.end())
        f.volume_claim = found->second;
    f.reachable = f.has_host && !verdict.causes.has(MachineCause::agent_silent);
    f.ready = verdict.is_ready();
    const bool unknown = ready && ready->status == api::ConditionStatus::unknown;
    f.unseen = verdict.state == MachineState::unknown;
    if (f.ready) {
      const auto ready_for = s.since(ready->last_transition_time);
      // If the time is in the future, the clock was set back. How long it has been Ready isn't known then, and it counts as available.
      f.available = ready_for >= min_ready || ready->last_transition_time > s.now;
      if (!f.available) reconcile::look_again(out.next_available, min_ready - ready_for);
    }
    f.in_flight = status.operation.has_value();
    f.has_node = status.node_ref.has_value();
    f.settled = !f.in_flight && !status.revision.empty() && status.revision == desired;
    if (f.settled) f.restarts = status.restarts;
    f.cordoned = verdict.causes.has(MachineCause::cordoned);
    if (!status.signs.empty()) judge_faults(s, revisions, f, out);
    f.steady = f.available && f.settled && !f.deleting && !f.ailing;
    if (f.deleting) return out.deleting.push_back(std::move(f));
    out.ready += f.ready;
    out.available += f.available;
    out.steady += f.steady;
    out.cordoned += f.steady && f.cordoned;
    out.unknown += unknown && f.has_node && !verdict.in_maintenance;
    out.waiting += status.phase == api::MachinePhase::pending && (!status.blocked_by || status.blocked_by->kind != "Host");
    out.live.push_back(std::move(f));
  });
  return out;
}

RevisionTally tally_of(const Facts& facts, const Text& revision, const Window& window) {
  // A broken machine can change its symptoms by itself, so no healthy machine is rolled back on its word.
  const bool is_untried = window.canaries && std::ranges::none_of(facts.live, [&](const MachineFact& f) {
                            return f.revision == revision && (!f.was_unavailable || (f.ready && f.settled));
                          });
  RevisionTally tally;
  for (const auto& f : facts.live) {
    if (!(f.revision == revision)) continue;
    ++tally.at;
    tally.were_unavailable += f.was_unavailable ? 1 : 0;
    tally.restarts += f.restarts;
    const auto x = standing(f, revision, window, is_untried);
    ++tally.by_standing[static_cast<std::size_t>(x)];
    if (x == Standing::failed && !tally.failed) tally.failed = &f;
    if (x == Standing::lost && !tally.lost) tally.lost = &f;
    if (x == Standing::unhealthy && !tally.unhealthy) tally.unhealthy = &f;
    if (x == Standing::resting && !tally.resting) tally.resting = &f;
  }
  return tally;
}

}  // namespace endstate::machine_set
