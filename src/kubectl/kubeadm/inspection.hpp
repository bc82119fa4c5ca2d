// Judges what inspect.sh has found on a node. Pure.
#pragma once
#include "src/catalog/fields.hpp"
#include "src/kubectl/ssh/remote.hpp"

namespace endstate::kubectl {

// What kubeadm keeps in the ConfigMaps kubeadm-config and kubelet-config.
struct KubeadmCluster {
  std::string config_text;
  Json config, kubelet_config;
};

struct FoundNode {
  Json node;
  bool is_member = false;  // of the control plane
  std::vector<std::string> refusals{};
  std::string kubeadm_path{}, kubeadm_version{};  // of a member: the version of its control plane
  std::string kubelet_path{}, kubelet_version{};
  std::string runtime{}, runtime_version{};
  Json kubelet_patch{};                       // how its configuration differs from the cluster's; null: it doesn't
  std::string port{}, keys{}, static_pods{};  // of a member

  std::string name() const { return dig_text(node, "metadata.name"); }
};

std::string address_of_node(const Json& node);  // the first internal IPv4 address
bool is_control_plane_node(const Json& node);

FoundNode judge_node(const Json& node, const HostFacts& facts, const KubeadmCluster& cluster);
// Returns why the control plane of these members can't be adopted.
std::vector<std::string> control_plane_refusals(const KubeadmCluster& cluster, std::size_t members);
// Returns the hostPaths of the files that the control plane's components read besides kubeadm's own.
std::vector<std::string> extra_volumes(const Json& config);

// Returns the merge patch (RFC 7386) that makes `to` of `from`; null if they are equal.
Json merge_difference(const Json& from, const Json& to);

}  // namespace endstate::kubectl
