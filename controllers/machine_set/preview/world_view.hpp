// How the plans see the world of a preview.
#pragma once
#include <vector>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/machine_set/preview/world.hpp"
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

// Returns the results of the breakers' checks. No metric source is asked in a simulation, so they stay as they are now, and a check without
// a result passes.
std::vector<api::LedgerChecks> checks_of(const PreviewWorld& world);

// What the pre-flight reads is in it while a pre-flight is near, or if `with_preflight` asks for it.
MachineSetSnapshot snapshot_of(const PreviewWorld& world, bool with_preflight = false);

}  // namespace endstate::machine_set
