// Calls of a cluster that kubeadm has made: they read its configuration, and let the operator and the agents in.
#pragma once
#include "src/kubectl/client/client.hpp"
#include "src/kubectl/kubeadm/inspection.hpp"

namespace endstate::kubectl {

// Fails with Code::conflict if kubeadm hasn't made the cluster.
Result<KubeadmCluster> read_kubeadm(Client& cluster);

// The account of the operator with its rights, and what agents need. Pure.
std::vector<Json> access_objects();

// Applies them, and returns a Secret without a name, with a kubeconfig of that account whose token the operator renews. The server and its
// CA are those of the administrator's `credentials`.
Result<Json> open_cluster(Client& cluster, const reconcile::Credentials& credentials, std::ostream& notes);

// Applies objects in their order. An API server that has just started, or has just got a CRD, gets some time.
Result<void> apply_all(Client& client, const std::vector<Json>& objects);

}  // namespace endstate::kubectl
