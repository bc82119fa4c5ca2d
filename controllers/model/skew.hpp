// The one rule of version skew, for every type of control plane. Pure.
//
// Kubernetes' version skew policy: a kubelet must not be newer than the API server, and at most three minor versions older (two before
// Kubernetes 1.28).
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "controllers/model/versions.hpp"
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

enum class Skew : std::uint8_t { fits, newer, too_old };
Skew skew_of(Minor kubelet, const VersionFacts& api_server);  // whose version must be known
bool has_skew_policy(const v1alpha1::MachinePackageVersion& package);
// Returns why kubeadm can't take API servers from `oldest` and `newest` to that version, or "" if it can or they are unknown.
std::string why_no_step(std::string_view oldest, std::string_view newest, Minor to);

// Returns why the known kubelets don't allow that version, with the number and names of machines, or "" if they do.
std::string skew_of(const Kubelets& kubelets, const VersionFacts& to);

}  // namespace endstate::cluster
