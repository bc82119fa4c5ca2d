// The upgrade of a control plane on machines, as a release of its Cluster. Pure.
//
// The members' set does the work. It begins only when the step `members` of the Cluster's upgradePlan runs: after a backup to each
// BackupTarget that selects the Cluster, and if all kubelets work with the new version. The workers' sets wait for its end.
#pragma once
#include "controllers/cluster/snapshot.hpp"

namespace endstate::cluster {

// Brings the versions, the steps and the history in `status` up to date, and returns what holds the upgrade. Only a person can end a
// problem that is serious.
std::optional<HostedProblem> plan_member_upgrade(const ClusterSnapshot& snapshot, api::ClusterStatus& status);

}  // namespace endstate::cluster
