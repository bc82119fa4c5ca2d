// The members of a control plane are one set, and a new one gets what they have in common. Pure.
#pragma once
#include "src/kubectl/kubeadm/inspection.hpp"

namespace endstate::kubectl {

Json control_plane_taints(const Json& node);
// Returns in what a member differs from the first one, for people. The modes and the order of files don't count: after a join with a
// certificate key, they aren't those of kubeadm init.
std::vector<std::string> differences(const FoundNode& member, const FoundNode& first);

// The static pods besides kubeadm's, such as that of kube-vip.
struct OtherStaticPods {
  std::string lines;  // of those that a new member gets, as in FoundNode::keys
  std::vector<std::string> notes;
};
OtherStaticPods other_static_pods(const std::vector<FoundNode>& nodes);

}  // namespace endstate::kubectl
