// Takes a revision back from machines that haven't begun with it, if the set wouldn't give it to them any more: it is rejected or
// abandoned, or a user has lowered maxUnavailable or the step, or raised the partition. That disturbs no host.
//
// These writes are a pass of their own, without a status. Until the status shows the edit, no update begins (consent.hpp).
#pragma once
#include <vector>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout_plan.hpp"

namespace endstate::machine_set {

std::vector<reconcile::Action> plan_withdrawals(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts,
                                                const RolloutPlan& rollout);

// Says whether a paused set takes its machines back, because a user has aborted the rollout during the pause.
bool is_aborted_in_pause(const MachineSetSnapshot& s, const Revisions& revisions);

}  // namespace endstate::machine_set
