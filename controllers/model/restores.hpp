// Which ClusterRestore has a Cluster. Pure.
#pragma once
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/restore.hpp"
#include "reconcile/kube/kind.hpp"

namespace endstate::restore {

// Returns the restore that has begun to change the cluster, else the oldest one that isn't over, else null.
inline reconcile::Ref<v1alpha1::ClusterRestore> running_restore(const std::vector<reconcile::Ref<v1alpha1::ClusterRestore>>& all,
                                                                const v1alpha1::Cluster& cluster) {
  const auto rank = [](const v1alpha1::ClusterRestore& r) {
    return std::tuple(r.status.phase == v1alpha1::RestorePhase::checking, r.metadata.creation_timestamp, r.metadata.name);
  };
  reconcile::Ref<v1alpha1::ClusterRestore> out;
  for (const auto& r : all) {
    const bool is_its = r->metadata.name_space == cluster.metadata.name_space && r->spec.cluster_name == cluster.metadata.name &&
                        (r->status.cluster_uid.empty() || r->status.cluster_uid == cluster.metadata.uid);
    if (is_its && !is_over(*r) && (!out || rank(*r) < rank(*out))) out = r;
  }
  return out;
}

}  // namespace endstate::restore
