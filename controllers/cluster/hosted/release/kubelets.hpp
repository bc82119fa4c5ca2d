// Checks whether the kubelets of a Hosted cluster allow another minor version of its API server. Pure.
//
// Kubernetes' version skew policy: a kubelet must not be newer than the API server, and at most three minor versions older (two before
// Kubernetes 1.28).
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "controllers/cluster/hosted/release/release_versions.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::cluster {

struct Kubelets {
  struct Group {
    std::size_t count = 0;
    std::vector<std::string> names;  // the first few Nodes
  };
  bool known = true;  // false if the cluster can't be seen
  std::map<Minor, Group> by_minor;
};
Kubelets kubelets_of(const std::vector<std::shared_ptr<const reconcile::Node>>& nodes);

Minor oldest_kubelet(const VersionFacts& api_server);

// Returns why the known kubelets don't allow that version, with the number and names of machines, or "" if they do.
std::string skew_of(const Kubelets& kubelets, const VersionFacts& to);

}  // namespace endstate::cluster
