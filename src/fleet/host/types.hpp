// The objects that the fleet reads and writes, as an agent and a kubelet see them. The watches decode only fields that are described here.
//
// Kubernetes' own types come from reconcile/kube/core.hpp where they fit. A type is declared again here for one of two reasons:
//   - The fleet keeps such an object for each host or pod (SeenNode, KubeletPod). To save memory, it has only what a kubelet reads.
//   - A kubelet writes fields that no loop reads (KubeletNodeStatus, KubeletPodStatus), or writes them in another order (KubeletNodeSpec).
// Their fields have no descriptions here, because Kubernetes describes them (k8s.io/api/core/v1/types.go).
#pragma once
#include <optional>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/kind.hpp"

namespace endstate::fleet {

using reconcile::field, reconcile::object;
using reconcile::Labels, reconcile::MonoTime, reconcile::Now, reconcile::ObjectMeta, reconcile::Resource, reconcile::Text,
    reconcile::WallTime;
using reconcile::Lease, reconcile::NodeAddress, reconcile::PodCondition, reconcile::PodContainer, reconcile::Running, reconcile::Taint;
using v1alpha1::PackageIdentity;

// ---- HostAssignment, without files, units and artifacts, which a simulated host doesn't use ----

struct AgentPackageSpec {
  Text package_name, version;
  std::vector<v1alpha1::PackageRequirement> requires_;
  std::optional<v1alpha1::Disruption> disruption{};
  friend bool operator==(const AgentPackageSpec&, const AgentPackageSpec&) = default;
};
consteval auto describe(const AgentPackageSpec*) {
  using S = AgentPackageSpec;
  return object("AgentPackageSpec is the part of a package's spec that a simulated host uses.", field<&S::package_name>("packageName", ""),
                field<&S::version>("version", ""),
                field<&S::requires_>("requires", "requires lists the packages that must be Ready before this one is installed."),
                field<&S::disruption>("disruption", ""));
}
struct AgentPackage {
  Text name;
  PackageIdentity version;
  AgentPackageSpec spec;
  friend bool operator==(const AgentPackage&, const AgentPackage&) = default;
};
consteval auto describe(const AgentPackage*) {
  using S = AgentPackage;
  return object("AgentPackage is a package that a HostAssignment lists.",
                field<&S::name>("name", "name is the name of the package's slot."),
                field<&S::version>("version", "version identifies the MachinePackageVersion."), field<&S::spec>("spec", ""));
}
struct AgentSpec {
  v1alpha1::AssignmentState state{};
  Text machine_uid, node_name, revision;
  std::vector<AgentPackage> packages;
  std::vector<v1alpha1::HostRequest> requests;
  std::optional<std::int64_t> sequence{};
  friend bool operator==(const AgentSpec&, const AgentSpec&) = default;
};
consteval auto describe(const AgentSpec*) {
  using S = AgentSpec;
  return object(
      "AgentSpec is the part of a HostAssignment's spec that a simulated host uses.",
      field<&S::state>("state", "state says whether the host runs the Machine or removes it."), field<&S::machine_uid>("machineUID", ""),
      field<&S::node_name>("nodeName", "nodeName is the name with which the kubelet registers."), field<&S::revision>("revision", ""),
      field<&S::packages>("packages", "packages lists the packages in the order of installation."),
      field<&S::requests>("requests", "requests lists actions that the host does once."),
      field<&S::sequence>("sequence", "sequence grows with each change of the spec."));
}
struct Assignment {
  ObjectMeta metadata;
  AgentSpec spec;
  v1alpha1::HostAssignmentStatus status;
  friend bool operator==(const Assignment&, const Assignment&) = default;
};
consteval auto describe(const Assignment*) {
  using S = Assignment;
  return object("Assignment is a HostAssignment as its agent reads it.", field<&S::metadata>("metadata", ""), field<&S::spec>("spec", ""),
                field<&S::status>("status", ""));
}
constexpr Resource resource(const Assignment*) { return resource(static_cast<const v1alpha1::HostAssignment*>(nullptr)); }

// ---- MachinePackageVersion: only its fault annotation is read ----

struct PackageNote {
  ObjectMeta metadata;
  friend bool operator==(const PackageNote&, const PackageNote&) = default;
};
consteval auto describe(const PackageNote*) {
  return object("PackageNote is the metadata of a MachinePackageVersion.", field<&PackageNote::metadata>("metadata", ""));
}
constexpr Resource resource(const PackageNote*) { return resource(static_cast<const v1alpha1::MachinePackageVersion*>(nullptr)); }

// ---- Node ----

struct KubeletNodeCondition {
  Text type, status, reason, message;
  WallTime last_heartbeat_time{}, last_transition_time{};
  friend bool operator==(const KubeletNodeCondition&, const KubeletNodeCondition&) = default;
};
consteval auto describe(const KubeletNodeCondition*) {
  using S = KubeletNodeCondition;
  return object("core/v1 NodeCondition.", field<&S::type>("type", ""), field<&S::status>("status", ""), field<&S::reason>("reason", ""),
                field<&S::message>("message", ""), field<&S::last_heartbeat_time>("lastHeartbeatTime", ""),
                field<&S::last_transition_time>("lastTransitionTime", ""));
}
struct KubeletNodeInfo {
  Text architecture, boot_id, container_runtime_version, kernel_version, kubelet_version, machine_id, operating_system, os_image,
      system_uuid;
  friend bool operator==(const KubeletNodeInfo&, const KubeletNodeInfo&) = default;
};
consteval auto describe(const KubeletNodeInfo*) {
  using S = KubeletNodeInfo;
  return object("core/v1 NodeSystemInfo.", field<&S::architecture>("architecture", ""), field<&S::boot_id>("bootID", ""),
                field<&S::container_runtime_version>("containerRuntimeVersion", ""), field<&S::kernel_version>("kernelVersion", ""),
                field<&S::kubelet_version>("kubeletVersion", ""), field<&S::machine_id>("machineID", ""),
                field<&S::operating_system>("operatingSystem", ""), field<&S::os_image>("osImage", ""),
                field<&S::system_uuid>("systemUUID", ""));
}
struct KubeletImage {
  std::vector<Text> names;
  std::int64_t size_bytes = 0;
  friend bool operator==(const KubeletImage&, const KubeletImage&) = default;
};
consteval auto describe(const KubeletImage*) {
  return object("core/v1 ContainerImage.", field<&KubeletImage::names>("names", ""), field<&KubeletImage::size_bytes>("sizeBytes", ""));
}
struct KubeletNodeStatus {
  Labels capacity, allocatable;
  std::vector<KubeletNodeCondition> conditions;
  std::vector<NodeAddress> addresses;
  KubeletNodeInfo node_info;
  std::vector<KubeletImage> images;
  friend bool operator==(const KubeletNodeStatus&, const KubeletNodeStatus&) = default;
};
consteval auto describe(const KubeletNodeStatus*) {
  using S = KubeletNodeStatus;
  return object("core/v1 NodeStatus.", field<&S::capacity>("capacity", ""), field<&S::allocatable>("allocatable", ""),
                field<&S::conditions>("conditions", ""), field<&S::addresses>("addresses", ""), field<&S::node_info>("nodeInfo", ""),
                field<&S::images>("images", ""));
}
struct KubeletNodeSpec {
  Text provider_id;
  std::vector<Taint> taints;
  friend bool operator==(const KubeletNodeSpec&, const KubeletNodeSpec&) = default;
};
consteval auto describe(const KubeletNodeSpec*) {
  return object("core/v1 NodeSpec.", field<&KubeletNodeSpec::provider_id>("providerID", ""), field<&KubeletNodeSpec::taints>("taints", ""));
}
struct NewNode {  // as a kubelet creates it
  ObjectMeta metadata;
  KubeletNodeSpec spec;
  KubeletNodeStatus status;
};
consteval auto describe(const NewNode*) {
  return object("core/v1 Node, as its kubelet creates it.", field<&NewNode::metadata>("metadata", ""), field<&NewNode::spec>("spec", ""),
                field<&NewNode::status>("status", ""));
}

// A Node as its kubelet reads it, to find out whether it was deleted or changed by someone else.
struct SeenCondition {
  Text type, status, reason;
  WallTime last_transition_time{};
  friend bool operator==(const SeenCondition&, const SeenCondition&) = default;
};
consteval auto describe(const SeenCondition*) {
  return object("core/v1 NodeCondition, as a kubelet reads it.", field<&SeenCondition::type>("type", ""),
                field<&SeenCondition::status>("status", ""), field<&SeenCondition::reason>("reason", ""),
                field<&SeenCondition::last_transition_time>("lastTransitionTime", ""));
}
struct SeenInfo {
  Text boot_id, kubelet_version;
  friend bool operator==(const SeenInfo&, const SeenInfo&) = default;
};
consteval auto describe(const SeenInfo*) {
  return object("core/v1 NodeSystemInfo, as a kubelet reads it.", field<&SeenInfo::boot_id>("bootID", ""),
                field<&SeenInfo::kubelet_version>("kubeletVersion", ""));
}
struct SeenStatus {
  std::vector<SeenCondition> conditions;
  SeenInfo node_info;
  friend bool operator==(const SeenStatus&, const SeenStatus&) = default;
};
consteval auto describe(const SeenStatus*) {
  return object("core/v1 NodeStatus, as a kubelet reads it.", field<&SeenStatus::conditions>("conditions", ""),
                field<&SeenStatus::node_info>("nodeInfo", ""));
}
struct SeenNode {
  ObjectMeta metadata;
  SeenStatus status;
  friend bool operator==(const SeenNode&, const SeenNode&) = default;
};
consteval auto describe(const SeenNode*) {
  return object("core/v1 Node, as its kubelet reads it.", field<&SeenNode::metadata>("metadata", ""),
                field<&SeenNode::status>("status", ""));
}
constexpr Resource resource(const SeenNode*) { return {"", "v1", "nodes", "Node", false}; }

// ---- Pod ----

struct KubeletPodSpec {
  Text node_name, restart_policy;
  std::optional<bool> host_network;
  std::optional<std::int64_t> termination_grace_period_seconds;
  std::vector<PodContainer> containers;
  friend bool operator==(const KubeletPodSpec&, const KubeletPodSpec&) = default;
};
consteval auto describe(const KubeletPodSpec*) {
  using S = KubeletPodSpec;
  return object("core/v1 PodSpec.", field<&S::node_name>("nodeName", ""), field<&S::restart_policy>("restartPolicy", ""),
                field<&S::host_network>("hostNetwork", ""),
                field<&S::termination_grace_period_seconds>("terminationGracePeriodSeconds", ""), field<&S::containers>("containers", ""));
}
struct SeenPodStatus {
  Text phase;
  friend bool operator==(const SeenPodStatus&, const SeenPodStatus&) = default;
};
consteval auto describe(const SeenPodStatus*) {
  return object("core/v1 PodStatus, as a kubelet reads it.", field<&SeenPodStatus::phase>("phase", ""));
}
struct KubeletPod {
  ObjectMeta metadata;
  KubeletPodSpec spec;
  SeenPodStatus status;
  friend bool operator==(const KubeletPod&, const KubeletPod&) = default;
};
consteval auto describe(const KubeletPod*) {
  return object("core/v1 Pod, as a kubelet reads it.", field<&KubeletPod::metadata>("metadata", ""), field<&KubeletPod::spec>("spec", ""),
                field<&KubeletPod::status>("status", ""));
}
constexpr Resource resource(const KubeletPod*) { return {"", "v1", "pods", "Pod"}; }

struct PodIp {
  Text ip;
};
consteval auto describe(const PodIp*) { return object("core/v1 PodIP.", field<&PodIp::ip>("ip", "")); }
struct TerminatedState {
  std::int64_t exit_code = 0;
  Text reason;
  WallTime started_at{}, finished_at{};
};
consteval auto describe(const TerminatedState*) {
  using S = TerminatedState;
  return object("core/v1 ContainerStateTerminated.", field<&S::exit_code>("exitCode", ""), field<&S::reason>("reason", ""),
                field<&S::started_at>("startedAt", ""), field<&S::finished_at>("finishedAt", ""));
}
struct KubeletContainerState {
  std::optional<Running> running{};
  std::optional<TerminatedState> terminated{};
};
consteval auto describe(const KubeletContainerState*) {
  return object("core/v1 ContainerState.", field<&KubeletContainerState::running>("running", ""),
                field<&KubeletContainerState::terminated>("terminated", ""));
}
struct KubeletContainerStatus {
  Text name{}, image{}, image_id{}, container_id{};
  bool ready = false, started = false;
  std::int64_t restart_count = 0;
  KubeletContainerState state{};
};
consteval auto describe(const KubeletContainerStatus*) {
  using S = KubeletContainerStatus;
  return object("core/v1 ContainerStatus.", field<&S::name>("name", ""), field<&S::image>("image", ""), field<&S::image_id>("imageID", ""),
                field<&S::container_id>("containerID", ""), field<&S::ready>("ready", ""), field<&S::started>("started", ""),
                field<&S::restart_count>("restartCount", ""), field<&S::state>("state", ""));
}
struct KubeletPodStatus {
  Text phase, host_ip, pod_ip;
  std::vector<PodIp> pod_ips;
  WallTime start_time{};
  std::vector<PodCondition> conditions;
  std::vector<KubeletContainerStatus> container_statuses;
};
consteval auto describe(const KubeletPodStatus*) {
  using S = KubeletPodStatus;
  return object("core/v1 PodStatus, as a kubelet writes it.", field<&S::phase>("phase", ""), field<&S::host_ip>("hostIP", ""),
                field<&S::pod_ip>("podIP", ""), field<&S::pod_ips>("podIPs", ""), field<&S::start_time>("startTime", ""),
                field<&S::conditions>("conditions", ""), field<&S::container_statuses>("containerStatuses", ""));
}
struct PodReport {  // as a kubelet writes its status
  ObjectMeta metadata;
  KubeletPodStatus status;
};
consteval auto describe(const PodReport*) {
  return object("core/v1 Pod, as a kubelet writes its status.", field<&PodReport::metadata>("metadata", ""),
                field<&PodReport::status>("status", ""));
}

}  // namespace endstate::fleet
