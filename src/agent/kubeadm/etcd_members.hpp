// Decides which members the etcd of a kubeadm control plane is rid of, before this host joins it or when it leaves.
#pragma once
#include <functional>
#include <string>

#include "reconcile/base/result.hpp"

namespace endstate::agent {

struct EtcdCalls {
  std::function<reconcile::Result<std::string>(const std::string& path)> api;                           // also returns the Status of a 404
  std::function<reconcile::Result<std::string>(const std::string& url, const std::string& body)> etcd;  // a GET if the body is empty
};

// Removes the members that are silent and have no Node, those that never started, and then the one with this host's peer URL. A new member
// would raise the quorum beside them, and etcd refuses a removal that would cost its quorum. Succeeds only if another member, which is
// healthy, lists this host no more.
reconcile::Result<void> remove_from_etcd(const EtcdCalls& calls, const std::string& own_peer_url);

}  // namespace endstate::agent
