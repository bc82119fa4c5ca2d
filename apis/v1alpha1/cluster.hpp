// The kind Cluster describes a business cluster: its control plane, and how many of its Machines are in which state.
#pragma once
#include <memory>

#include "apis/v1alpha1/rehearsal.hpp"
#include "apis/v1alpha1/resolved.hpp"
#include "apis/v1alpha1/subscription.hpp"

namespace endstate::v1alpha1 {

struct PackageVersionRef {
  Text name;
  std::optional<bool> from_channel{};
  friend bool operator==(const PackageVersionRef&, const PackageVersionRef&) = default;
};
consteval auto describe(const PackageVersionRef*) {
  using S = PackageVersionRef;
  return object("PackageVersionRef names a ClusterPackageVersion, or leaves that to the Cluster's ReleaseChannel.",
                field<&S::name>("name", "name is the name of the ClusterPackageVersion.",
                                {.min_length = 1, .max_length = 253, .pattern = dns_subdomain}),
                field<&S::from_channel>("fromChannel",
                                        "fromChannel says that the control plane runs the version that the ReleaseChannel in channelRef "
                                        "gives it. Defaults to false."))
      .check("has(self.name) != (has(self.fromChannel) && self.fromChannel)", "give either name or `fromChannel: true`");
}

struct ClusterSpec {
  std::optional<PackageVersionRef> package_version;
  std::optional<ClusterNetwork> cluster_network;
  ControlPlane control_plane;
  std::optional<bool> paused;
  std::vector<ClusterAddon> addons{};
  std::optional<NameRef> channel_ref{};
  Text kubernetes_version{};
  std::optional<NameRef> class_ref{};
  std::vector<WorkerPool> workers{};
  std::optional<std::int64_t> expected_nodes{};
  friend bool operator==(const ClusterSpec&, const ClusterSpec&) = default;
};
consteval auto describe(const ClusterSpec*) {
  using S = ClusterSpec;
  return object(
             "ClusterSpec describes the desired state of a Cluster.",
             field<&S::kubernetes_version>(
                 "kubernetesVersion",
                 "kubernetesVersion is the version that the cluster should run, e.g. v1.37.3. Changing it upgrades the control plane and "
                 "then the workers, by one minor version at most. endstate adds a version that isn't stored yet.",
                 kubernetes_number),
             field<&S::workers>("workers",
                                "workers lists the pools of workers. endstate makes a MachineSet for each. A pool can be removed or "
                                "renamed only when it has no Machines.",
                                list(max_pools, "name")),
             field<&S::class_ref>("class",
                                  "class refers to the ClusterClass that has the values of the fields that are left out. Without it, the "
                                  "Cluster keeps its class until a release names another. A new one gets the default class."),
             field<&S::expected_nodes>("expectedNodes",
                                       "expectedNodes is the number of nodes for which endstate chooses the resources of a Hosted control "
                                       "plane and, when that is new, its ranges and volumes. Defaults to the workers of the new Cluster.",
                                       duration(1, 100'000)),
             field<&S::package_version>(
                 "packageVersion",
                 "packageVersion refers to the ClusterPackageVersion that a Hosted control plane should run. Changing it starts an "
                 "upgrade, and changing it back starts a rollback. Beside kubernetesVersion, it counts only while it has that version. "
                 "If both are left out, the control plane and the pools follow channelRef. It is allowed for type Hosted only."),
             field<&S::channel_ref>("channelRef",
                                    "channelRef refers to the ReleaseChannel that the Cluster subscribes to. Its control plane and the "
                                    "packages of its MachineSets follow the channel where they say fromChannel. If it is removed, they "
                                    "keep what they have."),
             field<&S::cluster_network>(
                 "clusterNetwork",
                 "clusterNetwork describes the networks of the cluster's pods and Services. It can't be changed or removed once it is set.",
                 {.cel = {{{"self == oldSelf", "clusterNetwork can't change: create another Cluster"}}}}),
             field<&S::control_plane>("controlPlane", "controlPlane describes the control plane of the cluster.", {.assumed = "{}"}),
             field<&S::paused>(
                 "paused",
                 "paused says whether endstate makes no changes to the cluster, its MachineSets and its Machines. Defaults to false."),
             field<&S::addons>("addons",
                               "addons lists the AddonVersions of this cluster, and the settings of the package version's add-ons. An edit "
                               "needs the permit ControlPlaneUpdate. An add-on of the package version that isn't listed is enabled, with "
                               "its default values, unless it was disabled: then it stays so until it is listed again.",
                               list(max_cluster_addons, "name")))
      .check("self.controlPlane.type == 'Hosted' || !has(self.addons) || self.addons.all(a, has(a.versionRef) || has(a.fromChannel))",
             "addons are for a Hosted control plane only, unless they have a versionRef or fromChannel")
      .check("!has(self.addons) || self.addons.all(a, !has(a.versionRef) || !has(a.fromChannel) || !a.fromChannel)",
             "give an add-on either versionRef or `fromChannel: true`")
      .check("!has(self.addons) || self.addons.all(a, !has(a.fromChannel) || a.fromChannel || has(a.versionRef))",
             "an add-on with `fromChannel: false` needs a versionRef")
      .check(
          "!has(oldSelf.addons) || oldSelf.addons.all(o, !(has(o.versionRef) || has(o.fromChannel)) || (has(o.enabled) && !o.enabled) || "
          "(has(self.addons) && self.addons.exists(a, a.name == o.name && (has(a.versionRef) || has(a.fromChannel)))))",
          "an add-on can lose its version only after it was given `enabled: false`, which deletes its objects")
      .check("self.controlPlane.type != 'Hosted' || has(self.kubernetesVersion) || has(self.packageVersion) || has(self.channelRef)",
             "a Hosted control plane needs a version: write kubernetesVersion, like v1.37.3, or channelRef, or packageVersion")
      .check("!has(self.kubernetesVersion) || !has(self.packageVersion) || has(self.packageVersion.name)",
             "kubernetesVersion can't stand beside `fromChannel: true`: leave it out to follow the channel")
      .check("self.controlPlane.type == 'Hosted' || !has(self.packageVersion)",
             "packageVersion is for a Hosted control plane only: endstate does not release an External one")
      .check("!has(oldSelf.clusterNetwork) || has(self.clusterNetwork)", "clusterNetwork can't be removed");
}

enum class ClusterPhase : std::uint8_t { pending, provisioning, running, updating, rolling_back, deleting, failed };
consteval auto describe(const ClusterPhase*) {
  return names("ClusterPhase is a summary of the state of a Cluster.", "Pending", "Provisioning", "Running", "Updating", "RollingBack",
               "Deleting", "Failed");
}

enum class PlanStepState : std::uint8_t { pending, running, soaking, done, failed };
consteval auto describe(const PlanStepState*) {
  return names("PlanStepState says how far a step of an upgrade is.", "Pending", "Running", "Soaking", "Done", "Failed");
}
struct UpgradeStep {
  Text component, from, to;
  PlanStepState state{};
  WallTime start_time{};
  Text from_settings{}, to_settings{};
  friend bool operator==(const UpgradeStep&, const UpgradeStep&) = default;
};
consteval auto describe(const UpgradeStep*) {
  using S = UpgradeStep;
  return object(
      "UpgradeStep describes the update of one component in an upgrade.",
      field<&S::component>("component",
                           "component is the name of the component that the step updates, e.g. etcd or kubeAPIServer. A control plane on "
                           "machines has the steps backup and members.",
                           {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::from>("from", "from is the name of the package version that the component runs before the step.", text(512)),
      field<&S::to>("to", "to is the name of the package version that the component runs after the step.", text(512)),
      field<&S::from_settings>("fromSettings", "fromSettings identifies the Cluster's own settings before the step.", text(63)),
      field<&S::to_settings>("toSettings", "toSettings identifies the Cluster's own settings after the step.", text(63)),
      field<&S::state>("state",
                       "state says how far the step is. Done means that all pods of the component run the new version and are available.",
                       {.required = true}),
      field<&S::start_time>("startTime", "startTime is the time at which the step began. It is empty while the step waits to begin."));
}

struct CertificateStatus {
  Text name;
  WallTime not_after{};
  std::vector<Text> fingerprints;
  friend bool operator==(const CertificateStatus&, const CertificateStatus&) = default;
};
consteval auto describe(const CertificateStatus*) {
  using S = CertificateStatus;
  return object(
      "CertificateStatus describes a CA, a certificate or the signing keys of a control plane.",
      field<&S::name>("name",
                      "name is the name of the Secret that holds the keys, without the Cluster's name in front, e.g. ca or apiserver.",
                      slot_name),
      field<&S::not_after>(
          "notAfter", "notAfter is the time at which the certificate expires. It is empty for signing keys, which have no certificate."),
      field<&S::fingerprints>("fingerprints",
                              "fingerprints lists the SHA-256 fingerprints of the CAs or signing keys that belong to this cluster. "
                              "endstate refuses a Secret that holds any other. It is empty for other certificates.",
                              {.max_length = 64, .max_items = 4, .atomic = true}));
}

struct EtcdSnapshot {
  Text name;
  WallTime time{};
  Text package_version, before;
  Text hash;
  std::int64_t revision = 0, bytes = 0;
  friend bool operator==(const EtcdSnapshot&, const EtcdSnapshot&) = default;
};
consteval auto describe(const EtcdSnapshot*) {
  using S = EtcdSnapshot;
  return object(
      "EtcdSnapshot describes a snapshot of etcd.",
      field<&S::name>("name", "name is the name of the snapshot's file in the snapshot volume, without the extension .db.", slot_name),
      field<&S::time>("time", "time is the time at which the snapshot was started.", {.required = true}),
      field<&S::package_version>("packageVersion",
                                 "packageVersion is the name of the ClusterPackageVersion that etcd ran when the snapshot was taken.",
                                 text(253)),
      field<&S::before>(
          "before",
          "before is the name of the ClusterPackageVersion whose rollout required the snapshot. It is empty for scheduled snapshots.",
          text(253)),
      field<&S::hash>("hash", "hash is the hash of the snapshot's content, as `etcdutl snapshot status` shows it.", text(16)),
      field<&S::revision>("revision", "revision is the revision of etcd's data that the snapshot contains.", counter),
      field<&S::bytes>("bytes", "bytes is the size of the snapshot in bytes.", counter));
}
struct EtcdMember {
  Text name, version;
  std::optional<bool> leader;
  std::int64_t database_bytes = 0, database_bytes_in_use = 0, quota_bytes = 0;
  std::vector<Text> alarms;
  friend bool operator==(const EtcdMember&, const EtcdMember&) = default;
};
consteval auto describe(const EtcdMember*) {
  using S = EtcdMember;
  return object(
      "EtcdMember describes the last known state of an etcd member.",
      field<&S::name>("name", "name is the name of the member's pod, or of its Machine.", slot_name),
      field<&S::version>("version", "version is the etcd version that the member runs.", text(63)),
      field<&S::leader>("leader", "leader says whether the member was the leader of the etcd cluster."),
      field<&S::database_bytes>("databaseBytes", "databaseBytes is the size of the member's database file in bytes.", counter),
      field<&S::database_bytes_in_use>(
          "databaseBytesInUse",
          "databaseBytesInUse is the part of the database file that is in use, in bytes. Defragmentation frees the rest.", counter),
      field<&S::quota_bytes>(
          "quotaBytes",
          "quotaBytes is the size of the database in bytes at which the member stops accepting writes. 0 means that it is unknown.",
          counter),
      field<&S::alarms>("alarms", "alarms lists the active alarms of the member: NOSPACE or CORRUPT.",
                        {.max_length = 63, .max_items = 4, .set = true}));
}
struct EtcdStatus {
  std::vector<EtcdSnapshot> snapshots;
  std::vector<EtcdMember> members;
  WallTime members_time{};
  WallTime unready_since{};
  std::optional<std::chrono::seconds> snapshot_interval;
  std::optional<std::int64_t> replicas{}, joining{};
  WallTime growth_time{};
  friend bool operator==(const EtcdStatus&, const EtcdStatus&) = default;
};
consteval auto describe(const EtcdStatus*) {
  using S = EtcdStatus;
  return object(
      "EtcdStatus describes the observed state of a control plane's etcd cluster.",
      field<&S::snapshots>("snapshots", "snapshots lists the snapshots of etcd that are kept.", list(10, "name")),
      field<&S::members>("members", "members lists the etcd members with the sizes and alarms that they last reported.", list(5, "name")),
      field<&S::members_time>("membersTime", "membersTime is the time at which the members last reported their sizes and alarms."),
      field<&S::unready_since>("unreadySince",
                               "unreadySince is the time since which at least one member hasn't been ready. It is empty while all members "
                               "are ready, and until the control plane is created. After 10 minutes a Repair calls a person."),
      field<&S::snapshot_interval>("snapshotIntervalSeconds",
                                   "snapshotIntervalSeconds is the interval between snapshots that is in force. It stays in force while "
                                   "the Cluster's class is missing.",
                                   duration(60, 604'800)),
      field<&S::replicas>("replicas", "replicas is the number of etcd members, including those that are joining. It never decreases.",
                          counter),
      field<&S::joining>("joining", "joining is the number of new members that have no vote yet. It is set only while etcd grows.",
                         counter),
      field<&S::growth_time>("growthTime", "growthTime is the time at which new members last began to join."));
}

struct ReplicaRepair {
  Text component;
  std::int64_t count = 0;
  WallTime time{};
  friend bool operator==(const ReplicaRepair&, const ReplicaRepair&) = default;
};
consteval auto describe(const ReplicaRepair*) {
  using S = ReplicaRepair;
  return object(
      "ReplicaRepair counts how often unhealthy pods of a component were replaced. It is removed one hour after the last replacement if "
      "all pods are ready.",
      field<&S::component>("component", "component is the name of the component whose pods were replaced, e.g. kubeAPIServer.",
                           {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::count>("count", "count is the number of pods that were replaced.", counter),
      field<&S::time>("time", "time is the time of the last replacement."));
}

enum class RotationStage : std::uint8_t { trust, switch_, retire };
consteval auto describe(const RotationStage*) {
  return names(
      "RotationStage says how far the replacement of a CA or of signing keys is. In the stage Trust the new key is trusted beside the old "
      "one, in Switch the new key signs, and in Retire the old key is no longer trusted.",
      "Trust", "Switch", "Retire");
}
struct KeyRotation {
  Text name;
  RotationStage stage{};
  WallTime start_time{};
  std::optional<bool> confirmed;
  std::int64_t waiting_hosts = 0;
  std::vector<Text> silent_hosts;
  friend bool operator==(const KeyRotation&, const KeyRotation&) = default;
};
consteval auto describe(const KeyRotation*) {
  using S = KeyRotation;
  return object(
      "KeyRotation describes the replacement of a CA or of signing keys that is in progress.",
      field<&S::name>("name", "name is the name of the Secret whose keys are replaced, without the Cluster's name in front, e.g. ca.",
                      slot_name),
      field<&S::stage>("stage",
                       "stage says how far the replacement is. In the stage Trust the new key is trusted beside the old one, in Switch the "
                       "new key signs, and in Retire the old key is no longer trusted.",
                       {.required = true}),
      field<&S::start_time>(
          "startTime",
          "startTime is the time from which all pods of the control plane run with the keys of this stage. It is empty until then."),
      field<&S::confirmed>("confirmed",
                           "confirmed says whether an administrator has confirmed with the annotation endstate.dev/confirm-ca that the "
                           "programs in the cluster's pods use the new keys. The replacement then no longer waits for them."),
      field<&S::waiting_hosts>("waitingHosts", "waitingHosts is the number of hosts that the current stage still waits for.", counter),
      field<&S::silent_hosts>("silentHosts",
                              "silentHosts lists up to 10 hosts that the replacement doesn't wait for, because they have been silent or "
                              "out of service for a day. They must be enrolled again.",
                              {.max_length = 63, .max_items = 10, .set = true}));
}

struct ControlPlaneStatus {
  Text package_version, rejected_package_version;
  std::int64_t replicas = 0, ready_replicas = 0;
  Text version;
  std::optional<Endpoint> endpoint;
  std::vector<UpgradeStep> upgrade_plan;
  std::vector<CertificateStatus> certificates;
  std::vector<KeyRotation> rotations;
  std::optional<EtcdStatus> etcd;
  std::vector<ReplicaRepair> repairs;
  std::optional<Tunnel> tunnel{};
  std::vector<ClusterAddon> addons{};
  std::optional<bool> aborted_in_pause{};
  std::optional<std::int64_t> etcd_replicas{};
  std::optional<ServerSettingsStatus> settings{};
  std::optional<EncryptionStatus> encryption{};
  std::vector<Text> member_versions{};
  Text wanted_version{};
  std::optional<Rehearsal> rehearsal{};
  std::vector<AddonRollout> addon_rollouts{};
  std::optional<std::int64_t> sized_for_bytes{};
  friend bool operator==(const ControlPlaneStatus&, const ControlPlaneStatus&) = default;
};
consteval auto describe(const ControlPlaneStatus*) {
  using S = ControlPlaneStatus;
  return object(
      "ControlPlaneStatus describes the observed state of a control plane.",
      field<&S::package_version>(
          "packageVersion",
          "packageVersion is the name of the ClusterPackageVersion whose rollout was completed last. It is set for type Hosted only.",
          text(253)),
      field<&S::rejected_package_version>("rejectedPackageVersion",
                                          "rejectedPackageVersion is the name of the ClusterPackageVersion whose rollout failed. It isn't "
                                          "tried again until spec.packageVersion is changed.",
                                          text(253)),
      field<&S::replicas>("replicas",
                          "replicas is the desired number of pods of each component except etcd. It is set for type Hosted only.", counter),
      field<&S::ready_replicas>("readyReplicas",
                                "readyReplicas is the number of API server pods that are ready. It is set for type Hosted only.", counter),
      field<&S::version>("version", "version is the Kubernetes version that the API server reports, e.g. v1.34.4.", text(63)),
      field<&S::member_versions>(
          "memberVersions",
          "memberVersions lists the Kubernetes versions that the members have, the oldest first. It is set for type Machines only.",
          {.max_length = 128, .max_items = 8, .atomic = true}),
      field<&S::wanted_version>("wantedVersion",
                                "wantedVersion is the Kubernetes version of the upgrade that is under way, if there is one.", text(128)),
      field<&S::rehearsal>("rehearsal", "rehearsal describes the last rehearsal of an upgrade.", whole()),
      field<&S::endpoint>("endpoint", "endpoint is the address at which clients reach the API server."),
      field<&S::upgrade_plan>("upgradePlan",
                              "upgradePlan lists the steps of the current upgrade, or of the last one if no upgrade is in progress.",
                              {.max_items = 64, .atomic = true}),
      field<&S::certificates>(
          "certificates",
          "certificates lists the CAs, the certificates and the signing keys of a Hosted control plane, or the CA of one on machines.",
          list(32, "name")),
      field<&S::rotations>("rotations", "rotations lists the CAs and signing keys of a Hosted control plane that are being replaced.",
                           list(4, "name")),
      field<&S::etcd>("etcd", "etcd describes the observed state of a control plane's etcd cluster.", whole()),
      field<&S::repairs>("repairs", "repairs lists the components of a Hosted control plane whose unhealthy pods were replaced recently.",
                         list(3, "component")),
      field<&S::tunnel>(
          "tunnel", "tunnel describes the tunnel that the API servers of a Hosted control plane serve. It is not set if they serve none.",
          whole()),
      field<&S::addons>("addons", "addons lists the settings of the add-ons that are in force: spec.addons as the guard last permitted it.",
                        list(16, "name")),
      field<&S::addon_rollouts>("addonRollouts", "addonRollouts lists what has worked and what has failed for add-ons with AddonVersions.",
                                list(max_cluster_addons, "name")),
      field<&S::aborted_in_pause>("abortedInPause",
                                  "abortedInPause says whether the upgrade was aborted while the Cluster was paused. Its rollback then "
                                  "runs in spite of the pause. It is not set otherwise."),
      field<&S::etcd_replicas>(
          "etcdReplicas",
          "etcdReplicas is the number of members of an etcd that existed before this Cluster, for example before a "
          "restore. It is set only if the spec has another number, and etcd doesn't grow until the spec has had this one.",
          counter),
      field<&S::sized_for_bytes>("sizedForBytes",
                                 "sizedForBytes is the size of etcd's database in bytes from which the quota, the volumes and the memory "
                                 "limits of a Hosted control plane were derived at its creation. It is not set if they weren't.",
                                 counter),
      field<&S::settings>("settings", "settings describes the rollout of the Cluster's own settings. It is not set if there are none."),
      field<&S::encryption>("encryption", "encryption describes the encryption at rest. It is not set if the cluster never had any.",
                            whole()));
}
// Returns since when a member of etcd hasn't been ready, or WallTime{} if all are.
inline WallTime etcd_unready_since(const ControlPlaneStatus& s) { return s.etcd ? s.etcd->unready_since : WallTime{}; }

struct ClusterMachines {
  std::int64_t replicas = 0, ready_replicas = 0, up_to_date_replicas = 0, failed_replicas = 0;
  friend bool operator==(const ClusterMachines&, const ClusterMachines&) = default;
};
consteval auto describe(const ClusterMachines*) {
  using S = ClusterMachines;
  return object(
      "ClusterMachines counts the Machines of a cluster.",
      field<&S::replicas>("replicas", "replicas is the number of Machines that belong to the cluster.", counter),
      field<&S::ready_replicas>("readyReplicas", "readyReplicas is the number of Machines whose condition Ready is True.", counter),
      field<&S::up_to_date_replicas>("upToDateReplicas",
                                     "upToDateReplicas is the number of Machines that run the revision that they should have.", counter),
      field<&S::failed_replicas>("failedReplicas", "failedReplicas is the number of Machines in the phase Failed.", counter));
}

enum class ReleaseResult : std::uint8_t { none, complete, rolled_back, rejected, superseded };
consteval auto describe(const ReleaseResult*) {
  return names("ReleaseResult says how an upgrade ended. It is empty while the upgrade is in progress.", "", "Complete", "RolledBack",
               "Rejected", "Superseded");
}
struct Release {
  Text package_version, from, field_manager;
  WallTime start_time{}, end_time{};
  ReleaseResult result{};
  Text message;
  Text settings{};
  friend bool operator==(const Release&, const Release&) = default;
};
consteval auto describe(const Release*) {
  using S = Release;
  return object(
      "Release describes one upgrade of the control plane.",
      field<&S::package_version>("packageVersion",
                                 "packageVersion is the name of the ClusterPackageVersion that was rolled out. For type Machines it is the "
                                 "MachinePackageVersion of kubeadm.",
                                 {.required = true, .min_length = 1, .max_length = 253}),
      field<&S::settings>("settings", "settings identifies the Cluster's own settings that were rolled out with it.", text(63)),
      field<&S::from>("from",
                      "from is the name of the ClusterPackageVersion that the control plane ran before. It is empty for the first version.",
                      text(253)),
      field<&S::field_manager>(
          "fieldManager", "fieldManager is the field manager that changed spec.packageVersion. It is empty when it is unknown.", text(128)),
      field<&S::start_time>("startTime", "startTime is the time at which the upgrade began."),
      field<&S::end_time>("endTime", "endTime is the time at which the upgrade ended. It is empty while the upgrade is in progress."),
      field<&S::result>("result",
                        "result says how the upgrade ended: completed, rolled back, or superseded by another version. It is empty while "
                        "the upgrade is in progress."),
      field<&S::message>("message", "message is a human-readable explanation of the result.", text(1024)));
}

// While endstate can't observe the business cluster, the clocks of its Machines stand still: deadlines, pauses and the time for which an
// agent has been silent don't advance.
struct BlindGap {
  WallTime start_time{}, end_time{};
  friend bool operator==(const BlindGap&, const BlindGap&) = default;
};
consteval auto describe(const BlindGap*) {
  return object(
      "BlindGap describes a period in which endstate could not observe the cluster.",
      field<&BlindGap::start_time>("startTime", "startTime is the time at which the cluster was last observed.", {.required = true}),
      field<&BlindGap::end_time>(
          "endTime", "endTime is the time at which the cluster was observed again. It is empty while the cluster can't be observed."));
}

// While the control plane is changed with a grant of the guard, this entry is the lock, as Machine.status.operation is for a Machine.
struct ClusterOperation {
  Text id, type, component;
  WallTime start_time{}, deadline{};
  friend bool operator==(const ClusterOperation&, const ClusterOperation&) = default;
};
consteval auto describe(const ClusterOperation*) {
  using S = ClusterOperation;
  return object(
      "ClusterOperation describes a change to the control plane that the guard has permitted and that is in progress.",
      field<&S::id>("id", "id is the ID of the guard's grant for the operation.", {.required = true, .min_length = 1, .max_length = 64}),
      field<&S::type>("type", "type is the name of the operation as ChangeBudgets use it, e.g. ControlPlaneUpdate.",
                      {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::component>(
          "component", "component is the name of the component that is changed. It is empty when all components are concerned.", text(63)),
      field<&S::start_time>("startTime", "startTime is the time at which the operation was granted."),
      field<&S::deadline>("deadline", "deadline is the time after which the operation no longer counts as in progress."));
}

struct BreakGlassStatus {
  Text text, by, reason, state;
  WallTime start_time{}, end_time{};
  friend bool operator==(const BreakGlassStatus&, const BreakGlassStatus&) = default;
};
consteval auto describe(const BreakGlassStatus*) {
  using S = BreakGlassStatus;
  return object(
      "BreakGlassStatus describes the last use of the annotation endstate.dev/break-glass, which suspends most limits of ChangeBudgets for "
      "the Cluster. The same text is never accepted twice.",
      field<&S::text>("text", "text is the value of the annotation.", {.required = true, .min_length = 1, .max_length = 512}),
      field<&S::by>("by", "by is the name of the user who set the annotation. The admission policy checks that it is true.", text(253)),
      field<&S::reason>("reason", "reason is the human-readable reason that the annotation gives.", text(512)),
      field<&S::state>("state",
                       "state is Active while the limits are suspended, Ended afterwards, or Refused if the annotation was not accepted.",
                       text(63)),
      field<&S::start_time>("startTime", "startTime is the time at which endstate first read the annotation."),
      field<&S::end_time>("endTime",
                          "endTime is the time at which the suspension ends or ended. It is the time that the annotation gives, but at "
                          "most 4 hours after startTime."));
}

// The scopes in which Machines can break for a common cause, the widest first.
enum class SuspectScope : std::uint8_t { cluster, zone, rack, revision, kernel, agent };
consteval auto describe(const SuspectScope*) {
  return names("SuspectScope says what the Machines of a suspected group have in common.", "Cluster", "Zone", "Rack", "Revision", "Kernel",
               "Agent");
}
struct Suspect {
  SuspectScope scope{};
  Text value;
  std::int64_t ill = 0, machines = 0, others_ill = 0, others = 0;
  WallTime start_time{}, ease_time{};
  friend bool operator==(const Suspect&, const Suspect&) = default;
};
consteval auto describe(const Suspect*) {
  using S = Suspect;
  return object(
      "Suspect describes a group of Machines that probably broke for a common cause. None of them is repaired while it is suspected.",
      field<&S::scope>("scope", "scope says what the Machines have in common.", {.required = true}),
      field<&S::value>("value", "value is what they have in common, for example the name of the rack. It is empty for the whole cluster.",
                       text(256)),
      field<&S::ill>("ill", "ill is the number of Machines in the group that have symptoms.", counter),
      field<&S::machines>("machines", "machines is the number of Machines in the group.", counter),
      field<&S::others_ill>("othersIll", "othersIll is the number of Machines outside of the group that have symptoms.", counter),
      field<&S::others>("others", "others is the number of Machines outside of the group.", counter),
      field<&S::start_time>("startTime", "startTime is the time from which the group has been suspected."),
      field<&S::ease_time>("easeTime",
                           "easeTime is the time from which far fewer of them have had symptoms. The suspicion ends 5 minutes later. It is "
                           "not set while that is not so."));
}

struct ClusterStatus {
  std::optional<std::int64_t> observed_generation;
  ClusterPhase phase{};
  ControlPlaneStatus control_plane;
  std::optional<ClusterMachines> machines;
  std::vector<BlindGap> blind;
  std::vector<ClusterOperation> operations;
  std::optional<BreakGlassStatus> break_glass;
  std::optional<BlockedBy> blocked_by;
  std::vector<AddonStatus> addons;
  std::vector<Suspect> suspects;
  std::vector<Release> history;
  std::vector<Condition> conditions;
  std::optional<ChannelTurn> channel{};
  Boxed<Resolved> resolved{};
  std::optional<ClassRollout> class_rollout{};
  friend bool operator==(const ClusterStatus&, const ClusterStatus&) = default;
};
consteval auto describe(const ClusterStatus*) {
  using S = ClusterStatus;
  return object(
      "ClusterStatus describes the observed state of a Cluster.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::phase>("phase", "phase is a summary of the Cluster's state for people. Programs should read the conditions instead.",
                       {.required = true}),
      field<&S::control_plane>("controlPlane", "controlPlane describes the observed state of the control plane."),
      field<&S::machines>("machines", "machines counts the Machines that belong to the cluster."),
      field<&S::blind>("blind",
                       "blind lists up to 16 recent periods of at least 30 seconds in which endstate could not observe the cluster. The "
                       "timeouts of its Machines don't run during these periods.",
                       {.max_items = 16, .atomic = true}),
      field<&S::operations>("operations", "operations lists the changes to the control plane that are in progress.", list(8, "id")),
      field<&S::break_glass>("breakGlass", "breakGlass describes the last use of the annotation endstate.dev/break-glass."),
      field<&S::blocked_by>("blockedBy",
                            "blockedBy describes what currently prevents the Cluster from making progress. It is empty when nothing does."),
      field<&S::addons>("addons", "addons lists the add-ons in the cluster.", list(66, "name")),
      field<&S::suspects>("suspects",
                          "suspects lists the groups of Machines that probably broke for a common cause, the widest first. It is empty if "
                          "there is none.",
                          {.max_items = 100, .atomic = true}),
      field<&S::channel>("channel", "channel describes what the Cluster's ReleaseChannel has given it last, and how that has ended."),
      field<&S::resolved>("resolved", "resolved describes what kubernetesVersion, class and workers stand for.", whole()),
      field<&S::class_rollout>("class", "class describes the rollout of the class that is in force.", whole()),
      field<&S::history>("history", "history lists the last 20 upgrades and updates of the control plane, the newest last.",
                         {.max_items = 20, .atomic = true}),
      field<&S::conditions>(
          "conditions",
          "conditions lists the conditions of the Cluster: Ready, Reconciling, Stalled, Connected, RightsComplete, MachinesReady, Paused, "
          "Deleting, BackupProven and CommonFault. A Hosted control plane also has ControlPlaneReady, CertificatesReady, EtcdBackedUp, "
          "Undersized, AddonsReady and AddonsAvailable. It shares EtcdSpaceLow, SafeguardsOff and Encrypted with one on machines. A "
          "Cluster with a channelRef also has Subscribed.",
          condition_list));
}

struct Cluster {
  ObjectMeta metadata;
  ClusterSpec spec;  // once it is decoded: the effective spec (effective_spec.hpp)
  ClusterStatus status;
  std::shared_ptr<const ClusterSpec> written{};  // the spec as it is stored; null: it is the effective one
  friend bool operator==(const Cluster& a, const Cluster& b) {
    return a.metadata == b.metadata && a.spec == b.spec && a.status == b.status;
  }
};
void complete(Cluster& cluster);
inline const ClusterSpec& written_spec(const Cluster& c) { return c.written ? *c.written : c.spec; }
consteval auto describe(const Cluster*) {
  using T = Cluster;
  return object("Cluster represents a workload cluster: its control plane, and the Machines that refer to it.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>("spec", "spec describes the desired state of the Cluster.", {.required = true}),
                field<&T::status>("status", "status describes the observed state of the Cluster. It is written by endstate."))
      .check("size(self.metadata.name) <= 63 && !self.metadata.name.contains('.')",
             "a Cluster's name is a label's value: at most 63 characters, no dots")
      .check("self.spec.controlPlane.type != 'Hosted' || size(self.metadata.name) <= 40",
             "a Hosted Cluster's name begins the names of its children: at most 40 characters")
      .check("!has(self.spec.workers) || self.spec.workers.all(w, has(w.machineSetName) || size(self.metadata.name) + size(w.name) < 50)",
             "the names of the Cluster and of a pool name a MachineSet, and may have 49 characters together: shorten one, or give "
             "machineSetName")
      .check(
          "!has(oldSelf.spec.workers) || !has(oldSelf.status) || !has(oldSelf.status.resolved) || "
          "!has(oldSelf.status.resolved.occupiedPools) || oldSelf.spec.workers.all(o, !(o.name in oldSelf.status.resolved.occupiedPools) "
          "|| "
          "(has(self.spec.workers) && self.spec.workers.exists(w, w.name == o.name && has(w.machineSetName) == has(o.machineSetName) && "
          "(!has(w.machineSetName) || w.machineSetName == o.machineSetName))))",
          "a pool that has machines can't be removed or renamed, since their hosts would be wiped: give it `replicas: 0` first, and wait "
          "until they are gone")
      .check(
          "has(oldSelf.spec.clusterNetwork) || !has(self.spec.clusterNetwork) || !has(oldSelf.status) || !has(oldSelf.status.resolved) || "
          "!has(oldSelf.status.resolved.chosen) || [self.spec.clusterNetwork].all(n, [oldSelf.status.resolved.chosen].all(c, "
          "!has(n.serviceDomain) && (!has(n.pods) || (has(c.pods) && n.pods.cidrBlocks == [c.pods])) && "
          "(!has(n.services) || (has(c.services) && n.services.cidrBlocks == [c.services]))))",
          "clusterNetwork can't change: write the ranges of status.resolved.chosen, or create another Cluster")
      .check(
          "[self.spec.controlPlane.?etcd.?replicas.orValue(0)].all(n, n == oldSelf.spec.controlPlane.?etcd.?replicas.orValue(0) || "
          "n >= oldSelf.?status.?controlPlane.?etcd.?replicas.orValue(6))",
          "etcd can only grow, and only after its creation: keep etcd.replicas, or write at least the number in "
          "status.controlPlane.etcd.replicas");
}
constexpr Resource resource(const Cluster*) { return api("clusters", "Cluster", true); }
inline constexpr Column cluster_columns[] = {
    {"Phase", "string", ".status.phase", "Summary of the Cluster's state."},
    {"Ready", "string", ".status.conditions[?(@.type==\"Ready\")].status", "Whether the Cluster is ready."},
    {"Version", "string", ".status.controlPlane.version", "Kubernetes version of the API server."},
    {"Machines", "integer", ".status.machines.replicas", "Number of Machines in the cluster."},
    {"Machines ready", "integer", ".status.machines.readyReplicas", "Number of Machines that are ready."},
    {"Age", "date", ".metadata.creationTimestamp", "Time since the Cluster was created."},
    {"Type", "string", ".spec.controlPlane.type", "Who runs the control plane: Hosted, External or Machines.", 1},
    {"Class", "string", ".status.resolved.class", "ClusterClass that is in force.", 1},
    {"Package version", "string", ".status.controlPlane.packageVersion", "ClusterPackageVersion that the control plane runs.", 1},
    {"Channel", "string", ".spec.channelRef.name", "ReleaseChannel that the Cluster subscribes to.", 1},
    {"Release", "string", ".status.channel.release.id", "Release that the channel has given it last.", 1},
    {"Rejected", "string", ".status.controlPlane.rejectedPackageVersion", "ClusterPackageVersion whose rollout failed.", 1},
    {"Reason", "string", ".status.conditions[?(@.type==\"Ready\")].reason", "Reason of the condition Ready.", 1},
};
constexpr Crd crd(const Cluster*) { return {.singular = "cluster", .short_name = "ecl", .category = category, .columns = cluster_columns}; }

}  // namespace endstate::v1alpha1
