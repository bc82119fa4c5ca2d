// Kubernetes' own kinds, with those fields that a loop or a simulated kubelet reads or writes. All other fields are not decoded. So never
// write one of these objects back as a whole (PUT): patch it, or apply only the fields that should change.
#pragma once
#include <chrono>
#include <optional>
#include <vector>

#include "reconcile/base/describe.hpp"
#include "reconcile/base/resource.hpp"
#include "reconcile/kube/meta.hpp"

namespace reconcile {

// ---- Node (k8s.io/api/core/v1/types.go) ----

struct Taint {
  Text key, value, effect;  // effect: NoSchedule, PreferNoSchedule, NoExecute
  WallTime time_added{};
  friend bool operator==(const Taint&, const Taint&) = default;
};
consteval auto describe(const Taint*) {
  return object("A taint keeps away pods that don't tolerate it.", field<&Taint::key>("key", "Its key."),
                field<&Taint::value>("value", "Its value."), field<&Taint::effect>("effect", "What it does."),
                field<&Taint::time_added>("timeAdded", "The time when it was added. It must be sent back unchanged."));
}

struct NodeSpec {
  std::vector<Taint> taints;  // an atomic list: change it by a JSON patch with a test, or by an optimistic lock
  std::optional<bool> unschedulable;
  Text provider_id;
  friend bool operator==(const NodeSpec&, const NodeSpec&) = default;
};
consteval auto describe(const NodeSpec*) {
  return object("The desired state of a node.", field<&NodeSpec::taints>("taints", "Its taints."),
                field<&NodeSpec::unschedulable>("unschedulable", "Closed for new pods by a user (kubectl cordon)."),
                field<&NodeSpec::provider_id>("providerID", "Its ID at the cloud provider."));
}

// lastHeartbeatTime isn't read: the node's Lease shows whether it is alive, and a record must not change with every heartbeat.
struct NodeCondition {
  Text type;
  ConditionStatus status{};
  Text reason, message;
  WallTime last_transition_time{};
  friend bool operator==(const NodeCondition&, const NodeCondition&) = default;
};
consteval auto describe(const NodeCondition*) {
  return object("One aspect of a node's state.", field<&NodeCondition::type>("type", "The type of the condition."),
                field<&NodeCondition::status>("status", "True, False or Unknown.", {.required = true}),
                field<&NodeCondition::reason>("reason", "The reason, in CamelCase."),
                field<&NodeCondition::message>("message", "A human-readable explanation."),
                field<&NodeCondition::last_transition_time>("lastTransitionTime", "The time when the status last changed."));
}

struct NodeAddress {
  Text type, address;
  friend bool operator==(const NodeAddress&, const NodeAddress&) = default;
};
consteval auto describe(const NodeAddress*) {
  return object("An address of a node.", field<&NodeAddress::type>("type", "InternalIP, Hostname, ..."),
                field<&NodeAddress::address>("address", "The address."));
}

struct NodeInfo {
  Text boot_id, kubelet_version, container_runtime_version, kernel_version, os_image, operating_system, architecture;
  friend bool operator==(const NodeInfo&, const NodeInfo&) = default;
};
consteval auto describe(const NodeInfo*) {
  return object("The software of a node.", field<&NodeInfo::boot_id>("bootID", "Changes with every boot."),
                field<&NodeInfo::kubelet_version>("kubeletVersion", "The kubelet's version."),
                field<&NodeInfo::container_runtime_version>("containerRuntimeVersion", "The runtime and its version."),
                field<&NodeInfo::kernel_version>("kernelVersion", "The kernel's version."),
                field<&NodeInfo::os_image>("osImage", "The system's name."),
                field<&NodeInfo::operating_system>("operatingSystem", "linux."),
                field<&NodeInfo::architecture>("architecture", "As GOARCH has it."));
}

struct NodeStatus {
  std::vector<NodeCondition> conditions;
  std::vector<NodeAddress> addresses;
  NodeInfo node_info;
  friend bool operator==(const NodeStatus&, const NodeStatus&) = default;
};
consteval auto describe(const NodeStatus*) {
  return object("The observed state of a node.", field<&NodeStatus::conditions>("conditions", "Its conditions.", {.list_key = "type"}),
                field<&NodeStatus::addresses>("addresses", "Its addresses."),
                field<&NodeStatus::node_info>("nodeInfo", "The software that runs on it."));
}

struct Node {
  ObjectMeta metadata;
  NodeSpec spec;
  NodeStatus status;
  friend bool operator==(const Node&, const Node&) = default;
};
consteval auto describe(const Node*) {
  return object("A node of a cluster.", field<&Node::metadata>("metadata", "Standard object metadata."),
                field<&Node::spec>("spec", "The desired state."), field<&Node::status>("status", "The observed state."));
}
constexpr Resource resource(const Node*) { return {"", "v1", "nodes", "Node", false}; }

// ---- Pod ----

struct PodContainer {
  Text name, image;
  friend bool operator==(const PodContainer&, const PodContainer&) = default;
};
consteval auto describe(const PodContainer*) {
  return object("A container of a pod.", field<&PodContainer::name>("name", "Its name."),
                field<&PodContainer::image>("image", "Its image."));
}

struct PodSpec {
  Text node_name;
  std::optional<std::int64_t> priority;
  std::optional<std::chrono::seconds> termination_grace_period;
  std::vector<PodContainer> containers;
  friend bool operator==(const PodSpec&, const PodSpec&) = default;
};
consteval auto describe(const PodSpec*) {
  return object("The desired state of a pod.", field<&PodSpec::node_name>("nodeName", "The node that it is bound to."),
                field<&PodSpec::priority>("priority", "Its priority."),
                field<&PodSpec::termination_grace_period>("terminationGracePeriodSeconds", "The time that it may take to end."),
                field<&PodSpec::containers>("containers", "Its containers.", {.list_key = "name"}));
}

struct PodCondition {
  Text type;
  ConditionStatus status{};
  Text reason, message;
  WallTime last_transition_time{};
  friend bool operator==(const PodCondition&, const PodCondition&) = default;
};
consteval auto describe(const PodCondition*) {
  return object("One aspect of a pod's state.", field<&PodCondition::type>("type", "The type of the condition."),
                field<&PodCondition::status>("status", "True, False or Unknown.", {.required = true}),
                field<&PodCondition::reason>("reason", "The reason, in CamelCase."),
                field<&PodCondition::message>("message", "A human-readable explanation."),
                field<&PodCondition::last_transition_time>("lastTransitionTime", "The time when the status last changed."));
}

struct Running {
  WallTime started_at{};
  friend bool operator==(const Running&, const Running&) = default;
};
consteval auto describe(const Running*) {
  return object("A running container.", field<&Running::started_at>("startedAt", "The time when it was started."));
}
struct Waiting {
  Text reason, message;
  friend bool operator==(const Waiting&, const Waiting&) = default;
};
consteval auto describe(const Waiting*) {
  return object("A container that is waiting to be started, or started again.",
                field<&Waiting::reason>("reason", "The reason: CrashLoopBackOff, ImagePullBackOff, ..."),
                field<&Waiting::message>("message", "A human-readable explanation."));
}
struct Terminated {
  std::int64_t exit_code = 0;
  Text reason, message;
  WallTime finished_at{};
  friend bool operator==(const Terminated&, const Terminated&) = default;
};
consteval auto describe(const Terminated*) {
  using S = Terminated;
  return object("A container that has ended.", field<&S::exit_code>("exitCode", "Its exit code.", {.required = true}),
                field<&S::reason>("reason", "The reason."),
                field<&S::message>("message", "Its termination message, if the pod enables that."),
                field<&S::finished_at>("finishedAt", "The time when it ended."));
}
struct ContainerState {
  std::optional<Running> running;
  std::optional<Waiting> waiting;
  std::optional<Terminated> terminated;
  friend bool operator==(const ContainerState&, const ContainerState&) = default;
};
consteval auto describe(const ContainerState*) {
  return object("The state of a container.", field<&ContainerState::running>("running", "It is running."),
                field<&ContainerState::waiting>("waiting", "It is waiting."),
                field<&ContainerState::terminated>("terminated", "It has ended."));
}
struct ContainerStatus {
  Text name, image, image_id, container_id;
  std::optional<bool> ready, started;
  std::optional<std::int64_t> restart_count;
  ContainerState state, last_state;
  friend bool operator==(const ContainerStatus&, const ContainerStatus&) = default;
};
consteval auto describe(const ContainerStatus*) {
  return object("The observed state of a container.", field<&ContainerStatus::name>("name", "Its name."),
                field<&ContainerStatus::image>("image", "Its image."), field<&ContainerStatus::image_id>("imageID", "Its image's digest."),
                field<&ContainerStatus::container_id>("containerID", "The runtime's name for it."),
                field<&ContainerStatus::ready>("ready", "It is ready."), field<&ContainerStatus::started>("started", "It has started."),
                field<&ContainerStatus::restart_count>("restartCount", "How often it was restarted."),
                field<&ContainerStatus::state>("state", "Its state."),
                field<&ContainerStatus::last_state>("lastState", "Its state before the last restart."));
}

struct PodStatus {
  Text phase, reason, message, host_ip, pod_ip;
  WallTime start_time{};
  std::vector<PodCondition> conditions;
  std::vector<ContainerStatus> container_statuses, init_container_statuses;
  friend bool operator==(const PodStatus&, const PodStatus&) = default;
};
consteval auto describe(const PodStatus*) {
  return object("The observed state of a pod.", field<&PodStatus::phase>("phase", "Pending, Running, Succeeded, Failed."),
                field<&PodStatus::reason>("reason", "The reason, in CamelCase."),
                field<&PodStatus::message>("message", "A human-readable explanation."),
                field<&PodStatus::host_ip>("hostIP", "Its node's address."), field<&PodStatus::pod_ip>("podIP", "Its address."),
                field<&PodStatus::start_time>("startTime", "The time when the kubelet accepted it."),
                field<&PodStatus::conditions>("conditions", "Its conditions.", {.list_key = "type"}),
                field<&PodStatus::container_statuses>("containerStatuses", "Its containers.", {.list_key = "name"}),
                field<&PodStatus::init_container_statuses>("initContainerStatuses", "Its init containers.", {.list_key = "name"}));
}

struct Pod {
  ObjectMeta metadata;
  PodSpec spec;
  PodStatus status;
  friend bool operator==(const Pod&, const Pod&) = default;
};
consteval auto describe(const Pod*) {
  return object("A pod.", field<&Pod::metadata>("metadata", "Standard object metadata."), field<&Pod::spec>("spec", "The desired state."),
                field<&Pod::status>("status", "The observed state."));
}
constexpr Resource resource(const Pod*) { return {"", "v1", "pods", "Pod", true}; }

// The answer to a list of pods (a Fact of a Query). If `continue_` isn't empty, there are more.
struct ListMeta {
  Text resource_version, continue_;
  friend bool operator==(const ListMeta&, const ListMeta&) = default;
};
consteval auto describe(const ListMeta*) {
  return object("A list's own metadata.", field<&ListMeta::resource_version>("resourceVersion", "Its version."),
                field<&ListMeta::continue_>("continue", "The token of the next page; absent on the last page."));
}
struct PodList {
  ListMeta metadata;
  std::vector<Pod> items;
  friend bool operator==(const PodList&, const PodList&) = default;
};
consteval auto describe(const PodList*) {
  return object("A list of pods.", field<&PodList::metadata>("metadata", "The list's own metadata."),
                field<&PodList::items>("items", "The pods."));
}

// ---- Lease (k8s.io/api/coordination/v1/types.go) ----

struct LeaseSpec {
  Text holder_identity;
  std::optional<std::chrono::seconds> lease_duration;
  MicroTime acquire_time, renew_time;
  std::optional<std::int64_t> lease_transitions;
  friend bool operator==(const LeaseSpec&, const LeaseSpec&) = default;
};
consteval auto describe(const LeaseSpec*) {
  return object("The holder of a Lease.", field<&LeaseSpec::holder_identity>("holderIdentity", "The holder; absent if the Lease is free."),
                field<&LeaseSpec::lease_duration>("leaseDurationSeconds", "The time after a renewal at which it expires."),
                field<&LeaseSpec::acquire_time>("acquireTime", "The time when the holder acquired it, by the holder's clock."),
                field<&LeaseSpec::renew_time>("renewTime", "The last renewal, by the holder's clock. Never compare it with ours."),
                field<&LeaseSpec::lease_transitions>("leaseTransitions", "The number of acquisitions, which is the generation."));
}
struct Lease {
  ObjectMeta metadata;
  LeaseSpec spec;
  friend bool operator==(const Lease&, const Lease&) = default;
};
consteval auto describe(const Lease*) {
  return object("A lock that expires if it isn't renewed. It is also used as a heartbeat.",
                field<&Lease::metadata>("metadata", "Standard object metadata."), field<&Lease::spec>("spec", "The holder."));
}
constexpr Resource resource(const Lease*) { return {"coordination.k8s.io", "v1", "leases", "Lease", true}; }

// ---- Job (k8s.io/api/batch/v1/types.go) ----

struct JobStatus {
  std::vector<Condition> conditions;  // Complete, Failed, Suspended, ...
  std::int64_t active = 0, succeeded = 0, failed = 0;
  WallTime completion_time{};
  friend bool operator==(const JobStatus&, const JobStatus&) = default;
};
consteval auto describe(const JobStatus*) {
  return object("The observed state of a Job.", field<&JobStatus::conditions>("conditions", "Its conditions.", {.list_key = "type"}),
                field<&JobStatus::active>("active", "Pods that run."), field<&JobStatus::succeeded>("succeeded", "Pods that succeeded."),
                field<&JobStatus::failed>("failed", "Pods that failed."),
                field<&JobStatus::completion_time>("completionTime", "The time when it succeeded."));
}
struct Job {
  ObjectMeta metadata;
  JobStatus status;
  friend bool operator==(const Job&, const Job&) = default;
};
consteval auto describe(const Job*) {
  return object("Pods that run until they have succeeded.", field<&Job::metadata>("metadata", "Standard object metadata."),
                field<&Job::status>("status", "The observed state."));
}
constexpr Resource resource(const Job*) { return {"batch", "v1", "jobs", "Job", true}; }

// ---- ConfigMap, ControllerRevision ----

struct ConfigMap {
  ObjectMeta metadata;
  Labels data;
  friend bool operator==(const ConfigMap&, const ConfigMap&) = default;
};
consteval auto describe(const ConfigMap*) {
  return object("Texts by name.", field<&ConfigMap::metadata>("metadata", "Standard object metadata."),
                field<&ConfigMap::data>("data", "The texts."));
}
constexpr Resource resource(const ConfigMap*) { return {"", "v1", "configmaps", "ConfigMap", true}; }

// An immutable copy of an earlier state of an object (k8s.io/api/apps/v1/types.go), to which it can be rolled back.
struct ControllerRevision {
  ObjectMeta metadata;
  Json data;
  std::int64_t revision = 0;
  friend bool operator==(const ControllerRevision&, const ControllerRevision&) = default;
};
consteval auto describe(const ControllerRevision*) {
  return object("An earlier state of an object.", field<&ControllerRevision::metadata>("metadata", "Standard object metadata."),
                field<&ControllerRevision::data>("data", "The copy."),
                field<&ControllerRevision::revision>("revision", "Counts the revisions of one owner.", {.required = true}));
}
constexpr Resource resource(const ControllerRevision*) { return {"apps", "v1", "controllerrevisions", "ControllerRevision", true}; }

}  // namespace reconcile
