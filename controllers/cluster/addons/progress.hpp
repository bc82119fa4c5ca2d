// Judges the rollout of an AddonVersion: it is complete when it has been healthy for a tenth of its deadline, and has failed when it is
// unhealthy and no further pod has become available within the deadline. settings.hpp acts on the result. Pure.
#pragma once
#include "controllers/cluster/addons/snapshot.hpp"
#include "controllers/cluster/addons/workloads.hpp"

namespace endstate::addons {

// Sets addon.rollout from addon.health. `report` is null while the cluster can't be reached.
void note_progress(const AddonsSnapshot& s, const WorkloadsReport* report, api::AddonStatus& addon, reconcile::Plan& plan);

}  // namespace endstate::addons
