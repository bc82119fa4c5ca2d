// The input of a ClusterRestore's plan. Pure data.
#pragma once
#include "apis/v1alpha1/restore.hpp"
#include "controllers/backup/options.hpp"
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::restore {

inline constexpr std::string_view node_leases_query = "leases";  // Query::id

struct RestoreSnapshot {
  reconcile::Ref<v1alpha1::ClusterRestore> restore;
  backup::JobOptions options{};
  bool hosted_on = true;
  reconcile::Ref<v1alpha1::Cluster> cluster{};               // null: there is none of that name
  reconcile::Ref<v1alpha1::ClusterRestore> running{};        // the one that has the Cluster
  std::vector<std::string> targets{};                        // the names of all BackupTargets
  cluster::HostedFacts facts{};                              // the Cluster's, with this restore's Jobs and pods in endstate-system
  std::optional<std::vector<reconcile::WallTime>> leases{};  // when each kubelet last renewed its Lease; nullopt: not known
  std::string refused{};                                     // why the API server didn't create a Job in the last pass
  reconcile::WallTime now{};
};

}  // namespace endstate::restore
