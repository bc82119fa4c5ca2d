// The deletion of a Machine can't be taken back. If it had to wait for a budget, it would be carried out hours later, although the set was
// scaled up again, the rollout aborted or the machine healed. So a set deletes only machines whose deletion could begin now.
//
// This is a forecast by the guard's rules. The permit itself is asked for by the machine loop.
#pragma once
#include <chrono>
#include <optional>
#include <vector>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/rollout_plan.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

bool deletes_machine(const reconcile::Action& a);

// Annotates Machines before they are deleted, so that the machine loop can tell that from a person's deletion.
void mark_deletions(const MachineSetSnapshot& s, std::vector<reconcile::Action>& actions);

struct HeldDeletions {
  std::optional<Problem> why;
  std::optional<std::chrono::seconds> again;
};
// Removes the deletions of Machines that must wait from `actions`.
HeldDeletions hold_deletions(const MachineSetSnapshot& s, const Facts& facts, const RolloutPlan& rollout,
                             std::vector<reconcile::Action>& actions);

}  // namespace endstate::machine_set
