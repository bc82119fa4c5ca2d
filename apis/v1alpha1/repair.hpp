// The kinds that repair Machines: a RepairPolicy says which Machines are ill and what is done about it, and a Repair is one case.
//
// What is wrong with a Machine stands in Machine.status.signs. The repair loop opens a Repair when the signs match a rule, and gives one
// order after the other by Repair.status.order. The machine loop carries the orders out. The Repair keeps a copy of the rule's workflow, so
// an edited or deleted RepairPolicy changes the next case; its mode, its limits and longer timeouts of steps are read live.
#pragma once
#include "apis/v1alpha1/machine.hpp"

namespace endstate::v1alpha1 {

// ---- RepairPolicy ----

struct RepairTrigger {
  Text type;
  std::optional<ConditionStatus> status;
  std::optional<std::chrono::seconds> lasts;
  friend bool operator==(const RepairTrigger&, const RepairTrigger&) = default;
};
consteval auto describe(const RepairTrigger*) {
  using S = RepairTrigger;
  return object(
      "RepairTrigger describes a symptom that a Machine must have for some time.",
      field<&S::type>("type",
                      "type is the type of a symptom in status.signs of the Machine, for example NodeReady or KernelDeadlock. AnySign "
                      "stands for every symptom, and is meant for a last rule that calls a person.",
                      {.required = true, .min_length = 1, .max_length = 316, .pattern = condition_type_pattern}),
      field<&S::status>("status",
                        "status is the status that the symptom must have: True, False or Unknown. If it is not set, any status "
                        "counts."),
      field<&S::lasts>(
          "forSeconds",
          "forSeconds is the number of seconds that the Machine must have had the symptom, in that status if one is set. Defaults to 300.",
          duration(0, 86'400)));
}
inline std::chrono::seconds lasts(const RepairTrigger& t) { return t.lasts.value_or(std::chrono::seconds(300)); }

enum class AfterEviction : std::uint8_t { leave_behind, out_of_service };
consteval auto describe(const AfterEviction*) {
  return names(
      "AfterEviction says what happens to pods that can't be evicted because their Node is unreachable. LeaveBehind leaves them. "
      "OutOfService switches the Host off and then lets Kubernetes delete them and detach their volumes.",
      "LeaveBehind", "OutOfService");
}

struct WorkflowStep {
  RepairStepType step{};
  Text slot;
  std::optional<AfterEviction> after;
  std::optional<std::chrono::seconds> timeout, backoff, verify;
  std::optional<std::int64_t> tries;
  std::optional<OnDrainTimeout> on_drain_timeout{};
  friend bool operator==(const WorkflowStep&, const WorkflowStep&) = default;
};
consteval auto describe(const WorkflowStep*) {
  using S = WorkflowStep;
  return object("WorkflowStep is one step of the repair of a Machine.",
                field<&S::step>("step", "step is the kind of the repair step.", {.required = true}),
                field<&S::slot>(
                    "slot",
                    "slot names the package slot that RestartService and RecoverPackage concern. RestartService without a slot restarts "
                    "the services of all packages.",
                    {.max_length = 63, .pattern = dns_label}),
                field<&S::after>(
                    "after",
                    "after says what Evict does with pods on an unreachable Node. LeaveBehind leaves them. OutOfService switches the "
                    "Host off by its BMC and, once it is off, sets the taint node.kubernetes.io/out-of-service. Defaults to "
                    "LeaveBehind."),
                field<&S::timeout>(
                    "timeoutSeconds",
                    "timeoutSeconds is the number of seconds that a try may take, from its permit until the symptoms are gone. After "
                    "that the next try begins, or the next step. A higher value holds for open Repairs, too. Defaults to 600.",
                    duration(10, 604'800)),
                field<&S::on_drain_timeout>(
                    "onDrainTimeout",
                    "onDrainTimeout says what follows if Evict could not evict all pods of a reachable Node. Hold: a person is called. "
                    "Continue: the next step follows, even if a PodDisruptionBudget protects these pods. Defaults to Hold."),
                field<&S::tries>("tries", "tries is the number of times that the step is tried. Defaults to 1.", duration(1, 10)),
                field<&S::backoff>(
                    "backoffSeconds",
                    "backoffSeconds is the number of seconds between the first try and the second. It doubles with each further try. "
                    "Defaults to 30.",
                    duration(0, 86'400)),
                field<&S::verify>(
                    "verifySeconds",
                    "verifySeconds is the number of seconds that the Machine must have had none of the symptoms before it counts as "
                    "repaired. Defaults to 60.",
                    duration(0, 86'400)))
      .check("!has(self.slot) || self.slot == '' || self.step in ['RestartService', 'RecoverPackage']",
             "slot is allowed for RestartService and RecoverPackage only")
      .check("self.step != 'RecoverPackage' || (has(self.slot) && self.slot != '')", "RecoverPackage needs the slot of the package")
      .check("!has(self.after) || self.step == 'Evict'", "after is allowed for Evict only")
      .check("!has(self.onDrainTimeout) || (self.step == 'Evict' && self.onDrainTimeout != 'Force')",
             "onDrainTimeout is allowed for Evict only, and is Hold or Continue there");
}
inline AfterEviction after(const WorkflowStep& s) { return s.after.value_or(AfterEviction::leave_behind); }
inline std::chrono::seconds timeout(const WorkflowStep& s) { return s.timeout.value_or(std::chrono::seconds(600)); }
inline std::chrono::seconds backoff(const WorkflowStep& s) { return s.backoff.value_or(std::chrono::seconds(30)); }
inline std::chrono::seconds verify(const WorkflowStep& s) { return s.verify.value_or(std::chrono::seconds(60)); }
inline std::int64_t tries(const WorkflowStep& s) { return s.tries.value_or(1); }
inline constexpr Rules workflow_rules{.required = true, .min_items = 1, .max_items = 16, .atomic = true};

struct RepairRule {
  Text name;
  std::vector<RepairTrigger> when;
  std::vector<WorkflowStep> workflow;
  friend bool operator==(const RepairRule&, const RepairRule&) = default;
};
consteval auto describe(const RepairRule*) {
  using S = RepairRule;
  return object("RepairRule says by which symptoms a Machine is unhealthy, and how it is repaired.",
                field<&S::name>("name", "name is the name of the rule. Repairs and metrics refer to it.", slot_name),
                field<&S::when>("when", "when lists the symptoms that the Machine must have. All of them must apply.",
                                {.required = true, .min_items = 1, .max_items = 8, .list_key = "type"}),
                field<&S::workflow>("workflow",
                                    "workflow lists the repair steps. They are tried in this order until the Machine is healthy. After the "
                                    "last one a person is called.",
                                    workflow_rules));
}

struct AlertSource {
  Text name;
  NameRef source_ref;
  Text query, machine_label;
  friend bool operator==(const AlertSource&, const AlertSource&) = default;
};
consteval auto describe(const AlertSource*) {
  using S = AlertSource;
  return object(
      "AlertSource describes a query for firing alerts. Each of them is a symptom of the Machine that it names. The type of the symptom is "
      "the name of the alert.",
      field<&S::name>("name", "name is the name of the alert source. A series without the label alertname gives a symptom of this type.",
                      slot_name),
      field<&S::source_ref>("sourceRef", "sourceRef refers to the MetricSource that is queried, in the same namespace.",
                            {.required = true}),
      field<&S::query>("query",
                       "query is the query in the language of the source (PromQL). It is sent every 30 seconds, and at most 1000 alerts "
                       "are used, first those that are symptoms already. Defaults to ALERTS{alertstate=\"firing\"} for all series that "
                       "have the label machineLabel.",
                       text(4096)),
      field<&S::machine_label>("machineLabel",
                               "machineLabel names the label that contains the name of the Machine or of its Node. Defaults to machine.",
                               {.max_length = 63, .pattern = "^([a-zA-Z_][a-zA-Z0-9_]*)?$"}));
}
inline std::string_view machine_label(const AlertSource& s) { return s.machine_label.empty() ? "machine" : s.machine_label.view(); }

struct RepairLimits {
  std::optional<IntOrPercent> active, quarantined;
  std::optional<std::chrono::seconds> interval;
  std::optional<std::int64_t> tries;
  friend bool operator==(const RepairLimits&, const RepairLimits&) = default;
};
consteval auto describe(const RepairLimits*) {
  using S = RepairLimits;
  return object(
      "RepairLimits limits how much is repaired at the same time. The limits of all policies that select a Machine hold, and each Cluster "
      "is counted separately. ChangeBudgets limit repairs, too.",
      field<&S::active>("active",
                        "active limits how many of the selected Machines may be repaired at the same time. It is a number, or a percentage "
                        "of them, rounded down but at least 1. Defaults to 5%.",
                        share),
      field<&S::interval>("intervalSeconds",
                          "intervalSeconds is the minimum number of seconds between two repairs of the same Machine. Defaults to 3600.",
                          duration(0, 604'800)),
      field<&S::tries>("tries",
                       "tries is the number of repairs of the same Machine within 24 hours after which a person is called instead. "
                       "Defaults to 3.",
                       duration(1, 100)),
      field<&S::quarantined>("quarantined",
                             "quarantined limits how many Hosts of the namespace may be quarantined by the step Replace. It is a number, "
                             "or a percentage of the Hosts, rounded down but at least 1. Defaults to 5%.",
                             share));
}

enum class RepairMode : std::uint8_t { observe, act };
consteval auto describe(const RepairMode*) {
  return names("RepairMode says whether a RepairPolicy repairs Machines (Act) or only reports what it would do (Observe).", "Observe",
               "Act");
}

struct RepairPolicySpec {
  std::optional<RepairMode> mode;
  LabelSelector selector;
  std::optional<std::int64_t> priority;
  std::vector<RepairRule> rules;
  std::vector<AlertSource> alerts;
  std::optional<IntOrPercent> max_unhealthy;
  RepairLimits limits;
  friend bool operator==(const RepairPolicySpec&, const RepairPolicySpec&) = default;
};
consteval auto describe(const RepairPolicySpec*) {
  using S = RepairPolicySpec;
  return object(
      "RepairPolicySpec says which Machines are repaired and how.",
      field<&S::mode>("mode",
                      "mode says whether Machines are repaired. Observe: a Repair is created for each case and says what would be done, "
                      "but no Machine is touched. Act: Machines are repaired. Defaults to Observe."),
      field<&S::selector>("selector",
                          "selector selects the Machines that the policy applies to, by their labels. If it is empty, the policy applies "
                          "to all Machines of the namespace."),
      field<&S::priority>("priority",
                          "priority decides whose rules are used if several policies select the same Machine: those of the highest number, "
                          "then of a policy in the mode Act, then of the oldest policy. Defaults to 0.",
                          duration(-1000, 1000)),
      field<&S::rules>("rules", "rules lists the rules of the policy. The first rule that matches a Machine is used.",
                       {.required = true, .min_items = 1, .max_items = 16, .list_key = "name"}),
      field<&S::alerts>("alerts", "alerts lists queries for firing alerts that are symptoms of Machines.", list(4, "name")),
      field<&S::max_unhealthy>("maxUnhealthy",
                               "maxUnhealthy limits how many of the selected Machines of a Cluster may be unhealthy: a readiness gate is "
                               "not True, or they have all symptoms of a rule of this policy. If there are more, no further repair begins. "
                               "Machines of a suspected group, and those that a person attends to, don't count. It "
                               "is a number, or a percentage of the selected Machines, rounded down but at least 1. Defaults to 20%.",
                               share),
      field<&S::limits>("limits", "limits sets how much is repaired at the same time."));
}
inline RepairMode mode(const RepairPolicySpec& s) { return s.mode.value_or(RepairMode::observe); }
inline std::int64_t priority(const RepairPolicySpec& s) { return s.priority.value_or(0); }
inline IntOrPercent max_unhealthy(const RepairPolicySpec& s) { return s.max_unhealthy.value_or(IntOrPercent{20, true}); }
inline IntOrPercent active(const RepairLimits& l) { return l.active.value_or(IntOrPercent{5, true}); }
inline IntOrPercent quarantined(const RepairLimits& l) { return l.quarantined.value_or(IntOrPercent{5, true}); }
inline std::chrono::seconds interval(const RepairLimits& l) { return l.interval.value_or(std::chrono::seconds(3600)); }
inline std::int64_t tries(const RepairLimits& l) { return l.tries.value_or(3); }

struct RepairPolicyStatus {
  std::optional<std::int64_t> observed_generation;
  std::int64_t machines = 0, unhealthy = 0, active = 0, needs_human = 0;
  std::vector<Condition> conditions;
  friend bool operator==(const RepairPolicyStatus&, const RepairPolicyStatus&) = default;
};
consteval auto describe(const RepairPolicyStatus*) {
  using S = RepairPolicyStatus;
  return object(
      "RepairPolicyStatus is the observed state of a RepairPolicy.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::machines>("machines", "machines is the number of Machines that the policy selects.", counter),
      field<&S::unhealthy>("unhealthy", "unhealthy is the number of selected Machines that maxUnhealthy counts.", counter),
      field<&S::active>("active", "active is the number of Machines that are being repaired.", counter),
      field<&S::needs_human>("needsHuman", "needsHuman is the number of Repairs that wait for a person.", counter),
      field<&S::conditions>("conditions",
                            "conditions lists the conditions of the RepairPolicy: Ready, Reconciling and Stalled. Stalled says which "
                            "MetricSource of alerts is missing or does not answer. The message of Ready says which alerts are ignored, for "
                            "example because no Machine has the name in their label.",
                            condition_list));
}
struct RepairPolicy {
  ObjectMeta metadata;
  RepairPolicySpec spec;
  RepairPolicyStatus status;
  friend bool operator==(const RepairPolicy&, const RepairPolicy&) = default;
};
consteval auto describe(const RepairPolicy*) {
  using T = RepairPolicy;
  return object("RepairPolicy says how unhealthy Machines are repaired. Without one, a person is called.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>("spec", "spec says which Machines are repaired and how.", {.required = true}),
                field<&T::status>("status", "status is the observed state of the RepairPolicy. It is written by endstate."));
}
constexpr Resource resource(const RepairPolicy*) { return api("repairpolicies", "RepairPolicy", true); }
inline constexpr Column repair_policy_columns[] = {
    {"Mode", "string", ".spec.mode", "Whether Machines are repaired (Act) or only observed."},
    {"Rules", "string", ".spec.rules[*].name", "The names of the rules."},
    {"Unhealthy", "integer", ".status.unhealthy", "The number of selected Machines that maxUnhealthy counts."},
    {"Active", "integer", ".status.active", "The number of Machines that are being repaired."},
    {"Needs human", "integer", ".status.needsHuman", "The number of Repairs that wait for a person."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the RepairPolicy was created."},
    {"Max unhealthy", "string", ".spec.maxUnhealthy", "The number or percentage of unhealthy Machines above which no repair begins.", 1},
    {"Priority", "integer", ".spec.priority", "The priority of the policy.", 1},
};
constexpr Crd crd(const RepairPolicy*) {
  return {.singular = "repairpolicy", .short_name = "erp", .category = category, .columns = repair_policy_columns};
}

// ---- Repair ----

enum class RepairSubjectKind : std::uint8_t { machine, control_plane_replica };
consteval auto describe(const RepairSubjectKind*) {
  return names(
      "RepairSubjectKind is the kind of what is repaired: a Machine, or a replica of a Hosted control plane. A Repair of a replica only "
      "records what endstate does by itself.",
      "Machine", "ControlPlaneReplica");
}
struct RepairSubject {
  RepairSubjectKind kind{};
  Text name, uid;
  friend bool operator==(const RepairSubject&, const RepairSubject&) = default;
};
consteval auto describe(const RepairSubject*) {
  using S = RepairSubject;
  return object("RepairSubject refers to what is repaired, in the same namespace.",
                field<&S::kind>("kind",
                                "kind is the kind of what is repaired: Machine, or ControlPlaneReplica for a replica of a Hosted control "
                                "plane. A Repair of a replica gives no orders: it only records what endstate does by itself.",
                                {.required = true}),
                field<&S::name>("name", "name is the name of the Machine, or of the control plane's component.", required_name),
                field<&S::uid>("uid", "uid is the UID of the Machine, or of the Cluster. Another Machine of the same name is not repaired.",
                               {.required = true, .min_length = 1, .max_length = 64}));
}

struct RepairSpec {
  Text cluster_name;
  RepairSubject subject;
  std::optional<NameRef> policy_ref;
  Text rule, requested_by;
  std::vector<MachineSign> signs;
  std::vector<WorkflowStep> workflow;
  Text failed_revision{};
  friend bool operator==(const RepairSpec&, const RepairSpec&) = default;
};
consteval auto describe(const RepairSpec*) {
  using S = RepairSpec;
  return object("RepairSpec says what is repaired, why, and in which steps. It can't be changed.",
                field<&S::cluster_name>("clusterName", "clusterName names the Cluster of the subject, in the same namespace.",
                                        {.required = true, .min_length = 1, .max_length = 63, .pattern = dns_label}),
                field<&S::subject>("subject", "subject refers to what is repaired.", {.required = true}),
                field<&S::policy_ref>(
                    "policyRef",
                    "policyRef refers to the RepairPolicy that has the rule, in the same namespace. It is not set for a replica of "
                    "a control plane."),
                field<&S::rule>("rule",
                                "rule names the rule of the RepairPolicy that was applied. It is empty for a replica of a control plane.",
                                text(63)),
                field<&S::requested_by>(
                    "requestedBy",
                    "requestedBy is what a user wrote into the annotation endstate.dev/remediate-machine. It is empty if nobody "
                    "asked for the repair.",
                    text(253)),
                field<&S::signs>("signs",
                                 "signs lists the symptoms that led to the repair. A Machine is healthy when it has none of these types.",
                                 {.max_items = 16, .atomic = true}),
                field<&S::workflow>("workflow", "workflow is a copy of the rule's workflow at the time when the Repair was created.",
                                    {.max_items = 16, .atomic = true}),
                field<&S::failed_revision>("failedRevision",
                                           "failedRevision is the revision with which the Machine has failed to come into service. It is "
                                           "empty if the Machine has been in service.",
                                           text(63)))
      .check("self == oldSelf", "a Repair can't change: create another one");
}

// Only NeedsHuman and the phases before it are open: such a Repair can still give orders.
enum class RepairPhase : std::uint8_t { held, running, needs_human, recovered, replaced, cancelled };
consteval auto describe(const RepairPhase*) {
  return names("RepairPhase is the phase of a Repair. Recovered, Replaced and Cancelled are final.", "Held", "Running", "NeedsHuman",
               "Recovered", "Replaced", "Cancelled");
}
inline bool is_final(RepairPhase p) { return p == RepairPhase::recovered || p == RepairPhase::replaced || p == RepairPhase::cancelled; }

// While there is an order, it says how far the step is. The machine loop takes it by an operation whose revision is the id; until then
// startTime is not set. endTime is set when that operation has ended well, and the signs must go now.
struct RepairOrder {
  Text id;
  RepairStepType step{};
  Text slot;
  std::optional<AfterEviction> after;
  std::chrono::seconds timeout{};
  std::optional<std::int64_t> identity;
  WallTime start_time{}, end_time{};
  Text policies{};
  friend bool operator==(const RepairOrder&, const RepairOrder&) = default;
};
consteval auto describe(const RepairOrder*) {
  using S = RepairOrder;
  return object(
      "RepairOrder is what a Repair asks the Machine to do now.",
      field<&S::id>("id", "id identifies the order. The Machine never carries out the same order twice.",
                    {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::step>("step", "step is the kind of the repair step.", {.required = true}),
      field<&S::slot>("slot", "slot names the package slot that the step concerns.", text(63)),
      field<&S::after>("after", "after says what Evict does with pods on an unreachable Node."),
      field<&S::timeout>("timeoutSeconds", "timeoutSeconds is the number of seconds that the step may take from its permit.",
                         {.minimum = 0}),
      field<&S::identity>("identity",
                          "identity is the status.identity that the Host had when Reinstall was ordered. The Host is installed again when "
                          "it has a higher one.",
                          counter),
      field<&S::start_time>("startTime",
                            "startTime is the time when the Machine began. It is not set before the change budgets permit "
                            "it."),
      field<&S::end_time>("endTime", "endTime is the time when the Machine had done it. It is not set before that."),
      field<&S::policies>("policies",
                          "policies is a hash of the RepairPolicies that have allowed the order. After a change of one of them, the "
                          "Machine begins only when the order has been allowed again.",
                          text(63)));
}

enum class StepResult : std::uint8_t { none, succeeded, failed, timed_out, skipped };
consteval auto describe(const StepResult*) {
  return names("StepResult is the result of a repair step. It is empty while the step is in progress.", "", "Succeeded", "Failed",
               "TimedOut", "Skipped");
}
struct RepairRecord {
  RepairStepType step{};
  std::int64_t attempt = 0;
  WallTime start_time{}, end_time{};
  StepResult result{};
  Text message;
  friend bool operator==(const RepairRecord&, const RepairRecord&) = default;
};
consteval auto describe(const RepairRecord*) {
  using S = RepairRecord;
  return object("RepairRecord records one try of a repair step.",
                field<&S::step>("step", "step is the kind of the repair step.", {.required = true}),
                field<&S::attempt>("attempt", "attempt counts the tries of the step, starting at 0.", counter),
                field<&S::start_time>("startTime", "startTime is the time when the try began."),
                field<&S::end_time>("endTime", "endTime is the time when the try ended."),
                field<&S::result>("result",
                                  "result is the result of the try. Succeeded means that the step was done, not that the Machine "
                                  "is healthy."),
                field<&S::message>("message", "message is a human-readable explanation of the result.", text(1024)));
}

struct Acknowledgement {
  Text text;
  WallTime time{};
  friend bool operator==(const Acknowledgement&, const Acknowledgement&) = default;
};
consteval auto describe(const Acknowledgement*) {
  return object("Acknowledgement says that a person knows of the Repair, so that its alert is silent.",
                field<&Acknowledgement::text>("text", "text is the value of the annotation endstate.dev/acknowledge.",
                                              {.required = true, .min_length = 1, .max_length = 512}),
                field<&Acknowledgement::time>("time", "time is the time when endstate first read the annotation."));
}

struct RepairAdmission {
  Text policy;
  std::int64_t unhealthy = 0;
  friend bool operator==(const RepairAdmission&, const RepairAdmission&) = default;
};
consteval auto describe(const RepairAdmission*) {
  using S = RepairAdmission;
  return object("RepairAdmission records how many Machines a RepairPolicy counted as unhealthy when a Repair began.",
                field<&S::policy>("policy", "policy names the RepairPolicy.", required_name),
                field<&S::unhealthy>("unhealthy", "unhealthy is the number of Machines that its maxUnhealthy counted.", counter));
}

struct RepairStatus {
  std::optional<std::int64_t> observed_generation;
  RepairPhase phase{};
  WallTime phase_time{};
  std::optional<RepairStepType> step;
  std::int64_t position = 0, attempt = 0, orders = 0;
  bool isolated = false;
  std::optional<RepairOrder> order;
  std::optional<BlockedBy> blocked_by;
  std::optional<Acknowledgement> acknowledged;
  Text released;
  WallTime start_time{}, locate_time{}, well_time{}, end_time{};
  std::vector<RepairRecord> history;
  std::vector<Condition> conditions;
  std::vector<RepairAdmission> admitted{};
  std::optional<bool> suspects_host{};
  Text superseded_by{};
  WallTime message_time{};
  friend bool operator==(const RepairStatus&, const RepairStatus&) = default;
};
consteval auto describe(const RepairStatus*) {
  using S = RepairStatus;
  return object(
      "RepairStatus is the observed state of a Repair.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::phase>("phase",
                       "phase is the phase of the Repair: Held (blockedBy says by what), Running, NeedsHuman (no step is left, or none is "
                       "allowed), Recovered, Replaced or Cancelled.",
                       {.required = true}),
      field<&S::phase_time>("phaseTime",
                            "phaseTime is the time when the phase began. A Repair that is Held for 24 hours becomes "
                            "NeedsHuman."),
      field<&S::step>("step", "step is the repair step that is in progress or comes next."),
      field<&S::position>("position", "position counts the steps of spec.workflow that are over.", counter),
      field<&S::attempt>("attempt", "attempt counts the tries of the current step, starting at 0.", counter),
      field<&S::orders>("orders", "orders counts the orders that were given.", counter),
      field<&S::isolated>("isolated", "isolated says that no new pods are scheduled on the Machine's Node while the Repair is open."),
      field<&S::order>("order", "order is what the Machine must do now. It is not set between two steps."),
      field<&S::blocked_by>("blockedBy",
                            "blockedBy says what the Repair waits for, for example a ChangeBudget, a suspected rack or a person. It is not "
                            "set if nothing blocks it."),
      field<&S::acknowledged>("acknowledged", "acknowledged says that a person knows of the Repair. It is not set if nobody does."),
      field<&S::released>("released",
                          "released is the last value of the annotation endstate.dev/release that was carried out. The same value is never "
                          "carried out twice.",
                          text(512)),
      field<&S::start_time>("startTime", "startTime is the time when the first of the symptoms was seen."),
      field<&S::locate_time>("locateTime",
                             "locateTime is the time when it was clear whether the cause lies in the Machine or in a wider scope."),
      field<&S::well_time>("wellTime",
                           "wellTime is the time from which the subject has had none of the symptoms. It is not set while it has "
                           "one."),
      field<&S::end_time>("endTime", "endTime is the time when the Repair ended. It is not set before that."),
      field<&S::history>("history", "history lists the last 50 tries of steps, the newest last.", {.max_items = 50, .atomic = true}),
      field<&S::conditions>("conditions",
                            "conditions lists the conditions of the Repair: Ready, Reconciling and Stalled. Stalled is True while a person "
                            "is needed.",
                            condition_list),
      field<&S::admitted>("admitted",
                          "admitted lists how many Machines were unhealthy when the Repair began. Later faults of other Machines don't "
                          "stop it, but a maxUnhealthy that is lowered below this number does.",
                          {.max_items = 16, .atomic = true}),
      field<&S::suspects_host>("suspectsHost",
                               "suspectsHost says that the Host is quarantined if the Machine is deleted now. Defaults to false."),
      field<&S::superseded_by>(
          "supersededBy",
          "supersededBy names the rule that the Repair has given way to. If its own symptoms are still there afterwards, "
          "another Repair is opened for them.",
          text(63)),
      field<&S::message_time>("messageTime",
                              "messageTime is the time when the numbers in the message of blockedBy were last brought up to date. It is "
                              "not set if they are those from the beginning of the wait."));
}

struct Repair {
  ObjectMeta metadata;
  RepairSpec spec;
  RepairStatus status;
  friend bool operator==(const Repair&, const Repair&) = default;
};
consteval auto describe(const Repair*) {
  using T = Repair;
  return object(
      "Repair is one case of a Machine, or of a replica of a Hosted control plane, that is unhealthy, from its first symptom to its end. "
      "It is deleted 7 days after that, or earlier if there are many newer ones, but not while the Machine still has one of the symptoms "
      "that led to it.",
      field<&T::metadata>("metadata", "metadata is the standard object metadata."),
      field<&T::spec>("spec", "spec says what is repaired, why, and in which steps. It can't be changed.", {.required = true}),
      field<&T::status>("status", "status is the observed state of the Repair. It is written by endstate."));
}
constexpr Resource resource(const Repair*) { return api("repairs", "Repair", true); }
inline constexpr Column repair_columns[] = {
    {"Subject", "string", ".spec.subject.name", "The Machine that is repaired, or the component of the control plane."},
    {"Fault", "string", ".spec.rule", "The rule that was applied."},
    {"Phase", "string", ".status.phase", "The phase of the Repair."},
    {"Step", "string", ".status.step", "The repair step that is in progress or comes next."},
    {"Reason", "string", ".status.blockedBy.reason", "Why the Repair waits."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the Repair was created."},
    {"Cluster", "string", ".spec.clusterName", "The Cluster of the subject.", 1},
    {"Policy", "string", ".spec.policyRef.name", "The RepairPolicy that has the rule.", 1},
    {"Blocked by", "string", ".status.blockedBy.message", "What the Repair waits for.", 1},
};
constexpr Crd crd(const Repair*) { return {.singular = "repair", .short_name = "ere", .category = category, .columns = repair_columns}; }

}  // namespace endstate::v1alpha1
