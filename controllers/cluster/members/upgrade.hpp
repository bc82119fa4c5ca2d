// The upgrade of a control plane on machines, as a release of its Cluster. Pure.
//
// The members' set does the work. It begins only when the step `members` of the Cluster's upgradePlan runs: after a backup to each
// BackupTarget that selects the Cluster, and if all kubelets work with the new version. The workers' sets wait for its end.
#pragma once
#include "controllers/cluster/members/upkeep.hpp"

namespace endstate::cluster {

struct MemberUpgradePlan {
  api::ControlPlaneStatus status;  // with the versions and the steps
  std::vector<api::Release> history;
  std::optional<HostedProblem> problem{};  // what holds the upgrade. Only a person can end one that is serious
  MemberUpkeep upkeep{};                   // added afterwards
};
MemberUpgradePlan plan_members(const ClusterSnapshot& snapshot);

}  // namespace endstate::cluster
