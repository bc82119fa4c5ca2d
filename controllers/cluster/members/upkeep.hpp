// The encryption of a control plane on machines, and the space of its etcd, by the same steps as for a Hosted one. Pure.
//
// This plan writes the Secret with the keys, and the topology loop rolls its file out to the members (settings_package.hpp). The Jobs
// with etcdctl run in the meta cluster, so that they also start when the cluster's own etcd is full.
#pragma once
#include "controllers/cluster/snapshot.hpp"

namespace endstate::cluster {

struct MemberUpkeep {
  std::optional<HostedLine> encrypted{}, space_low{};
  std::string safeguards_off{};
  std::optional<HostedProblem> problem{};
  bool differs = false;        // the encryption isn't as the spec says
  bool holds_members = false;  // a Job may be defragmenting one
};
// Adds to the status and to the plan.
MemberUpkeep plan_member_upkeep(const ClusterSnapshot& snapshot, api::ControlPlaneStatus& status, reconcile::Plan& plan);

std::string etcd_job_prefix(const api::Cluster& cluster);

}  // namespace endstate::cluster
