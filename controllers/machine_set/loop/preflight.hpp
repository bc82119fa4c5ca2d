// What observe gathers for the pre-flight (checks/preflight.hpp).
#pragma once
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

// Fills s.preflight, but only while a pre-flight is near, because that takes O(machines). s.set and s.machines must be set.
void read_preflight(const reconcile::View& view, const reconcile::Memory& memory, MachineSetSnapshot& s);
// Fills s.budgets if the set may delete machines.
void read_deletion_budgets(const reconcile::View& view, MachineSetSnapshot& s);

}  // namespace endstate::machine_set
