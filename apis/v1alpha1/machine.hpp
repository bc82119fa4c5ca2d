// A Machine is one worker of a cluster. A Host is the hardware that a Machine runs on. A HostAssignment says what a host may do now.
//
// The desired state and the permission are separate. A MachineSet or a user writes the desired state into Machine.spec. The machine loop
// writes HostAssignment.spec, after the guard's grant and the drain, and only this permits a change. The agent reads its HostAssignment
// only.
#pragma once
#include "apis/v1alpha1/cluster_info.hpp"
#include "apis/v1alpha1/host_health.hpp"
#include "apis/v1alpha1/packages.hpp"

namespace endstate::v1alpha1 {

// ---- Machine ----

enum class OnDrainTimeout : std::uint8_t { continue_, hold, force };
consteval auto describe(const OnDrainTimeout*) {
  return names("OnDrainTimeout says what happens when pods are left on a Node at the time limit of its drain.", "Continue", "Hold",
               "Force");
}
inline bool holds_drains(const std::optional<OnDrainTimeout>& given) {
  return given != OnDrainTimeout::continue_ && given != OnDrainTimeout::force;
}

struct Deletion {
  std::optional<std::chrono::seconds> node_drain_timeout, node_deletion_timeout, node_volume_detach_timeout;
  friend bool operator==(const Deletion&, const Deletion&) = default;
};
consteval auto describe(const Deletion*) {
  return object("Deletion sets the time limits for draining a Machine's Node and for deleting the Machine.",
                field<&Deletion::node_drain_timeout>(
                    "nodeDrainTimeoutSeconds",
                    "nodeDrainTimeoutSeconds limits how many seconds the drain before an update or a deletion may take. After that, "
                    "the operation goes on waiting and an alert fires, unless onDrainTimeout of the Machine or of its set's rollout says "
                    "otherwise. Defaults to 600.",
                    duration(1, 604'800)),
                field<&Deletion::node_deletion_timeout>(
                    "nodeDeletionTimeoutSeconds",
                    "nodeDeletionTimeoutSeconds limits how many seconds a deletion waits, after the drain, until the host has removed what "
                    "was installed and the Node is deleted. After that the Machine is deleted anyway, and a Host that has not confirmed "
                    "the removal is marked Failed. Defaults to 300.",
                    duration(1, 86'400)),
                field<&Deletion::node_volume_detach_timeout>(
                    "nodeVolumeDetachTimeoutSeconds",
                    "nodeVolumeDetachTimeoutSeconds limits how many seconds a deletion waits, after the drain, until all volumes are "
                    "detached from the Node. After that the deletion continues. Defaults to 300.",
                    duration(1, 86'400)));
}
inline std::chrono::seconds volume_detach_timeout(const Deletion& d) {
  return d.node_volume_detach_timeout.value_or(std::chrono::seconds(300));
}
inline std::chrono::seconds drain_timeout(const Deletion& d) { return d.node_drain_timeout.value_or(std::chrono::seconds(600)); }
inline std::chrono::seconds node_deletion_timeout(const Deletion& d) { return d.node_deletion_timeout.value_or(std::chrono::seconds(300)); }

// Descriptions and rules of the fields that MachineSpec and MachineTemplateSpec (machine_set.hpp) have in common.
namespace machine_fields {
inline constexpr std::string_view packages_doc =
    "packages lists the packages that are installed on the host, in the order of installation.";
inline constexpr std::string_view gates_doc =
    "readinessGates lists conditions that must be True before the Node is opened for pods. They are required in addition to a Ready Node, "
    "Ready packages and the readiness gates of the package versions.";
inline constexpr std::string_view taints_doc =
    "taints lists the taints that endstate sets on the Machine's Node and keeps there. Taints that others set on the Node are not changed.";
inline constexpr std::string_view labels_doc =
    "labels holds the labels that endstate sets on the Machine's Node and keeps there. Other labels of the Node are not changed.";
inline constexpr std::string_view deletion_doc = "deletion sets the time limits for draining the Node and for deleting the Machine.";
inline constexpr std::string_view host_selector_doc =
    "hostSelector selects the Hosts that a Machine may claim by their labels. The keys endstate.dev/idc and endstate.dev/rack stand for a "
    "Host's spec.hardware.idc and rack. It applies only to new claims: a Machine keeps the Host that it has. When it is left out, any free "
    "Host of the namespace may be claimed.";
inline constexpr Rules packages{.max_items = 32, .list_key = "name"};
inline constexpr Rules gates{.max_items = 32, .list_key = "conditionType"};
inline constexpr Rules taints{.max_items = 16,
                              .atomic = true,
                              .cel = {{{"self.all(t, self.exists_one(o, o.key == t.key && o.effect == t.effect))",
                                        "two taints have the same key and effect: keep one of them, as Kubernetes does"}}}};
inline constexpr Rules labels{
    .max_length = 63,
    .max_properties = 32,
    .pattern = label_value,
    .cel = {
        {{"self.all(k, !k.startsWith('endstate.dev/'))", "labels endstate.dev/... are endstate's own; choose another key"}, label_keys}}};
}  // namespace machine_fields

struct MachineSpec {
  Text cluster_name, host_name, provider_id;
  SharedList<PackageSlot> packages;
  SharedList<ReadinessGate> readiness_gates;
  SharedList<NodeTaint> taints;
  Labels labels;
  Deletion deletion;
  std::optional<bool> paused;
  Boxed<LabelSelector> host_selector{};
  std::optional<OnDrainTimeout> on_drain_timeout{};
  friend bool operator==(const MachineSpec&, const MachineSpec&) = default;
};
consteval auto describe(const MachineSpec*) {
  using S = MachineSpec;
  return object("MachineSpec is the desired state of a Machine.",
                field<&S::cluster_name>(
                    "clusterName", "clusterName names the Cluster that the Machine joins, in the same namespace. It can't be changed.",
                    {.required = true,
                     .min_length = 1,
                     .max_length = 63,
                     .pattern = dns_label,
                     .cel = {{{"self == oldSelf", "clusterName can't change: delete the Machine and create another"}}}}),
                field<&S::host_name>("hostName",
                                     "hostName names the Host that the Machine must run on, in the same namespace. If it is not set, the "
                                     "Machine claims a free Host that hostSelector selects. It can't be changed once it is set.",
                                     {.max_length = 63, .pattern = dns_label}),
                field<&S::host_selector>("hostSelector", machine_fields::host_selector_doc),
                field<&S::provider_id>("providerID",
                                       "providerID is the spec.providerID that the Machine's Node must have. If it is not set, any value "
                                       "is accepted. It can't be changed once it is set.",
                                       text(512)),
                field<&S::packages>("packages", machine_fields::packages_doc, machine_fields::packages),
                field<&S::readiness_gates>("readinessGates", machine_fields::gates_doc, machine_fields::gates),
                field<&S::taints>("taints", machine_fields::taints_doc, machine_fields::taints),
                field<&S::labels>("labels", machine_fields::labels_doc, machine_fields::labels),
                field<&S::deletion>("deletion", machine_fields::deletion_doc),
                field<&S::on_drain_timeout>("onDrainTimeout",
                                            "onDrainTimeout is what rollout.onDrainTimeout of a MachineSet is, for this Machine alone. "
                                            "Defaults to the value of its set, and without a set to Hold."),
                field<&S::paused>("paused",
                                  "paused tells endstate to stop all work on the Machine, including its deletion. The annotation "
                                  "endstate.dev/paused has the same effect. Defaults to false."))
      .check("!has(oldSelf.hostName) || (has(self.hostName) && self.hostName == oldSelf.hostName)",
             "hostName can't change once it is set: delete the Machine and create another")
      .check("!has(oldSelf.providerID) || (has(self.providerID) && self.providerID == oldSelf.providerID)",
             "providerID can't change once it is set: delete the Machine and create another");
}

enum class MachinePhase : std::uint8_t { pending, provisioning, joining, running, updating, draining, deleting, failed };
consteval auto describe(const MachinePhase*) {
  return names("MachinePhase is the phase of a Machine in its lifecycle.", "Pending", "Provisioning", "Joining", "Running", "Updating",
               "Draining", "Deleting", "Failed");
}

// Delete has the highest precedence, then Rollback, then Reinstall and Repair, then Update. Only Delete preempts Create.
enum class OperationType : std::uint8_t { create, update, repair, reinstall, rollback, delete_ };
consteval auto describe(const OperationType*) {
  return names("OperationType is the kind of an operation on a Machine.", "Create", "Update", "Repair", "Reinstall", "Rollback", "Delete");
}

// The steps of a repair's workflow (repair.hpp). Those that a host is disturbed by are operations on its Machine.
enum class RepairStepType : std::uint8_t {
  isolate,
  evict,
  restart_service,
  recover_package,
  reboot,
  reinstall,
  replace,
  hardware_repair,
  reopen,
  escalate
};
consteval auto describe(const RepairStepType*) {
  return names("RepairStepType is the kind of a repair step.", "Isolate", "Evict", "RestartService", "RecoverPackage", "Reboot",
               "Reinstall", "Replace", "HardwareRepair", "Reopen", "Escalate");
}

// An Operation is the lock of a Machine: while it is set, no other operation starts. Only the machine loop writes it.
struct Operation {
  Text id;
  OperationType type{};
  Text owner, revision;
  std::int64_t attempt = 0;
  WallTime start_time{}, deadline{}, drain_start_time{}, node_deletion_start_time{};
  std::optional<RepairStepType> step{};
  std::optional<bool> by_bmc{};
  std::optional<std::chrono::seconds> timeout{};
  std::optional<Deletion> limits{};
  std::optional<bool> reboot{};
  Text job{};
  std::optional<std::int64_t> number{};
  friend bool operator==(const Operation&, const Operation&) = default;
};
consteval auto describe(const Operation*) {
  using S = Operation;
  return object(
      "Operation is the operation that is in progress on a Machine. The change budgets have permitted it.",
      field<&S::id>("id", "id is the ID of the grant by which the change budgets have permitted the operation.",
                    {.required = true, .min_length = 1, .max_length = 64}),
      field<&S::type>("type",
                      "type is the kind of the operation. Repair with the owner cluster-info updates how the host reaches its cluster, "
                      "and with the owner maintenance it drains the Node.",
                      {.required = true}),
      field<&S::owner>(
          "owner",
          "owner says what requested the operation: machineset, machine, user, repair, maintenance or cluster-info. A deletion always has "
          "the owner user.",
          text(63)),
      field<&S::revision>("revision",
                          "revision is the revision that the operation brings the Machine to, or the ID of the order that a Repair gave. "
                          "It is empty for a deletion.",
                          text(63)),
      field<&S::attempt>("attempt", "attempt counts the attempts of the same operation for the same revision, starting at 0.", counter),
      field<&S::number>("number", "number makes the id unique. It only rises, also if the status is lost. Without it, attempt is used.",
                        counter),
      field<&S::start_time>("startTime", "startTime is the time when the operation was granted."),
      field<&S::deadline>("deadline",
                          "deadline is the time at which the operation fails if it has not succeeded. Time in which the cluster can't be "
                          "reached does not count."),
      field<&S::drain_start_time>("drainStartTime",
                                  "drainStartTime is the time when the drain of the Node began. It is not set if there is no drain."),
      field<&S::node_deletion_start_time>("nodeDeletionStartTime",
                                          "nodeDeletionStartTime is the time when a deletion, after the drain, began to free the host "
                                          "and to delete the Node. It is not set before that."),
      field<&S::step>("step", "step is the repair step that is carried out. It is set only if the owner is repair."),
      field<&S::by_bmc>("byBMC",
                        "byBMC says whether the step is carried out by the Host's baseboard management controller, because its agent is "
                        "silent or can't do it. Defaults to false."),
      field<&S::job>("job", "job is the name of the Job that installs the host again. It is not set before that Job exists.", text(63)),
      field<&S::timeout>("timeoutSeconds",
                         "timeoutSeconds is the number of seconds that the deadline allows for a repair step, or for an update or a "
                         "rollback without its drain and its reboot. The deadline moves when the Machine, its set or the step gets another "
                         "timeout.",
                         duration(1, 604'800)),
      field<&S::limits>("limits",
                        "limits holds the time limits that an operation with a drain uses. They follow spec.deletion. One that is left out "
                        "there keeps its value until the operation ends."),
      field<&S::reboot>("reboot",
                        "reboot is true if the host is rebooted when it has installed the packages of this update or rollback. Defaults to "
                        "false."));
}

enum class OperationResult : std::uint8_t { succeeded, failed, lost, superseded };
consteval auto describe(const OperationResult*) {
  return names("OperationResult is the result of an operation on a Machine.", "Succeeded", "Failed", "Lost", "Superseded");
}

struct LastOperation {
  Text id;
  OperationType type{};
  Text revision;
  std::int64_t attempt = 0;
  OperationResult result{};
  Text reason, message;
  WallTime start_time{}, end_time{};
  std::optional<std::int64_t> number{};
  friend bool operator==(const LastOperation&, const LastOperation&) = default;
};
consteval auto describe(const LastOperation*) {
  using S = LastOperation;
  return object(
      "LastOperation is the operation on a Machine that ended last, with its result.",
      field<&S::id>("id", "id is the ID of the grant by which the change budgets had permitted the operation.",
                    {.required = true, .min_length = 1, .max_length = 64}),
      field<&S::type>("type", "type is the kind of the operation.", {.required = true}),
      field<&S::revision>("revision",
                          "revision is the revision that the operation should have brought the Machine to. It is empty for a deletion.",
                          text(63)),
      field<&S::attempt>("attempt", "attempt counts the attempts of the same operation for the same revision, starting at 0.", counter),
      field<&S::number>("number", "number makes the id unique. It only rises, also if the status is lost. Without it, attempt is used.",
                        counter),
      field<&S::result>("result",
                        "result is the result of the operation. Lost means that the host failed in the meantime, which does not count "
                        "against the revision. Superseded means that another operation replaced it.",
                        {.required = true}),
      field<&S::reason>("reason", "reason is the cause as one CamelCase word. docs/runbook has a page for each reason.", text(128)),
      field<&S::message>("message", "message is a human-readable explanation of the result.", text(1024)),
      field<&S::start_time>("startTime", "startTime is the time when the operation was granted."),
      field<&S::end_time>("endTime", "endTime is the time when the operation ended."));
}

struct UidRef {
  Text name, uid;
  friend bool operator==(const UidRef&, const UidRef&) = default;
};
consteval auto describe(const UidRef*) {
  return object(
      "UidRef refers to one particular object by its name and UID.",
      field<&UidRef::name>("name", "name is the name of the object.", {.required = true, .min_length = 1, .max_length = 253}),
      field<&UidRef::uid>(
          "uid", "uid is the UID of the object. Another object of the same name has a different UID. It is empty if it is not known yet.",
          text(64)));
}

struct MachineAddress {
  Text type, address;
  friend bool operator==(const MachineAddress&, const MachineAddress&) = default;
};
consteval auto describe(const MachineAddress*) {
  return object(
      "MachineAddress is an address of a Machine.",
      field<&MachineAddress::type>("type", "type is the type of the address: Hostname, InternalIP, ExternalIP, InternalDNS or ExternalDNS.",
                                   {.required = true, .min_length = 1, .max_length = 63}),
      field<&MachineAddress::address>("address", "address is the IP address, host name or DNS name.",
                                      {.required = true, .min_length = 1, .max_length = 256}));
}

// A PackageIdentity identifies a MachinePackageVersion as it was resolved. The digest is hash_of the canonical JSON of its spec.
struct PackageIdentity {
  Text name, uid, digest;
  friend bool operator==(const PackageIdentity&, const PackageIdentity&) = default;
};
consteval auto describe(const PackageIdentity*) {
  return object(
      "PackageIdentity identifies one version of a package.",
      field<&PackageIdentity::name>("name", "name is the name of the MachinePackageVersion.",
                                    {.required = true, .min_length = 1, .max_length = 253}),
      field<&PackageIdentity::uid>("uid", "uid is the UID of the MachinePackageVersion.", text(64)),
      field<&PackageIdentity::digest>(
          "digest", "digest is a hash of the spec of the MachinePackageVersion. It is empty until the version is assigned to the host.",
          text(64)));
}

enum class PackageState : std::uint8_t { pending, prefetched, waiting, applying, probing, ready, failed, drifted, unknown };
consteval auto describe(const PackageState*) {
  return names("PackageState is the state of a package on a host.", "Pending", "Prefetched", "Waiting", "Applying", "Probing", "Ready",
               "Failed", "Drifted", "Unknown");
}

// Returns the number from which the id of an Operation or a LastOperation is made.
inline std::int64_t permit_number(const auto& operation) { return operation.number.value_or(operation.attempt); }

struct MachinePackageStatus {
  Text name;
  std::optional<PackageIdentity> desired, actual;
  PackageState state{};
  Text reason, message;
  std::int64_t attempts = 0;
  friend bool operator==(const MachinePackageStatus&, const MachinePackageStatus&) = default;
};
consteval auto describe(const MachinePackageStatus*) {
  using S = MachinePackageStatus;
  return object(
      "MachinePackageStatus is the state of one package of a Machine.",
      field<&S::name>("name", "name is the name of the package's slot in spec.packages.", slot_name),
      field<&S::desired>(
          "desired", "desired identifies the version that should be installed. It is not set if the MachinePackageVersion does not exist."),
      field<&S::actual>("actual",
                        "actual identifies the version that is installed. It is not set if none is installed or if that is not known."),
      field<&S::state>(
          "state",
          "state is the state of the package: Pending, Prefetched (downloaded), Waiting (for a permit, the host's agent or another "
          "package), Applying, Probing, Ready, Failed, Drifted (changed on the host and being restored) or Unknown (the agent is silent).",
          {.required = true}),
      field<&S::reason>("reason", "reason is the cause of the state as one CamelCase word. It is empty if there is nothing to explain.",
                        text(128)),
      field<&S::message>("message", "message is a human-readable explanation of the state.", text(1024)),
      field<&S::attempts>("attempts", "attempts counts how often the host has tried to install the desired version.", counter));
}

// These types record what endstate has set on the Node, so that it removes nothing else. The record is in the Machine's status and not on
// the Node, because the kubelet can write to the Node.
struct OwnedTaint {
  Text key;
  TaintEffect effect{};
  friend bool operator==(const OwnedTaint&, const OwnedTaint&) = default;
};
consteval auto describe(const OwnedTaint*) {
  return object(
      "OwnedTaint identifies a taint that endstate has set on a Node.",
      field<&OwnedTaint::key>("key", "key is the key of the taint.", {.required = true, .min_length = 1, .max_length = 317}),
      field<&OwnedTaint::effect>("effect", "effect is the effect of the taint on pods that don't tolerate it.", {.required = true}));
}
struct OwnedNodeParts {
  std::vector<Text> labels;
  std::vector<OwnedTaint> taints;
  std::optional<bool> cordon{};
  friend bool operator==(const OwnedNodeParts&, const OwnedNodeParts&) = default;
};
consteval auto describe(const OwnedNodeParts*) {
  using S = OwnedNodeParts;
  return object(
      "OwnedNodeParts lists the labels and taints that endstate has set on a Node. endstate removes no others.",
      field<&S::labels>("labels", "labels lists the keys of the labels that endstate has set on the Node.",
                        {.max_length = 317, .max_items = 64, .set = true}),
      field<&S::taints>("taints", "taints lists the taints that endstate has set on the Node.", {.max_items = 32, .atomic = true}),
      field<&S::cordon>("cordon", "cordon says whether endstate has set spec.unschedulable of the Node, for a drain. Defaults to false."));
}

enum class SignSource : std::uint8_t { node, agent, probe, alert, user };
consteval auto describe(const SignSource*) {
  return names(
      "SignSource says who reported a symptom: a condition of the Node, the host's agent, endstate's own probes, a firing alert, or a "
      "user.",
      "Node", "Agent", "Probe", "Alert", "User");
}
// A MachineSign says that something is wrong with a Machine in service. It has no time of the last report, so a sign that stays costs no
// writes.
struct MachineSign {
  Text type;
  SignSource source{};
  ConditionStatus status{};
  Text reason, message;
  WallTime since{}, status_since{};
  friend bool operator==(const MachineSign&, const MachineSign&) = default;
};
consteval auto describe(const MachineSign*) {
  using S = MachineSign;
  return object(
      "MachineSign describes something that is wrong with a Machine.",
      field<&S::type>("type", "type is the type of the condition or the name of the alert, for example NodeReady or KernelDeadlock.",
                      {.required = true, .min_length = 1, .max_length = 316}),
      field<&S::source>("source", "source says who reported the symptom.", {.required = true}),
      field<&S::status>("status",
                        "status is the status of the condition. For an alert it is True, or Unknown while its source doesn't answer.",
                        {.required = true}),
      field<&S::reason>("reason", "reason is the cause as one CamelCase word. It is empty if the source gives none.", text(1024)),
      field<&S::message>("message", "message is a human-readable explanation from the source.", text(1024)),
      field<&S::since>("since", "since is the time when endstate first saw the symptom."),
      field<&S::status_since>("statusSince", "statusSince is the time when the status last changed. It is not set if it never has."));
}
// Returns whether nobody can say now if the alert still fires. Such a sign is only shown: it makes no Machine ill, and neither begins nor
// ends a repair.
inline bool is_unheard(const MachineSign& sign) { return sign.source == SignSource::alert && sign.status == ConditionStatus::unknown; }

// The limits of a RepairPolicy count repairs by this record, too, because users can delete Repairs.
struct RepairTrace {
  Text name, uid;
  WallTime time{};
  friend bool operator==(const RepairTrace&, const RepairTrace&) = default;
};
consteval auto describe(const RepairTrace*) {
  using S = RepairTrace;
  return object("RepairTrace records that a Machine has carried out an order of a Repair.",
                field<&S::name>("name", "name is the name of the Repair.", {.required = true, .min_length = 1, .max_length = 253}),
                field<&S::uid>("uid", "uid is the UID of the Repair.", text(64)),
                field<&S::time>("time", "time is the time when the Machine began the last order of that Repair."));
}

struct MachineStatus {
  std::optional<std::int64_t> observed_generation;
  MachinePhase phase{};
  Boxed<Operation> operation;
  std::optional<LastOperation> last_operation;
  Boxed<BlockedBy> blocked_by;
  Text revision;
  std::optional<UidRef> host_ref, node_ref;
  Boxed<OwnedNodeParts> owned;
  Text failure_domain, boot_id;
  std::int64_t restarts = 0;
  std::vector<MachineAddress> addresses;
  SharedList<MachinePackageStatus> packages;
  std::vector<MachineSign> signs;
  std::optional<std::int64_t> omitted_signs;
  std::vector<WallTime> recoveries;
  std::vector<Condition> conditions;
  std::optional<std::int64_t> assignment_sequence{};
  SharedList<RepairTrace> repairs{};
  Boxed<LastOperation> last_order{};
  Text host_address{};
  std::optional<std::int64_t> host_generation{};
  friend bool operator==(const MachineStatus&, const MachineStatus&) = default;
};
consteval auto describe(const MachineStatus*) {
  using S = MachineStatus;
  return object(
      "MachineStatus is the observed state of a Machine.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::phase>(
          "phase",
          "phase is a summary for people: Pending (has no Host), Provisioning (packages are being installed), Joining (the Node is not "
          "open for pods yet), Running, Updating, Draining, Deleting or Failed. Programs should read the conditions.",
          {.required = true}),
      field<&S::operation>("operation",
                           "operation is the operation that is in progress on the Machine. While it is set, no other operation starts. It "
                           "is not set if there is none.",
                           whole()),
      field<&S::last_operation>("lastOperation", "lastOperation is the operation that ended last, with its result.", whole()),
      field<&S::blocked_by>("blockedBy",
                            "blockedBy says what the Machine is waiting for, for example a ChangeBudget or a Pod. It is not set if nothing "
                            "blocks the Machine."),
      field<&S::revision>("revision",
                          "revision is the revision that the Machine has reached. It is set when the host's agent has seen that revision, "
                          "no operation is in progress and nothing has failed. Rollouts count Machines by this field.",
                          text(63)),
      field<&S::host_ref>("hostRef", "hostRef refers to the Host that the Machine runs on, in the same namespace.", whole()),
      field<&S::host_address>("hostAddress",
                              "hostAddress is the Host's spec.address as the Machine has last followed it. If the Host has another one, "
                              "it was edited, and that has not reached the host yet.",
                              text(253)),
      field<&S::host_generation>("hostGeneration",
                                 "hostGeneration is the metadata.generation of the Host for which the condition Maintenance was last found "
                                 "to be True. It is set only during a maintenance.",
                                 counter),
      field<&S::node_ref>(
          "nodeRef", "nodeRef refers to the Machine's Node in its cluster. It is set when the Node is opened for pods for the first time.",
          whole()),
      field<&S::owned>("owned",
                       "owned lists the labels and taints that endstate has set on the Node. endstate removes no others. It is not set if "
                       "there are none."),
      field<&S::failure_domain>("failureDomain",
                                "failureDomain is the location of the Host, as <idc>/<rack>. Rollouts spread updates over failure domains, "
                                "and budgets can limit changes in each of them.",
                                text(256)),
      field<&S::boot_id>("bootID", "bootID identifies the boot of the Host that was seen last. It changes with every reboot.", text(64)),
      field<&S::restarts>(
          "restarts",
          "restarts counts the reboots of the Host that endstate did not cause, since the Machine reached its current revision.", counter),
      field<&S::addresses>("addresses",
                           "addresses lists the addresses of the Machine, copied from the status of its Node. At most 32 are kept.",
                           {.max_items = 32, .atomic = true}),
      field<&S::packages>(
          "packages",
          "packages lists the state of each package: the desired version, the installed version and the progress of the installation.",
          whole(list(32, "name"))),
      field<&S::signs>(
          "signs",
          "signs lists what is wrong with the Machine, as RepairPolicies see it. It is empty while nothing is wrong. At most 16 "
          "symptoms are kept, first those that a RepairPolicy names.",
          {.max_items = 16, .atomic = true}),
      field<&S::omitted_signs>("omittedSigns",
                               "omittedSigns is the highest number of further symptoms that had no place in signs since that list was last "
                               "complete. It is not set while the list is complete.",
                               counter),
      field<&S::repairs>("repairs",
                         "repairs lists the last 10 Repairs whose orders the Machine has carried out, the newest last. The limits of "
                         "RepairPolicies count them, also if they were deleted.",
                         {.max_items = 10, .atomic = true}),
      field<&S::last_order>("lastOrder",
                            "lastOrder is the order of a Repair that ended last while the Machine had not been in service. lastOperation "
                            "then keeps the result of the creation."),
      field<&S::recoveries>("recoveries",
                            "recoveries lists the last times when all symptoms had gone. If there are 5 within 30 minutes, the Machine has "
                            "the symptom Flapping. Symptoms that end with an update or its rollback don't count, and neither does the "
                            "replacement of a readiness gate's pod.",
                            {.max_items = 5, .atomic = true}),
      field<&S::conditions>(
          "conditions",
          "conditions lists the conditions of the Machine: Ready, Reconciling, Stalled, HostClaimed, AgentAlive, PackagesReady, NodeReady, "
          "SchedulingOpen and one for each readiness gate. Others, such as Drained, Maintenance, Deleting and Paused, are set only while "
          "they apply.",
          whole(condition_list)),
      field<&S::assignment_sequence>("assignmentSequence",
                                     "assignmentSequence is the highest spec.sequence that the Machine's HostAssignment has had. An "
                                     "assignment with a lower one was restored from a backup, and is written again.",
                                     counter));
}

struct Machine {
  ObjectMeta metadata;
  MachineSpec spec;
  MachineStatus status;
  friend bool operator==(const Machine&, const Machine&) = default;
};
consteval auto describe(const Machine*) {
  using T = Machine;
  return object("Machine is a worker of a cluster. It claims a Host, has packages installed on it, and joins it to the cluster as a Node.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>(
                    "spec", "spec is the desired state of the Machine. If the Machine belongs to a MachineSet, the MachineSet writes it.",
                    {.required = true}),
                field<&T::status>("status", "status is the observed state of the Machine. It is written by endstate."))
      .check("size(self.metadata.name) <= 63", "a Machine's name is a label's value and must be at most 63 characters")
      .check(
          "!has(self.spec.hostName) || has(oldSelf.spec.hostName) || !has(self.status) || !has(self.status.hostRef) || "
          "self.status.hostRef.name == self.spec.hostName",
          "the Machine runs on another Host than spec.hostName names, and doesn't move: delete the Machine and create another");
}
constexpr Resource resource(const Machine*) { return api("machines", "Machine", true); }
inline constexpr Column machine_columns[] = {
    {"Cluster", "string", ".spec.clusterName", "The Cluster that the Machine joins."},
    {"Host", "string", ".status.hostRef.name", "The Host that the Machine runs on."},
    {"Phase", "string", ".status.phase", "The phase of the Machine in its lifecycle."},
    {"Ready", "string", ".status.conditions[?(@.type==\"Ready\")].status", "Whether the Machine is ready for pods."},
    {"Revision", "string", ".metadata.labels.endstate\\.dev/revision", "The revision that the Machine should have."},
    {"Operation", "string", ".status.operation.type", "The operation that is in progress on the Machine."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the Machine was created."},
    {"Waiting", "string", ".status.blockedBy.reason", "Why the Machine waits, for example for a permit of a budget."},
    {"Reason", "string", ".status.conditions[?(@.type==\"Ready\")].reason", "The reason of the Ready condition.", 1},
    {"Blocked by", "string", ".status.blockedBy.message", "What the Machine is waiting for.", 1},
    {"Domain", "string", ".status.failureDomain", "The failure domain of the Host.", 1},
    {"Node", "string", ".status.nodeRef.name", "The name of the Machine's Node.", 1},
    {"Address", "string", ".status.addresses[?(@.type==\"InternalIP\")].address", "The internal IP address of the Machine.", 1},
    {"Signs", "string", ".status.signs[*].type", "What is wrong with the Machine.", 1},
};
constexpr Crd crd(const Machine*) { return {.singular = "machine", .short_name = "ema", .category = category, .columns = machine_columns}; }

// ---- Host ----

struct Hardware {
  Text idc, room, rack, serial_number, vendor, model;
  friend bool operator==(const Hardware&, const Hardware&) = default;
};
consteval auto describe(const Hardware*) {
  return object(
      "Hardware describes the hardware of a Host and its location.",
      field<&Hardware::idc>("idc", "idc is the name of the data center. Together with rack it is the failure domain of the Host.",
                            text(63)),
      field<&Hardware::room>("room", "room is the name of the room in the data center. It is for information only.", text(63)),
      field<&Hardware::rack>("rack", "rack is the name of the rack. Together with idc it is the failure domain of the Host.", text(63)),
      field<&Hardware::serial_number>("serialNumber",
                                      "serialNumber is the manufacturer's serial number. If it is set, the Host's baseboard management "
                                      "controller is used only if it reports the same number.",
                                      text(128)),
      field<&Hardware::vendor>("vendor", "vendor is the name of the manufacturer. It is for information only.", text(63)),
      field<&Hardware::model>("model", "model is the manufacturer's name of the model. It is for information only.", text(128)));
}

struct ConsumerRef {
  Text kind, name_space, name, uid;
  friend bool operator==(const ConsumerRef&, const ConsumerRef&) = default;
};
consteval auto describe(const ConsumerRef*) {
  return object(
      "ConsumerRef refers to the Machine that uses a Host.",
      field<&ConsumerRef::kind>("kind", "kind is the kind of the object that uses the Host. It is always Machine.",
                                {.required = true, .min_length = 1, .max_length = 63}),
      field<&ConsumerRef::name_space>(
          "namespace", "namespace is the namespace of the Machine. Only a Machine in the namespace of the Host can use it.", text(63)),
      field<&ConsumerRef::name>("name", "name is the name of the Machine.", required_name),
      field<&ConsumerRef::uid>(
          "uid", "uid is the UID of the Machine. The Host belongs to the Machine with this UID, not to another one of the same name.",
          {.required = true, .min_length = 1, .max_length = 64}));
}

struct Maintenance {
  Text reason, owner;
  std::optional<bool> drain{};
  Text started_by{};
  WallTime request_time{};
  friend bool operator==(const Maintenance&, const Maintenance&) = default;
};
consteval auto describe(const Maintenance*) {
  return object(
      "Maintenance says that people are working on a Host. It is not claimed, updated, rebooted or repaired meanwhile.",
      field<&Maintenance::drain>("drain",
                                 "drain says whether the Host's Node is drained, within the change budgets, and kept closed. That "
                                 "drain never overrides a PodDisruptionBudget. Defaults to true."),
      field<&Maintenance::reason>("reason",
                                  "reason is a human-readable explanation of why the Host is in maintenance. It tells the maintenances "
                                  "of a Host apart.",
                                  {.required = true, .min_length = 1, .max_length = 256}),
      field<&Maintenance::owner>("owner", "owner names the person or team that does the maintenance. It is for information only.",
                                 text(128)),
      field<&Maintenance::started_by>("startedBy",
                                      "startedBy is the user who has run `kubectl endstate maintenance start`. Other users must name the "
                                      "reason to end the maintenance.",
                                      text(256)),
      field<&Maintenance::request_time>("requestTime",
                                        "requestTime is the time when that command has last asked for the maintenance. Each request "
                                        "makes endstate check again that the Node is drained."));
}

struct Bmc {
  Text address, system_id;
  std::optional<NameRef> secret_ref, ca_ref;
  std::optional<bool> skip_tls_verify;
  std::optional<std::chrono::seconds> timeout{};
  friend bool operator==(const Bmc&, const Bmc&) = default;
};
consteval auto describe(const Bmc*) {
  return object(
      "Bmc describes the baseboard management controller (BMC) of a Host, which must support Redfish.",
      field<&Bmc::address>("address",
                           "address is the base URL of the BMC, without /redfish/v1. The operator's flag --bmc-ranges must allow it. It "
                           "must begin with https://, unless the BMC is on the same host as endstate.",
                           {.required = true, .min_length = 1, .max_length = 512, .pattern = "^https?://[^ /@]+$"}),
      field<&Bmc::system_id>("systemID",
                             "systemID is the ID of the Host in the BMC's collection of systems. If it is not set, the system with the "
                             "Host's serial number or UUID is used. It is required if the BMC has more than 16 systems.",
                             {.max_length = 128, .pattern = "^[-A-Za-z0-9_.]*$"}),
      field<&Bmc::secret_ref>("secretRef",
                              "secretRef refers to a Secret in the same namespace that has the keys `username` and `password`. If it is "
                              "not set, requests are sent without credentials."),
      field<&Bmc::ca_ref>("caRef",
                          "caRef refers to a ConfigMap in the same namespace that has CA certificates under the key `ca.crt`. If it is not "
                          "set, the CA certificates of endstate's own system are used."),
      field<&Bmc::skip_tls_verify>("insecureSkipTLSVerify",
                                   "insecureSkipTLSVerify says that the BMC's certificate is not checked. Anyone on the network between "
                                   "endstate and the BMC can then read the password. Defaults to false."),
      field<&Bmc::timeout>("timeoutSeconds", "timeoutSeconds limits how many seconds endstate waits for an answer. Defaults to 60.",
                           duration(1, 300)));
}
inline std::chrono::seconds timeout(const Bmc& bmc) { return bmc.timeout.value_or(std::chrono::seconds(60)); }

struct HostSpec {
  Text address;
  Hardware hardware;
  Text driver;
  std::optional<ConsumerRef> consumer_ref;
  Boxed<Maintenance> maintenance;
  Boxed<Bmc> bmc;
  Boxed<NameRef> installer_ref{};
  Text node_name{};
  std::vector<Maintenance> maintenances{};
  Text network{};
  friend bool operator==(const HostSpec&, const HostSpec&) = default;
};
consteval auto describe(const HostSpec*) {
  using S = HostSpec;
  return object(
             "HostSpec describes a Host and refers to the Machine that uses it.",
             field<&S::address>("address",
                                "address is the IP address or DNS name of the Host. An IP address is also allowed in the serving "
                                "certificate of the Host's kubelet. A new address is an update of the Machine that uses the Host.",
                                {.required = true,
                                 .min_length = 1,
                                 .max_length = 253,
                                 .pattern = "^([0-9A-Fa-f:.]+|[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)$"}),
             field<&S::network>("network",
                                "network names the network in which address is unique, if separate networks use the same addresses. Hosts "
                                "with the same address and network are one server, in whichever namespaces they are, and only one of them "
                                "can be enrolled. All Hosts without it are in one network.",
                                {.max_length = 63, .pattern = dns_label}),
             field<&S::node_name>(
                 "nodeName",
                 "nodeName is the name of the Host's Node, for example a name with dots that an adopted Node has. It can't be "
                 "changed while a Machine uses the Host. Defaults to the name of the Host.",
                 object_name),
             field<&S::hardware>("hardware", "hardware describes the hardware of the Host and its location."),
             field<&S::driver>("driver", "driver names the driver of the Host. No controller uses it; bmc says how its power is switched.",
                               {.max_length = 63, .pattern = dns_label}),
             field<&S::consumer_ref>(
                 "consumerRef",
                 "consumerRef refers to the Machine that uses the Host. It is not set if the Host is free. It is written by endstate."),
             field<&S::maintenance>(
                 "maintenance",
                 "maintenance marks the Host as in maintenance, so that no Machine claims it. A Machine that already "
                 "uses the Host is not updated, rebooted or repaired. Its reason can't be changed, so that nobody replaces "
                 "the maintenance of somebody else.",
                 {.cel = {{{"self.reason == oldSelf.reason",
                            "the Host is in a maintenance with another reason: end that first, or add yours with "
                            "`kubectl endstate maintenance start`"}}}}),
             field<&S::maintenances>("maintenances",
                                     "maintenances lists further maintenances, which were begun while the Host was in one. It is written "
                                     "by `kubectl endstate maintenance` and by endstate. The Host is in maintenance until this list is "
                                     "empty and maintenance is not set.",
                                     list(32, "reason")),
             field<&S::bmc>("bmc",
                            "bmc describes how the power of the Host is switched. If it is not set, repairs that need this ask a person "
                            "to do it."),
             field<&S::installer_ref>(
                 "installerRef",
                 "installerRef names a suspended CronJob in the Host's namespace. The repair step Reinstall and `kubectl endstate "
                 "hosts install` run one Job of its template. If it is not set, Reinstall lets the BMC start the Host from the network."))
      .check(
          "!has(oldSelf.consumerRef) || (has(self.nodeName) ? has(oldSelf.nodeName) && self.nodeName == oldSelf.nodeName : "
          "!has(oldSelf.nodeName))",
          "nodeName can't change while a Machine uses the Host");
}

enum class HostPhase : std::uint8_t { registered, ready, maintenance, failed };
consteval auto describe(const HostPhase*) {
  return names("HostPhase is the phase of a Host, whether a Machine uses it or not.", "Registered", "Ready", "Maintenance", "Failed");
}

enum class PowerState : std::uint8_t { unknown, on, off, changing };
consteval auto describe(const PowerState*) {
  return names("PowerState is the power state of a Host as its BMC reports it.", "Unknown", "On", "Off", "Changing");
}
enum class BmcResult : std::uint8_t { none, done, failed };
consteval auto describe(const BmcResult*) {
  return names("BmcResult is the result of an operation that a BMC carried out. It is empty while the operation is in progress.", "",
               "Done", "Failed");
}
struct BmcCheck {
  Text reason, message, digest;
  WallTime time{};
  friend bool operator==(const BmcCheck&, const BmcCheck&) = default;
};
consteval auto describe(const BmcCheck*) {
  using S = BmcCheck;
  return object(
      "BmcCheck is the result of reading the BMC of a Host without changing anything.",
      field<&S::reason>("reason",
                        "reason is Ready if the BMC accepts the login, belongs to the Host and offers to switch its power. "
                        "Otherwise it is a CamelCase word that says what is wrong. docs/runbook has a page for each.",
                        text(128)),
      field<&S::message>("message", "message is a human-readable explanation of the reason.", text(1024)),
      field<&S::digest>("digest", "digest identifies the settings that were checked. If they change, the BMC is checked again.", text(64)),
      field<&S::time>("time", "time is the time when the check first had this result."));
}
struct BmcStatus {
  PowerState power{};
  Text operation_id;
  BmcResult result{};
  Text reason, message;
  std::optional<std::int64_t> requests{};
  WallTime off_refused_time{}, off_time{}, off_again_time{};
  std::optional<std::int64_t> boot_requests{};
  std::optional<bool> network_boot{};
  WallTime on_due_time{};
  std::optional<BmcCheck> check{};
  Text health{};
  friend bool operator==(const BmcStatus&, const BmcStatus&) = default;
};
consteval auto describe(const BmcStatus*) {
  using S = BmcStatus;
  return object(
      "BmcStatus is what endstate knows from the BMC of a Host. The BMC is asked when its settings have changed, twice a day, "
      "and while the Host's Machine is unhealthy.",
      field<&S::power>("power", "power is the power state that the BMC reported last: Unknown, On, Off or Changing.", {.required = true}),
      field<&S::operation_id>("operationID",
                              "operationID is the ID of the Machine's operation that the BMC carries out or carried out "
                              "last.",
                              text(64)),
      field<&S::result>("result", "result is the result of that operation. It is not set while the operation is in progress."),
      field<&S::reason>("reason",
                        "reason is a CamelCase word that says why the BMC can't be used, or why the operation failed. docs/runbook has a "
                        "page for each.",
                        text(128)),
      field<&S::message>("message", "message is a human-readable explanation of the reason.", text(1024)),
      field<&S::requests>("requests",
                          "requests counts the requests to switch the power in that operation. Each is counted before it is sent. If it "
                          "is not set, there was none.",
                          counter),
      field<&S::off_refused_time>("offRefusedTime",
                                  "offRefusedTime is the time when the BMC refused to switch the Host off in that operation, while it "
                                  "reported that the power was off already."),
      field<&S::off_time>("offTime", "offTime is the time when the power was first read as Off in that operation."),
      field<&S::off_again_time>("offAgainTime",
                                "offAgainTime is the time when the power was read as Off again, at least 10 seconds later. Only then the "
                                "Host counts as switched off."),
      field<&S::boot_requests>("bootRequests",
                               "bootRequests counts the requests to set or to clear the boot from the network in that "
                               "operation. Each is counted before it is sent. If it is not set, there was none.",
                               counter),
      field<&S::network_boot>("networkBoot",
                              "networkBoot is true if the Host is switched on to boot from the network in that operation, and false "
                              "if that was given up. It is not set before this is decided."),
      field<&S::on_due_time>("onDueTime",
                             "onDueTime is the time since which endstate may have switched the Host off, and has to switch it on again. It "
                             "stays when the operation ends, until the power is read as On."),
      field<&S::health>("health",
                        "health is Warning or Critical if the BMC's summary of the server says so. It is only shown, because vendors "
                        "differ in what they count.",
                        text(16)),
      field<&S::check>("check", "check is the result of the check of spec.bmc. It is not set before the first check."));
}

struct CertificatePeriod {
  WallTime not_before{}, not_after{};
  friend bool operator==(const CertificatePeriod&, const CertificatePeriod&) = default;
};
consteval auto describe(const CertificatePeriod*) {
  return object("CertificatePeriod is the time for which a certificate is valid.",
                field<&CertificatePeriod::not_before>("notBefore", "notBefore is the time from which the certificate is valid."),
                field<&CertificatePeriod::not_after>("notAfter", "notAfter is the time at which the certificate expires."));
}

struct Agent {
  Text version, boot_id;
  Text system_uuid{}, kernel_version{};
  std::optional<CertificatePeriod> certificate{};
  friend bool operator==(const Agent&, const Agent&) = default;
};
consteval auto describe(const Agent*) {
  return object(
      "Agent describes the endstate agent on a Host.", field<&Agent::version>("version", "version is the version of the agent.", text(63)),
      field<&Agent::boot_id>("bootID", "bootID is the kernel's ID of the current boot of the Host. It changes with every reboot.",
                             text(64)),
      field<&Agent::system_uuid>("systemUUID", "systemUUID is the UUID of the Host's hardware, as its firmware gives it.", text(64)),
      field<&Agent::kernel_version>("kernelVersion", "kernelVersion is the release of the running kernel.", text(128)),
      field<&Agent::certificate>("certificate",
                                 "certificate describes the certificate of the agent or of the kubelet that expires first."));
}

inline constexpr Rules capacity_rules{.max_length = 32, .max_properties = 32};
struct HostStatus {
  std::optional<std::int64_t> observed_generation, identity;
  HostPhase phase{};
  std::optional<Agent> agent;
  Boxed<BmcStatus> bmc;
  Labels capacity;
  std::vector<Condition> conditions;
  Boxed<Parts> parts{};
  std::optional<std::int64_t> crashes{};
  std::vector<HostEvent> history{};
  Text no_boot_once{};
  Text problem{};
  friend bool operator==(const HostStatus&, const HostStatus&) = default;
};
consteval auto describe(const HostStatus*) {
  using S = HostStatus;
  return object(
      "HostStatus is the observed state of a Host.",
      field<&S::observed_generation>(
          "observedGeneration",
          "observedGeneration is the metadata.generation that this status was computed from. endstate does not set it in this version.",
          counter),
      field<&S::identity>("identity",
                          "identity counts the enrolments of the Host. Certificates from an earlier enrolment have no rights. If it is not "
                          "set, it counts as 0.",
                          counter),
      field<&S::phase>("phase",
                       "phase is the phase of the Host, whether a Machine uses it or not: Registered (not enrolled yet), Ready, "
                       "Maintenance or Failed (for example because it was not cleaned up). Only a Ready Host can be claimed."),
      field<&S::agent>("agent", "agent describes the agent on the Host, as it reported itself last."),
      field<&S::bmc>("bmc", "bmc is what endstate knows from the BMC of the Host. It is not set before the BMC was asked."),
      field<&S::capacity>("capacity",
                          "capacity holds the resources of the Host as quantities, for example cpu and memory. endstate.dev/free-disk is "
                          "the number of bytes that are free where packages are stored.",
                          capacity_rules),
      field<&S::parts>("parts", "parts lists the hardware that the Host should have. If it has less, the condition PartLost says so."),
      field<&S::crashes>("crashes", "crashes is the agent's count of boots without a shutdown, as far as history has them.", counter),
      field<&S::problem>("problem",
                         "problem is the reason of what is wrong with the server, for example AgentSilent, also if its Machine or its Node "
                         "reports that. It is empty if nothing is known to be wrong.",
                         text(128)),
      field<&S::no_boot_once>("noBootOnce", no_boot_once_doc, text(256)),
      field<&S::history>("history", "history lists the last 32 crashes, hardware faults and repairs of the Host, the newest last.",
                         {.max_items = max_host_events, .atomic = true}),
      field<&S::conditions>(
          "conditions",
          "conditions lists the conditions of the Host: Installing, Enrolled, TokenOpen, Joined, AgentAlive, Wiped, Orphaned, "
          "Quarantined, HardwareFailed, HardwareDegraded, PartLost and RepeatedFailures. Each of them is set only if it "
          "applies. No Machine claims a Host while Quarantined, HardwareFailed or PartLost is True, or AgentAlive is "
          "Unknown.",
          condition_list));
}

struct Host {
  ObjectMeta metadata;
  HostSpec spec;
  HostStatus status;
  friend bool operator==(const Host&, const Host&) = default;
};
consteval auto describe(const Host*) {
  using T = Host;
  return object("Host is a physical or virtual machine that a Machine can claim.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>("spec", "spec describes the Host and refers to the Machine that uses it.", {.required = true}),
                field<&T::status>("status", "status is the observed state of the Host. It is written by endstate."))
      .check("size(self.metadata.name) <= 63 && !self.metadata.name.contains('.')",
             "a Host's name is its Node's name and a label's value: at most 63 characters, no dots");
}
constexpr Resource resource(const Host*) { return api("hosts", "Host", true); }
inline constexpr Column host_columns[] = {
    {"Phase", "string", ".status.phase", "The phase of the Host."},
    {"Consumer", "string", ".spec.consumerRef.name", "The Machine that uses the Host."},
    {"Address", "string", ".spec.address", "The IP address or DNS name of the Host."},
    {"IDC", "string", ".spec.hardware.idc", "The data center of the Host."},
    {"Rack", "string", ".spec.hardware.rack", "The rack of the Host."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the Host was created."},
    {"Consumer namespace", "string", ".spec.consumerRef.namespace", "The namespace of the Machine that uses the Host.", 1},
    {"Agent", "string", ".status.agent.version", "The version of the agent on the Host.", 1},
    {"Maintenance", "string", ".spec.maintenance.reason", "Why the Host is in maintenance.", 1},
    {"Serial", "string", ".spec.hardware.serialNumber", "The manufacturer's serial number.", 1},
    {"Orphaned", "string", ".status.conditions[?(@.type==\"Orphaned\")].reason", "Why the Host is claimed although its Machine is gone."},
    {"Problem", "string", ".status.problem", "What is wrong with the server."},
    {"Quarantined", "string", ".status.conditions[?(@.type==\"Quarantined\")].status", "Whether the Host is in quarantine.", 1},
    {"BMC", "string", ".status.bmc.check.reason", "The result of the check of the Host's BMC.", 1},
    {"Further maintenance", "string", ".spec.maintenances[0].reason", "The first of the Host's further maintenances.", 1},
    {"Enrolment", "string", ".status.conditions[?(@.type==\"Enrolled\")].reason", "How far the enrolment of the Host is.", 1},
};
constexpr Crd crd(const Host*) { return {.singular = "host", .short_name = "eho", .category = category, .columns = host_columns}; }

inline const Text& node_name_of(const Host& h) { return h.spec.node_name.empty() ? h.metadata.name : h.spec.node_name; }

inline bool is_in_maintenance(const Host& h) { return h.spec.maintenance || !h.spec.maintenances.empty(); }
inline std::vector<Maintenance> maintenances_of(const Host& h) {
  auto all = h.spec.maintenances;
  if (h.spec.maintenance) all.insert(all.begin(), *h.spec.maintenance);
  return all;
}
// Returns the reasons of all its maintenances, for a message.
inline std::string maintenance_reasons(const Host& h) {
  std::string out;
  for (const auto& one : maintenances_of(h)) out.append(out.empty() ? "" : "; ").append(one.reason.view());
  return out;
}
inline bool has_maintenance(const Host& h, std::string_view reason) {
  for (const auto& one : maintenances_of(h))
    if (one.reason == reason) return true;
  return false;
}

// Returns "<idc>/<rack>". Without a rack it returns "<idc>", which is empty if the data center is not known either.
inline std::string failure_domain(const Hardware& h) {
  if (h.rack.empty()) return h.idc.str();
  return h.idc.str() + "/" + h.rack.str();
}

// ---- HostAssignment ----

enum class AssignmentState : std::uint8_t { active, released, orphaned };
consteval auto describe(const AssignmentState*) {
  return names(
      "AssignmentState says whether a host runs a Machine (Active), removes everything that was installed for it (Released), or keeps "
      "it and stops managing it (Orphaned).",
      "Active", "Released", "Orphaned");
}
inline bool has_ended(AssignmentState s) { return s == AssignmentState::released || s == AssignmentState::orphaned; }
enum class RequestType : std::uint8_t { reboot, restart, wipe, restart_service, recover_package };
consteval auto describe(const RequestType*) {
  return names("RequestType is the kind of an action that a host does once.", "Reboot", "Restart", "Wipe", "RestartService",
               "RecoverPackage");
}

struct HostRequest {
  Text id;
  RequestType type{};
  Text slot{};
  friend bool operator==(const HostRequest&, const HostRequest&) = default;
};
consteval auto describe(const HostRequest*) {
  return object("HostRequest is an action that a host does once.",
                field<&HostRequest::id>(
                    "id", "id identifies the request. The host does not repeat a request as long as its id stays in the list.",
                    {.required = true, .min_length = 1, .max_length = 64}),
                field<&HostRequest::type>(
                    "type",
                    "type is the kind of the action: Reboot the host, Restart the services of all packages, Wipe, which "
                    "removes all packages and then installs them again, RestartService for the service of one package, or "
                    "RecoverPackage, which unpacks the installed version of one package again and restarts its service.",
                    {.required = true}),
                field<&HostRequest::slot>("slot", "slot names the slot of the package that RestartService and RecoverPackage concern.",
                                          {.max_length = 63, .pattern = dns_label}))
      .check("!(self.type in ['RestartService', 'RecoverPackage']) || (has(self.slot) && self.slot != '')",
             "slot must name the package that is restarted or recovered");
}

// The spec is kept as text. 10,000 assignments of one revision share one copy of it, and the operator compares only the UIDs of versions.
struct ResolvedPackage {
  Text name;
  PackageIdentity version;
  JsonOf<MachinePackageVersionSpec> spec;
  friend bool operator==(const ResolvedPackage&, const ResolvedPackage&) = default;
};
consteval auto describe(const ResolvedPackage*) {
  return object("ResolvedPackage is a package with its full spec, so that the host needs no other object to install it.",
                field<&ResolvedPackage::name>("name", "name is the name of the package's slot.", slot_name),
                field<&ResolvedPackage::version>("version", "version identifies the MachinePackageVersion that the host installs.",
                                                 {.required = true}),
                field<&ResolvedPackage::spec>("spec", "spec is a copy of the spec of the MachinePackageVersion.", {.required = true}));
}

struct HostAssignmentSpec {
  AssignmentState state{};
  Text machine_uid, node_name, revision, grant_id;
  std::optional<std::int64_t> identity;
  std::optional<ClusterInfo> cluster_info;
  SharedList<ResolvedPackage> packages;
  SharedList<PackageFile> files;
  SharedList<HostRequest> requests;
  Labels values{};
  std::optional<std::int64_t> sequence{};
  friend bool operator==(const HostAssignmentSpec&, const HostAssignmentSpec&) = default;
};
consteval auto describe(const HostAssignmentSpec*) {
  using S = HostAssignmentSpec;
  return object(
      "HostAssignmentSpec says what a host may run. It is written by endstate.",
      field<&S::state>("state",
                       "state says what the host does. Active: it runs the Machine with these packages. Released: it removes everything "
                       "that was installed for the Machine. Orphaned: all that goes on running, and the agent forgets it.",
                       {.required = true}),
      field<&S::machine_uid>("machineUID", "machineUID is the UID of the Machine that the host runs.",
                             {.required = true, .min_length = 1, .max_length = 64}),
      field<&S::node_name>("nodeName", "nodeName is the name of the Machine's Node. It is the Host's name, or its nodeName.", object_name),
      field<&S::revision>("revision", "revision is the revision of the Machine that the packages belong to.", text(63)),
      field<&S::grant_id>("grantID", "grantID is the ID of the grant by which the change budgets have permitted this assignment.",
                          text(64)),
      field<&S::identity>(
          "identity",
          "identity is a copy of status.identity of the Host. Only an agent whose certificate has this number may report. Defaults to 0.",
          counter),
      field<&S::cluster_info>("clusterInfo",
                              "clusterInfo says how the host reaches the API server of its cluster. If it is not set, the host keeps the "
                              "connection that it got when it was claimed."),
      field<&S::packages>("packages", "packages lists the packages with their full specs, in the order of installation.", list(32, "name")),
      field<&S::files>(
          "files", "files lists files that the host gets in addition to those of its packages. endstate does not set it in this version.",
          list(32, "path")),
      field<&S::requests>("requests",
                          "requests lists actions that the host does once: the step of a repair, or the reboot that a package needs.",
                          list(16, "id")),
      field<&S::values>("values",
                        "values maps the names of the variables that the packages use, such as clusterDNS, clusterDomain and nodeIP, to "
                        "what they are for this host. It is not set if the packages use none of them.",
                        {.max_length = 253, .max_properties = 16}),
      field<&S::sequence>("sequence",
                          "sequence is a number that grows with each change of what the host may do, also from one Machine to the next. "
                          "The agent ignores a spec with a lower number than it has followed, as after a restore of etcd. If it is not "
                          "set, the agent compares generations and creation times instead.",
                          counter));
}

struct PackageReport {
  Text name;
  std::optional<PackageIdentity> actual;
  PackageState state{};
  Text reason, message;
  std::int64_t attempts = 0;
  friend bool operator==(const PackageReport&, const PackageReport&) = default;
};
consteval auto describe(const PackageReport*) {
  using S = PackageReport;
  return object(
      "PackageReport is the state of one package as the host's agent reports it.",
      field<&S::name>("name", "name is the name of the package's slot.", slot_name),
      field<&S::actual>("actual", "actual identifies the version that is installed. It is not set if none is installed."),
      field<&S::state>("state",
                       "state is the state of the package: Pending, Prefetched (downloaded), Waiting (for another package), Applying, "
                       "Probing, Ready, Failed, Drifted (changed on the host and being restored) or Unknown.",
                       {.required = true}),
      field<&S::reason>("reason", "reason is the cause of the state as one CamelCase word. It is empty if there is nothing to explain.",
                        text(128)),
      field<&S::message>("message", "message is a human-readable explanation of the state.", text(1024)),
      field<&S::attempts>("attempts", "attempts counts how often the agent has tried to install the assigned version.", counter));
}

enum class RequestState : std::uint8_t { pending, running, done, failed };
consteval auto describe(const RequestState*) {
  return names("RequestState is the state of a request to a host.", "Pending", "Running", "Done", "Failed");
}

struct RequestReport {
  Text id;
  RequestState state{};
  Text message;
  friend bool operator==(const RequestReport&, const RequestReport&) = default;
};
consteval auto describe(const RequestReport*) {
  return object(
      "RequestReport is the state of one request as the host's agent reports it.",
      field<&RequestReport::id>("id", "id is the id of the request in spec.requests.",
                                {.required = true, .min_length = 1, .max_length = 64}),
      field<&RequestReport::state>("state", "state is the state of the request: Pending, Running, Done or Failed.", {.required = true}),
      field<&RequestReport::message>("message", "message is a human-readable explanation of why the request failed.", text(1024)));
}

struct KeptAssignment {
  std::int64_t sequence = 0;
  Text machine_uid;
  friend bool operator==(const KeptAssignment&, const KeptAssignment&) = default;
};
consteval auto describe(const KeptAssignment*) {
  using S = KeptAssignment;
  return object("KeptAssignment describes a later spec that a host follows instead of the one in its HostAssignment.",
                field<&S::sequence>("sequence", "sequence is the number that the next spec must exceed.", {.required = true, .minimum = 0}),
                field<&S::machine_uid>(
                    "machineUID", "machineUID is the UID of the Machine that the host runs. It is empty if the host is wiped.", text(64)));
}

struct HostAssignmentStatus {
  std::optional<std::int64_t> observed_generation;
  Text observed_revision, observed_prefetch;
  SharedList<PackageReport> packages;
  SharedList<RequestReport> requests;
  Boxed<ClusterInfoReport> cluster_info;
  std::optional<Agent> agent;
  Labels capacity;
  std::vector<Condition> conditions;
  std::optional<KeptAssignment> kept{};
  friend bool operator==(const HostAssignmentStatus&, const HostAssignmentStatus&) = default;
};
consteval auto describe(const HostAssignmentStatus*) {
  using S = HostAssignmentStatus;
  return object("HostAssignmentStatus is the state of the host as its agent reports it. Only that agent writes it.",
                field<&S::observed_generation>(
                    "observedGeneration", "observedGeneration is the latest metadata.generation that the agent has acted on.", counter),
                field<&S::observed_revision>("observedRevision",
                                             "observedRevision is the latest spec.revision that the agent has acted on.", text(63)),
                field<&S::observed_prefetch>("observedPrefetch",
                                             "observedPrefetch is the id of the latest request to download artifacts early (annotation "
                                             "endstate.dev/prefetch) that the agent has read. The condition Prefetched is about this "
                                             "request. It is empty if there is none.",
                                             text(64)),
                field<&S::packages>("packages", "packages lists the state of each package on the host.", whole(list(64, "name"))),
                field<&S::requests>("requests", "requests lists the state of each request in spec.requests.", list(16, "id")),
                field<&S::cluster_info>(
                    "clusterInfo", "clusterInfo says how the host reaches its cluster now, and which CAs have signed its certificates."),
                field<&S::agent>("agent", "agent describes the agent that writes this status.", whole()),
                field<&S::capacity>("capacity",
                                    "capacity holds the resources of the host as quantities, for example cpu and memory. "
                                    "endstate.dev/free-disk is the number of bytes that are free where packages are stored.",
                                    whole(capacity_rules)),
                field<&S::conditions>("conditions",
                                      "conditions lists the conditions that the agent reports, for example RuntimeReady and NetworkReady, "
                                      "or Wiped after the host was freed.",
                                      whole(condition_list)),
                field<&S::kept>("kept",
                                "kept describes the later spec that the host keeps while it ignores this one, as after a restore of etcd. "
                                "observedRevision, packages and requests are about that spec. It is not set while the host follows spec."));
}

struct HostAssignment {
  ObjectMeta metadata;
  HostAssignmentSpec spec;
  HostAssignmentStatus status;
  friend bool operator==(const HostAssignment&, const HostAssignment&) = default;
};
consteval auto describe(const HostAssignment*) {
  using T = HostAssignment;
  return object(
      "HostAssignment says what one host of a cluster may run, and what it has done. It is named after the UID of its Host. endstate and "
      "the agents on the hosts communicate by it.",
      field<&T::metadata>("metadata", "metadata is the standard object metadata."),
      field<&T::spec>("spec", "spec says what the host may run. It is written by endstate.", whole({.required = true})),
      field<&T::status>("status", "status is the state of the host as its agent reports it. It is written by that agent."));
}
constexpr Resource resource(const HostAssignment*) { return api("hostassignments", "HostAssignment", false); }
inline constexpr Column host_assignment_columns[] = {
    {"Node", "string", ".spec.nodeName", "The name of the Machine's Node."},
    {"State", "string", ".spec.state", "Whether the host runs the Machine (Active) or removes it (Released)."},
    {"Revision", "string", ".spec.revision", "The revision that the host should have."},
    {"Observed", "string", ".status.observedRevision", "The latest revision that the agent has acted on."},
    {"Agent", "string", ".status.agent.version", "The version of the agent on the host."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the HostAssignment was created."},
    {"Machine UID", "string", ".spec.machineUID", "The UID of the Machine that the host runs.", 1},
    {"Grant", "string", ".spec.grantID", "The ID of the grant that permitted the assignment.", 1},
};
constexpr Crd crd(const HostAssignment*) {
  return {.singular = "hostassignment", .short_name = "eha", .category = category, .columns = host_assignment_columns};
}

}  // namespace endstate::v1alpha1
