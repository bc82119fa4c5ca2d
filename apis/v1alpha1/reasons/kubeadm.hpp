// Reasons that concern the members of a control plane on machines, and nodes that are given back.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view quorum_at_risk = "QuorumAtRisk";
inline constexpr std::string_view member_unhealthy = "MemberUnhealthy";
inline constexpr std::string_view not_kubeadm_node = "NotKubeadmNode";

}  // namespace endstate::v1alpha1::reason
