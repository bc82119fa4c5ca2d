// A control plane on machines has no package with images, and no pods in the meta cluster. Its static pods tell both. Pure.
#pragma once
#include "controllers/backup/jobs.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::backup {

struct StaticPods {
  ReadyMember member;
  v1alpha1::ClusterPackageVersion package;  // without a name
};

reconcile::Query static_pods_query(const v1alpha1::Cluster& cluster);  // its id is the subject
reconcile::Result<StaticPods> read_static_pods(const reconcile::Result<reconcile::PodList>& pods);

}  // namespace endstate::backup
