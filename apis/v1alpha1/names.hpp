// All names that endstate writes into objects, or reads from them, and that others see too. Changing one breaks users.
#pragma once
#include <string_view>

namespace endstate::v1alpha1 {

inline constexpr std::string_view group = "endstate.dev";
inline constexpr std::string_view version = "v1alpha1";
inline constexpr std::string_view system_namespace = "endstate-system";
inline constexpr std::string_view category = "endstate";

inline constexpr std::string_view meta_cluster_name = "meta";  // the Cluster that `bootstrap` makes, in the system namespace

namespace label {
inline constexpr std::string_view cluster_name = "endstate.dev/cluster-name";    // Machine, Node, GuardLedger, Host when claimed
inline constexpr std::string_view set_name = "endstate.dev/set-name";            // Machine
inline constexpr std::string_view set_uid = "endstate.dev/set-uid";              // ControllerRevision: it is found only by this label
inline constexpr std::string_view revision = "endstate.dev/revision";            // Machine: the ControllerRevision hash that it should have
inline constexpr std::string_view component = "endstate.dev/component";          // child of a Hosted Cluster: etcd, apiserver, ..., pki
inline constexpr std::string_view addon = "endstate.dev/addon";                  // object in a Hosted cluster: its add-on
inline constexpr std::string_view condition_for = "endstate.dev/condition-for";  // ConfigMap with external conditions of a machine
inline constexpr std::string_view line = "endstate.dev/line";  // ClusterPackageVersion: upgrades are possible within one line
// Pod of a DaemonSet in a business cluster: the type of the condition that it reports for its node.
inline constexpr std::string_view readiness_gate = "endstate.dev/readiness-gate";
inline constexpr std::string_view catalog = "endstate.dev/catalog";  // package version: the Kubernetes version that it was made for
// Keys of a hostSelector that stand for a Host's spec.hardware.idc and rack.
inline constexpr std::string_view idc = "endstate.dev/idc";
inline constexpr std::string_view rack = "endstate.dev/rack";
inline constexpr std::string_view pool = "endstate.dev/pool";  // MachineSet: the entry of its Cluster's spec.workers that it is made of
// The Nodes of a pool get these three.
inline constexpr std::string_view node_pool = "node.endstate.dev/pool";
inline constexpr std::string_view node_zone = "topology.kubernetes.io/zone";
inline constexpr std::string_view node_rack = "topology.endstate.dev/rack";
inline constexpr std::string_view architecture = "kubernetes.io/arch";  // Host that was enrolled over ssh
}  // namespace label

namespace annotation {
inline constexpr std::string_view default_class = "endstate.dev/is-default-class";  // ClusterClass: "true"; the newest one counts
inline constexpr std::string_view resolved = "endstate.dev/resolved";  // Cluster: what must outlive the loss of status.resolved
// MachineSet that is no pool: the version to which its Cluster's kubernetesVersion has taken it last.
inline constexpr std::string_view followed_version = "endstate.dev/followed-version";
inline constexpr std::string_view node_port_address = "endstate.dev/node-port-address";  // the Cluster that `bootstrap` makes
// ClusterPackageVersion: the names of its MachinePackageVersions, separated by commas. Their label can't say that, because one containerd
// serves several releases.
inline constexpr std::string_view machine_packages = "endstate.dev/machine-packages";
// ClusterPackageVersion: these MachinePackageVersions as a JSON list. The operator creates those that don't exist.
inline constexpr std::string_view bundled_packages = "endstate.dev/bundled-packages";
inline constexpr std::string_view catalog_source = "endstate.dev/catalog-source";  // package version: the flags that it was added with
inline constexpr std::string_view program = "endstate.dev/program";  // package of kubeadm's nodes: where the host has the program
inline constexpr std::string_view paused = "endstate.dev/paused";    // any value: no loop changes the object
inline constexpr std::string_view delete_machine = "endstate.dev/delete-machine";                // deleted first if its set is scaled down
inline constexpr std::string_view skip_remediation = "endstate.dev/skip-remediation";            // is not repaired
inline constexpr std::string_view remediate_machine = "endstate.dev/remediate-machine";          // is repaired now
inline constexpr std::string_view exclude_node_draining = "endstate.dev/exclude-node-draining";  // deleted without a drain
// Machine, or Cluster for all of its Machines: the reason why the deletion continues without hooks, drain and the host's report. An event
// contains it.
inline constexpr std::string_view force_delete = "endstate.dev/force-delete";
// Machine: its set has chosen it for a deletion, so that deletion isn't a person's word that its host is off.
inline constexpr std::string_view deleted_by_set = "endstate.dev/deleted-by-set";
inline constexpr std::string_view confirm_delete =
    "endstate.dev/confirm-delete";  // "true": what a live Cluster needs is deleted on purpose
inline constexpr std::string_view delete_protection = "endstate.dev/delete-protection";  // Always | Cascading
inline constexpr std::string_view reset_breaker = "endstate.dev/reset-breaker";          // ChangeBudget: <namespace>/<cluster>
inline constexpr std::string_view update_order = "endstate.dev/update-order";            // Machine: an integer; the lowest is updated first
inline constexpr std::string_view promote = "endstate.dev/promote";                      // <revision>[/<step>], one-shot
inline constexpr std::string_view reject = "endstate.dev/reject";                        // <revision>, one-shot
inline constexpr std::string_view retry = "endstate.dev/retry";                          // <revision>, one-shot
// MachineSet: the names of pre-flight checks that are skipped, separated by commas, or "all". Recorded in status.history.
inline constexpr std::string_view skip_preflight = "endstate.dev/skip-preflight";
// MachineSet: a person's answer to the reason CurrentRevisionUnknown. It is removed when the status has it.
inline constexpr std::string_view current_revision = "endstate.dev/current-revision";
// Machine: the number of seconds that an operation may take (its set's rollout.machineTimeoutSeconds). Defaults to 1800.
inline constexpr std::string_view operation_timeout = "endstate.dev/operation-timeout-seconds";
// Machine: the revision that was assigned while it was already unavailable. So its failures don't count against that revision.
inline constexpr std::string_view was_unavailable = "endstate.dev/was-unavailable";
inline constexpr std::string_view probe_attempt = "endstate.dev/probe-attempt";  // Job of a probe: the analysis and the attempt
inline constexpr std::string_view owned = "endstate.dev/owned";              // Node: JSON of the labels and taints that endstate set on it
inline constexpr std::string_view machine = "endstate.dev/machine";          // Node: <namespace>/<name> of its Machine
inline constexpr std::string_view machine_uid = "endstate.dev/machine-uid";  // Node: uid of its Machine
// Node: endstate has cordoned it. It is set and removed together with spec.unschedulable. Whoever removes it takes the cordon over.
inline constexpr std::string_view cordon = "endstate.dev/cordon";
// Machine: the uid of a Node that endstate didn't create, which the Machine takes over.
inline constexpr std::string_view adopt_node = "endstate.dev/adopt-node";
// Node that endstate didn't create: ignored, because kubelets may write it. Use adopt-node of a Machine instead.
inline constexpr std::string_view adopt = "endstate.dev/adopt";
inline constexpr std::string_view grant = "endstate.dev/grant";              // claimed Host: the id of the guard's grant for the claim
inline constexpr std::string_view rollback_to = "endstate.dev/rollback-to";  // Machine: the revision to which its set rolls it back
// Cluster: "until=<RFC 3339> by=<user> reason=<text>": until then, schedules, windows, breakers and maxConcurrent don't block anything.
inline constexpr std::string_view break_glass = "endstate.dev/break-glass";
// Children of a Hosted Cluster: package_version is the ClusterPackageVersion of a workload, trust has the CAs that a pod started with, and
// made_for is the address in the kubeconfig of a Secret. Cluster: rotate_ca names a CA that will be replaced (ca, etcd, proxy); one-shot.
inline constexpr std::string_view package_version = "endstate.dev/package-version";
inline constexpr std::string_view trust = "endstate.dev/trust";
inline constexpr std::string_view made_for = "endstate.dev/made-for";
inline constexpr std::string_view rotate_ca = "endstate.dev/rotate-ca";
// Cluster: a CA whose successor may sign before trustSeconds are over, because the programs in pods have been restarted; one-shot.
inline constexpr std::string_view confirm_ca = "endstate.dev/confirm-ca";
// Cluster: skip_snapshot names the ClusterPackageVersion that may be released without a snapshot of etcd. Pod of etcd: initial_cluster has
// the members with which it may start if its volume is empty, and initial_cluster_state says whether with new data; if they are absent, it
// may not start then. Job at etcd: etcd_operation says what it does.
inline constexpr std::string_view skip_snapshot = "endstate.dev/skip-snapshot";
inline constexpr std::string_view initial_cluster = "endstate.dev/initial-cluster";
inline constexpr std::string_view initial_cluster_state = "endstate.dev/initial-cluster-state";
inline constexpr std::string_view etcd_operation = "endstate.dev/etcd-operation";
// ClusterPackageVersion: the image of the pods that `kubectl endstate verify` starts.
inline constexpr std::string_view verify_image = "endstate.dev/verify-image";
inline constexpr std::string_view pre_drain_hook_prefix = "pre-drain.delete.hook.endstate.dev/";
inline constexpr std::string_view pre_terminate_hook_prefix = "pre-terminate.delete.hook.endstate.dev/";
}  // namespace annotation

// The add-on that endstate itself installs in each Hosted cluster. A package can't have an add-on of this name.
inline constexpr std::string_view builtin_addon = "endstate";

namespace protection {                                      // values of annotation::delete_protection
inline constexpr std::string_view always = "Always";        // never deleted while the annotation exists
inline constexpr std::string_view cascading = "Cascading";  // Cluster: its sets and Machines are deleted with it (otherwise they block it)
}  // namespace protection

namespace taint {                                                        // effect NoSchedule, always
inline constexpr std::string_view not_ready = "endstate.dev/not-ready";  // kubelets register with it
inline constexpr std::string_view isolated = "endstate.dev/isolated";
inline constexpr std::string_view no_schedule = "NoSchedule";
}  // namespace taint

namespace finalizer {
inline constexpr std::string_view machine = "endstate.dev/machine";
inline constexpr std::string_view cluster = "endstate.dev/cluster";
inline constexpr std::string_view machine_set = "endstate.dev/machine-set";
inline constexpr std::string_view in_use = "endstate.dev/in-use";    // package versions, ChangeBudget
inline constexpr std::string_view claimed = "endstate.dev/claimed";  // Host, while a Machine has it
}  // namespace finalizer

namespace condition {
// kstatus: every kind that a loop drives.
inline constexpr std::string_view ready = "Ready";
inline constexpr std::string_view reconciling = "Reconciling";
inline constexpr std::string_view stalled = "Stalled";
// Shared.
inline constexpr std::string_view available = "Available";
inline constexpr std::string_view paused = "Paused";
inline constexpr std::string_view deleting = "Deleting";
// Cluster.
inline constexpr std::string_view connected = "Connected";
inline constexpr std::string_view control_plane_ready = "ControlPlaneReady";
inline constexpr std::string_view machines_ready = "MachinesReady";
inline constexpr std::string_view certificates_ready = "CertificatesReady";
inline constexpr std::string_view addons_ready = "AddonsReady";
inline constexpr std::string_view addons_available = "AddonsAvailable";
inline constexpr std::string_view etcd_backed_up = "EtcdBackedUp";
inline constexpr std::string_view safeguards_off = "SafeguardsOff";    // it exists only while it is True
inline constexpr std::string_view etcd_space_low = "EtcdSpaceLow";     // True means a problem, as with a Node's DiskPressure
inline constexpr std::string_view rights_complete = "RightsComplete";  // endstate has all rights that it needs in the cluster
// MachineSet.
inline constexpr std::string_view rolling_out = "RollingOut";
inline constexpr std::string_view scaling_up = "ScalingUp";
inline constexpr std::string_view scaling_down = "ScalingDown";
inline constexpr std::string_view up_to_date = "UpToDate";
inline constexpr std::string_view replica_failure = "ReplicaFailure";  // a Machine can't be created or deleted, as with a ReplicaSet
// Machine.
inline constexpr std::string_view host_claimed = "HostClaimed";
inline constexpr std::string_view packages_ready = "PackagesReady";
inline constexpr std::string_view node_ready = "NodeReady";
inline constexpr std::string_view scheduling_open = "SchedulingOpen";
inline constexpr std::string_view drained = "Drained";
// It exists while the Host is in maintenance, and is True when no operation is left and the Node is drained, if that is asked for.
inline constexpr std::string_view maintenance = "Maintenance";
inline constexpr std::string_view cordoned = "Cordoned";  // by somebody else than endstate
inline constexpr std::string_view wiped = "Wiped";        // of a released host; also on Host: False keeps it from being claimed
inline constexpr std::string_view external_conditions = "ExternalConditionsReadable";  // of its condition ConfigMaps
// Host, HostAssignment.
inline constexpr std::string_view agent_alive = "AgentAlive";
// MetricSource.
inline constexpr std::string_view reachable = "Reachable";
// Cluster with a channelRef, and MachineSet with a package from the channel.
inline constexpr std::string_view subscribed = "Subscribed";
// ChangeBudget.
inline constexpr std::string_view ledgers_trusted = "LedgersTrusted";
}  // namespace condition

// Operation names as budgets know them (PermitRequest::operation, ChangeBudget limits' operations).
namespace operation {
inline constexpr std::string_view machine_create = "MachineCreate";
inline constexpr std::string_view machine_update = "MachineUpdate";
inline constexpr std::string_view machine_rollback = "MachineRollback";
inline constexpr std::string_view machine_repair = "MachineRepair";
inline constexpr std::string_view machine_reinstall = "MachineReinstall";
inline constexpr std::string_view machine_delete = "MachineDelete";
inline constexpr std::string_view close_scheduling = "CloseScheduling";
inline constexpr std::string_view control_plane_update = "ControlPlaneUpdate";
inline constexpr std::string_view control_plane_rollback = "ControlPlaneRollback";
inline constexpr std::string_view control_plane_repair = "ControlPlaneRepair";
inline constexpr std::string_view certificate_rotation = "CertificateRotation";
inline constexpr std::string_view teardown = "Teardown";
}  // namespace operation

}  // namespace endstate::v1alpha1
