// The names by which the plugin, the operator and the agent speak of nodes and control planes that kubeadm has made.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::kubeadm {

// The packageName of kubeadm, and its slot. On a member of a control plane, its version is that of the control plane.
inline constexpr std::string_view package = "kubeadm";
// Label of a MachinePackageVersion that is made for kubeadm's nodes. Its value is "kubeadm".
inline constexpr std::string_view layout_label = "endstate.dev/layout";
// Machine: its deletion gives the node back. Nothing is drained or removed, and the Node stays.
inline constexpr std::string_view orphan = "endstate.dev/orphan";
// In the place of a revision, so that such a deletion has a grant of its own.
inline constexpr std::string_view giving_back = "give-back";
// The reason of the maintenance that keeps its Host from being claimed afterwards.
inline constexpr std::string_view given_back = "its node was given back, and still runs";
// Label of a Host: only a hostSelector that has this key in its matchLabels selects it.
inline constexpr std::string_view reserved = "endstate.dev/reserved";
// A condition that the agent of a member reports, and a readiness gate: etcd and the API server on this host answer.
inline constexpr std::string_view member_healthy = "MemberHealthy";

}  // namespace endstate::v1alpha1::kubeadm
