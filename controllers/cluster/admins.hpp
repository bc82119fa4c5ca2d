// Gives the administrator's kubeconfig of a Hosted cluster its rights: a ClusterRoleBinding of its group to cluster-admin, as kubeadm makes
// for kubeadm:cluster-admins. Pure.
//
// The binding is made once. A ConfigMap in the hosted cluster then records that, so a binding that a person has removed doesn't come back,
// even if the Cluster's status is lost. The operator doesn't need the binding: it has a certificate of its own.
#pragma once
#include <optional>
#include <string_view>
#include <vector>

#include "controllers/cluster/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

inline constexpr std::string_view admins_record_question = "admins-record", admins_binding_question = "admins-binding";

struct AdminsPlan {
  std::optional<HostedLine> line;  // the condition AdminsBound; nullopt: the kubeconfig needs no binding
  std::vector<reconcile::Query> queries;
  std::optional<reconcile::Action> action;
};
AdminsPlan plan_admins(const ClusterSnapshot& snapshot);

}  // namespace endstate::cluster
