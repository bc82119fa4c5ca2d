// Reads the past of a Hosted control plane from what exists, if the Cluster's status doesn't have it: the status was lost, is older than
// the workloads, or belongs to a new Cluster over the objects or volumes of an earlier one (retained_data.hpp). Pure.
//
// Without this, such a control plane would be created: all parts would get the wanted version at once, without a snapshot and without the
// checks of a release, and missing keys would be generated. The result is stored in a pass that writes nothing else.
#pragma once
#include <optional>

#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

struct Recalled {
  v1alpha1::ControlPlaneStatus status;
  std::optional<HostedProblem> problem;  // why the Cluster can't take over what exists; then nothing may be written or deleted
};
// Returns nullopt if the stored status can be used.
std::optional<Recalled> recall(const HostedInput& input);

}  // namespace endstate::cluster
