// delete_order() says which machines are deleted when there are too many.
#pragma once
#include <vector>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout_plan.hpp"

namespace endstate::machine_set {

// Returns the first `count` machines in the order of their deletion: those with the annotation endstate.dev/delete-machine and those that
// must be replaced (condition ReplacementWanted); those without a host or that were never in service; those that aren't Ready, are
// cordoned, or have a fault; those of a rejected, then of an older revision. Of equals, the newest of the fullest rack goes, so that the
// set stays spread. Paused machines are last, since their deletion would wait. Protected ones (endstate.dev/delete-protection) are left
// out.
//
// Machines that a rollout has updated come after the others, even if they are unhealthy: an unhealthy canary shows that the revision is
// bad, and the count that a step has reached must not fall because a user scales the set.
std::vector<const MachineFact*> delete_order(const Facts& facts, const Revisions& revisions, const RolloutPlan& rollout,
                                             std::size_t count = max_actions);

}  // namespace endstate::machine_set
