// Reasons of Machines.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view claimed = "Claimed";
inline constexpr std::string_view no_free_host = "NoFreeHost";
inline constexpr std::string_view host_not_found = "HostNotFound";
inline constexpr std::string_view host_not_claimable = "HostNotClaimable";
inline constexpr std::string_view waiting_for_agent = "WaitingForAgent";
inline constexpr std::string_view agent_silent = "AgentSilent";
inline constexpr std::string_view host_lost = "HostLost";
inline constexpr std::string_view cluster_network_missing = "ClusterNetworkMissing";
inline constexpr std::string_view package_failed = "PackageFailed";
inline constexpr std::string_view packages_pending = "PackagesPending";
inline constexpr std::string_view reboot_required = "RebootRequired";  // also in the agent's report of a package that is Ready
inline constexpr std::string_view rebooting = "Rebooting";
inline constexpr std::string_view reboot_failed = "RebootFailed";
inline constexpr std::string_view waiting_for_node = "WaitingForNode";
inline constexpr std::string_view waiting_for_pod = "WaitingForPod";
inline constexpr std::string_view node_gone = "NodeGone";
inline constexpr std::string_view node_unhealthy = "NodeUnhealthy";
inline constexpr std::string_view kubelet_silent = "KubeletSilent";  // and kube-controller-manager hasn't noticed
inline constexpr std::string_view node_name_taken = "NodeNameTaken";
inline constexpr std::string_view scheduling_open = "SchedulingOpen";
inline constexpr std::string_view scheduling_closed = "SchedulingClosed";
inline constexpr std::string_view cordoned = "Cordoned";
inline constexpr std::string_view draining = "Draining";
inline constexpr std::string_view drained = "Drained";
inline constexpr std::string_view drain_blocked = "DrainBlocked";
inline constexpr std::string_view drain_timed_out = "DrainTimedOut";
inline constexpr std::string_view drain_held = "DrainHeld";
inline constexpr std::string_view in_maintenance = "InMaintenance";
inline constexpr std::string_view drain_skipped = "DrainSkipped";
inline constexpr std::string_view eviction_refused = "EvictionRefused";  // for another reason than a PodDisruptionBudget
inline constexpr std::string_view pods_come_back = "PodsComeBack";       // pods that tolerate all taints: they stay on the node
inline constexpr std::string_view volumes_attached = "VolumesAttached";  // the host isn't released before they are detached
inline constexpr std::string_view node_refused = "NodeRefused";          // the API server refuses labels or taints of the Node
inline constexpr std::string_view delete_forced = "DeleteForced";
inline constexpr std::string_view waiting_for_hook = "WaitingForHook";
inline constexpr std::string_view machine_timed_out = "MachineTimedOut";
inline constexpr std::string_view superseded = "Superseded";
inline constexpr std::string_view recovered = "Recovered";
inline constexpr std::string_view succeeded = "Succeeded";
inline constexpr std::string_view agent_alive = "AgentAlive";
inline constexpr std::string_view cluster_suspect = "ClusterSuspect";  // many machines seem unhealthy at once: none is closed
inline constexpr std::string_view host_taken = "HostTaken";
inline constexpr std::string_view wiping = "Wiping";
inline constexpr std::string_view wiped = "Wiped";
inline constexpr std::string_view not_wiped = "NotWiped";
inline constexpr std::string_view node_deletion_blocked = "NodeDeletionBlocked";
inline constexpr std::string_view malformed = "Malformed";
inline constexpr std::string_view readable = "Readable";
inline constexpr std::string_view drain_not_needed = "DrainNotNeeded";
inline constexpr std::string_view closing = "Closing";

}  // namespace endstate::v1alpha1::reason
