#include "controllers/machine_set/rollout/replicas.hpp"

#include <algorithm>
#include <stdexcept>

#include "apis/v1alpha1/reasons/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/checks/preflight.hpp"
#include "controllers/machine_set/rollout/delete_order.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/machine_set/write.hpp"

namespace endstate::machine_set {
namespace {

bool recreates(const MachineSetSnapshot& s) { return api::type(s.set->spec.rollout) == api::RolloutType::recreate; }

// Returns how many machines Recreate may have above replicas now. While a rollout makes progress, its own deletions bring the number back.
// While it is paused, only successors that aren't available yet are tolerated, because the machines that they replace are still needed.
std::int64_t surge(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout) {
  if (!recreates(s)) return 0;
  const auto& goal = rollout.all_back ? rollout.current : revisions.update;
  std::int64_t old = 0, unsteady = 0;
  for (const auto& f : facts.live) {
    old += !(f.revision == goal);
    unsteady += f.revision == goal && !f.steady;
  }
  const auto most = allowed_surge(s.set->spec.rollout, api::replicas(s.set->spec));
  if (old == 0) return 0;
  return rollout.all_back || rollout.quota > 0 ? most : std::min(most, unsteady);
}

// Returns how many of the next machines get the revision that Recreate leads to. The others get the revision of new machines.
std::int64_t count_at_goal(const MachineSetSnapshot& s, const Facts& facts, const RolloutPlan& rollout) {
  if (!recreates(s)) return 0;
  if (!rollout.all_back) return rollout.need;
  return std::count_if(facts.live.begin(), facts.live.end(), [&](const MachineFact& f) { return !(f.revision == rollout.current); });
}

void create(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout, std::int64_t limit,
            std::int64_t kept, std::size_t room, ReplicasPlan& out) {
  const auto missing = limit - facts.total();
  auto at_goal = count_at_goal(s, facts, rollout);
  const auto& goal_revision = rollout.all_back ? rollout.current : revisions.update;
  const auto count = std::min<std::int64_t>({missing, static_cast<std::int64_t>(room), static_cast<std::int64_t>(s.free_names.size())});
  auto places = api::replicas(s.set->spec) - kept - facts.total();  // surge is for machines at the goal only
  for (std::int64_t i = 0; i < count; ++i) {
    const bool goal = at_goal-- > 0;
    if (!goal && places <= 0) break;
    --places;
    const auto* revision = revisions.find(goal ? goal_revision : rollout.new_machines);
    if (!revision) {
      out.problem = Problem{api::reason::revision_not_found,
                            "revision " + rollout.new_machines.str() + " is gone: no machine can be made of it; edit the template",
                            "ControllerRevision", rollout.new_machines};
      break;
    }
    if (auto skew = skew_of_first_machine(s, facts, *revision)) {
      out.problem = std::move(skew);
      break;
    }
    out.actions.push_back(create_machine(*s.set, *revision, s.free_names[static_cast<std::size_t>(i)], rollout.rejected_mark,
                                         recreates(s) && rollout.is_way_back()));
  }
  if (facts.total() + static_cast<std::int64_t>(out.actions.size()) > limit)
    throw std::logic_error("machine_set: more machines than its cap");
}

void remove(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout, std::size_t room,
            ReplicasPlan& out) {
  const auto in_flight = static_cast<std::int64_t>(facts.deleting.size());
  const auto wanted = std::min({out.surplus, std::max<std::int64_t>(0, max_deleting - in_flight), static_cast<std::int64_t>(room)});
  out.going = delete_order(facts, revisions, rollout, static_cast<std::size_t>(wanted));
  for (const auto* f : out.going) out.actions.push_back(delete_machine(*f->machine, "more machines than spec.replicas"));
  const std::int64_t may_go = std::ranges::count(facts.live, false, &MachineFact::protected_);
  if (out.surplus > may_go)
    out.problem = Problem{api::reason::machines_protected,
                          std::to_string(out.surplus - may_go) +
                              " machines too many carry the annotation endstate.dev/delete-protection: take it off those that may go",
                          "MachineSet", s.set->metadata.name};
}

// Machines whose hosts are quarantined are deleted, and the next passes create others as usual. So the set never has more machines than
// before.
void replace(const Facts& facts, std::size_t room, ReplicasPlan& out) {
  const auto in_flight = static_cast<std::int64_t>(facts.deleting.size());
  auto left = std::min(std::max<std::int64_t>(0, max_deleting - in_flight), static_cast<std::int64_t>(room));
  for (const auto& f : facts.live) {
    if (left <= 0) return;
    if (!f.verdict.wants_replacement || f.protected_ || f.paused) continue;
    --left;
    out.going.push_back(&f);
    out.actions.push_back(delete_machine(*f.machine, "its host is quarantined: a machine on another host takes its place"));
    out.actions.back().resource_version = f.machine->metadata.resource_version;  // its Repair may not ask for it any more
  }
}

}  // namespace

ReplicasPlan plan_replicas(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout,
                           const std::optional<Problem>& blocked, std::int64_t kept, std::size_t room) {
  ReplicasPlan out;
  const auto replicas = api::replicas(s.set->spec);
  if (s.cluster.member_set == s.set->metadata.name && (replicas % 2 == 0 || replicas > 5 || recreates(s))) {
    out.problem = Problem{api::reason::quorum_at_risk,
                          "no machine is created or deleted: the set of a control plane needs 1, 3 or 5 replicas, and a rollout in place",
                          "MachineSet", s.set->metadata.name};
    return out;
  }
  const auto limit = replicas + surge(s, revisions, facts, rollout);
  const auto may_be_made = limit - kept;
  out.missing = std::max<std::int64_t>(0, replicas - facts.live_count());
  out.surplus = std::max<std::int64_t>(0, facts.live_count() - limit);
  // A surge keeps no machine that an autoscaler has emptied.
  const auto marked = std::ranges::count_if(
      facts.live, [](const MachineFact& f) { return f.delete_first && !f.verdict.wants_replacement && !f.protected_; });
  out.surplus = std::max(out.surplus, std::min<std::int64_t>(marked, facts.live_count() - replicas));
  if (out.surplus > 0) {
    remove(s, revisions, facts, rollout, room, out);
  } else if (s.fresh && !blocked) {  // otherwise no machine could take the place of one that is replaced
    if (may_be_made > facts.total()) create(s, revisions, facts, rollout, may_be_made, kept, room, out);
    if (out.actions.empty() && !out.problem) replace(facts, room, out);  // the room for a surge may stay unused
  }
  return out;
}

}  // namespace endstate::machine_set
