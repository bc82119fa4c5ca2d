// plan_updates() chooses the machines that get another revision now, as the RolloutPlan allows and within maxUnavailable.
#pragma once
#include <optional>
#include <vector>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout_plan.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

struct Updates {
  std::vector<reconcile::Action> actions;
  std::optional<Problem> held;  // there are machines to update, and maxUnavailable has no room for them
};

// Returns how many more available machines may be disturbed when `going` are gone. It is negative if maxUnavailable is exceeded.
std::int64_t unavailable_room(const MachineSetSnapshot& s, const Facts& facts, const std::vector<const MachineFact*>& going);

// InPlace edits machines. Recreate deletes old ones, and plan_replicas creates their successors.
//
// A machine counts as unavailable from the write that changes its desired revision on, whether its own loop has begun or not. One that is
// unavailable already takes no further room. `going`: machines that this pass deletes anyway. At most `room` actions.
Updates plan_updates(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout,
                     const std::vector<const MachineFact*>& going, std::size_t room);

// Sorts available machines by rollout.pick; those that are updated first come first. Pick::spread counts how many machines of each failure
// domain have `revision` already, and returns at most `count`.
std::vector<const MachineFact*> pick_order(std::vector<const MachineFact*> candidates, const Facts& facts, api::Pick pick,
                                           const Text& revision, std::size_t count);

}  // namespace endstate::machine_set
