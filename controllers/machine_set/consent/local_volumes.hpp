// A local volume is lost to its cluster with its node. So a set gives up such a machine last, and only when the volume is gone.
// A user who deletes the Machine itself gives the volume up.
#pragma once
#include "controllers/machine_set/consent/deletions.hpp"

namespace endstate::machine_set {

inline constexpr std::chrono::seconds volumes_period{10};

// `answer` is a recent one to local_volumes_query, or null. `nodes` are those of the set.
LocalVolumes read_local_volumes(const reconcile::Fact* answer, const std::vector<reconcile::ObjectMeta>& nodes = {});

// Removes the deletions of Machines that have such volumes, or may have, from the plan, and asks for the volumes.
HeldDeletions hold_for_volumes(const MachineSetSnapshot& s, const Facts& facts, reconcile::Plan& plan);

}  // namespace endstate::machine_set
