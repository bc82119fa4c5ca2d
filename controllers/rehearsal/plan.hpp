// Tries the next version of a control plane on a copy of its data (backup/copy.hpp), before anything is changed. Pure; it runs within the
// cluster loop's plan, whose status it completes.
//
// An upgrade (model/rehearsal.hpp) or a user asks for a rehearsal. Its Job is created for the stored status, and deleted when the stored
// status has its result.
#pragma once
#include "controllers/cluster/snapshot.hpp"
#include "controllers/rehearsal/facts.hpp"

namespace endstate::rehearsal {

void follow_rehearsal(const cluster::ClusterSnapshot& snapshot, const RehearsalFacts& facts, v1alpha1::ControlPlaneStatus& status,
                      reconcile::Plan& plan);

}  // namespace endstate::rehearsal
