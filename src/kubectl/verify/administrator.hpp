// The operator's account in an adopted cluster may create no pods, so `verify` signs in with a certificate of its own.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Returns the kubeconfig with a certificate of kubeadm's administrators that lasts so long, from the keys of the Cluster's members. Fails
// with Code::not_found if the namespace has no keys of that kubeconfig's CA.
reconcile::Result<std::string> as_administrator(const Session& s, const std::string& cluster, const std::string& kubeconfig,
                                                std::chrono::seconds life);

}  // namespace endstate::kubectl
