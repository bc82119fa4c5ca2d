// The input of a rehearsal's plan, beside the Cluster's own facts. Pure data.
#pragma once
#include "controllers/backup/options.hpp"
#include "controllers/cluster/hosted/children/found.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::rehearsal {

// Label of a rehearsal's Job and its pod.
inline constexpr std::string_view rehearsal_label = "endstate.dev/rehearsal";
inline std::string label_of(const v1alpha1::Cluster& cluster) { return reconcile::hash_of(cluster.metadata.uid.str()); }
inline constexpr std::string_view members_query = "rehearsal";          // Query::id: the pods of a control plane on machines
inline constexpr std::string_view kubeadm_query = "rehearsal/kubeadm";  // and its ConfigMap kubeadm-config

struct RehearsalFacts {
  backup::JobOptions options{};
  bool are_known = true;                                     // the caches of Jobs and pods are live
  cluster::HostedFacts jobs{};                               // only this Cluster's Jobs in endstate-system, the pods there, and logs
  std::optional<reconcile::Result<std::string>> members{};   // the answer to members_query
  std::optional<reconcile::Result<std::string>> etcd_tag{};  // from that to kubeadm_query: etcd.local.imageTag, or ""
  std::string refused{};                                     // why the API server didn't create a Job in the last pass
};

}  // namespace endstate::rehearsal
