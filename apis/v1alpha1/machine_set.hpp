// A MachineSet keeps a number of identical Machines, and applies a change of its template to them step by step.
#pragma once
#include <algorithm>

#include "apis/v1alpha1/machine.hpp"

namespace endstate::v1alpha1 {

// ---- the template ----

struct MatchLabels {
  Labels match_labels;
  friend bool operator==(const MatchLabels&, const MatchLabels&) = default;
};
consteval auto describe(const MatchLabels*) {
  return object("MatchLabels selects Machines by their labels.",
                field<&MatchLabels::match_labels>(
                    "matchLabels",
                    "matchLabels maps label keys to the values that a Machine must have to be selected. At least one label is required.",
                    {.required = true, .max_length = 63, .max_properties = 16}))
      .check("size(self.matchLabels) > 0", "matchLabels must name at least one label: an empty selector would take every Machine");
}

struct TemplateMeta {
  Labels labels, annotations;
  friend bool operator==(const TemplateMeta&, const TemplateMeta&) = default;
};
consteval auto describe(const TemplateMeta*) {
  return object(
      "TemplateMeta holds the labels and annotations of the Machines of a set.",
      field<&TemplateMeta::labels>(
          "labels", "labels holds the labels of the Machines. They must include all labels of spec.selector.matchLabels.",
          {.max_length = 63,
           .max_properties = 32,
           .pattern = label_value,
           .cel = {{{"self.all(k, !k.startsWith('endstate.dev/'))", "labels endstate.dev/... are endstate's own; choose another key"},
                    label_keys}}}),
      field<&TemplateMeta::annotations>("annotations", "annotations holds the annotations of the Machines.",
                                        {.max_length = 4096, .max_properties = 32}));
}

// Revisions and Machines never have fromChannel: a set's loop puts the version in its place first (controllers/machine_set/channel/).
struct TemplateSlot {
  Text name;
  NameRef version_ref;
  std::optional<bool> from_channel{};
  friend bool operator==(const TemplateSlot&, const TemplateSlot&) = default;
};
consteval auto describe(const TemplateSlot*) {
  using S = TemplateSlot;
  return object("TemplateSlot is a named place for one package on the hosts of a set.",
                field<&S::name>("name",
                                "name is the name of the slot and the key of the list. It stays the same when the package is upgraded.",
                                slot_name),
                field<&S::version_ref>("versionRef", "versionRef refers to the MachinePackageVersion that is installed in the slot."),
                field<&S::from_channel>("fromChannel",
                                        "fromChannel says that the slot has the version that the Cluster's ReleaseChannel gives for a "
                                        "package of this name. Defaults to false."))
      .check("has(self.versionRef) != (has(self.fromChannel) && self.fromChannel)", "give either versionRef or `fromChannel: true`");
}
inline bool is_from_channel(const TemplateSlot& slot) { return slot.from_channel.value_or(false); }
inline bool operator==(const TemplateSlot& a, const PackageSlot& b) { return a.name == b.name && a.version_ref == b.version_ref; }
inline bool operator==(const std::vector<TemplateSlot>& a, const std::vector<PackageSlot>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end());
}
// Converts the slots of a template to those of a Machine, or the other way round.
template <class To, class Slots>
std::vector<To> slots_as(const Slots& slots) {
  std::vector<To> out;
  out.reserve(slots.size());
  for (const auto& slot : slots) out.push_back({slot.name, slot.version_ref});
  return out;
}

// The template has no defaults in its schema. A new default would change every template, and with it every revision, when endstate is
// upgraded.
struct MachineTemplateSpec {
  std::vector<TemplateSlot> packages;
  std::vector<ReadinessGate> readiness_gates;
  std::vector<NodeTaint> taints;
  Labels labels;
  Deletion deletion;
  std::optional<LabelSelector> host_selector{};
  friend bool operator==(const MachineTemplateSpec&, const MachineTemplateSpec&) = default;
};
consteval auto describe(const MachineTemplateSpec*) {
  using S = MachineTemplateSpec;
  return object("MachineTemplateSpec is the desired state of the Machines of a set.",
                field<&S::packages>("packages", machine_fields::packages_doc, machine_fields::packages),
                field<&S::readiness_gates>("readinessGates", machine_fields::gates_doc, machine_fields::gates),
                field<&S::taints>("taints", machine_fields::taints_doc, machine_fields::taints),
                field<&S::labels>("labels", machine_fields::labels_doc, machine_fields::labels),
                field<&S::deletion>("deletion", machine_fields::deletion_doc),
                field<&S::host_selector>("hostSelector", machine_fields::host_selector_doc));
}

struct MachineTemplate {
  TemplateMeta metadata;
  MachineTemplateSpec spec;
  friend bool operator==(const MachineTemplate&, const MachineTemplate&) = default;
};
consteval auto describe(const MachineTemplate*) {
  return object(
      "MachineTemplate describes the Machines of a set.",
      field<&MachineTemplate::metadata>("metadata", "metadata holds the labels and annotations of the Machines.", {.required = true}),
      field<&MachineTemplate::spec>("spec", "spec is the desired state of the Machines.", {.required = true}));
}
// Returns the spec of a Machine that is made from the template.
inline MachineSpec machine_spec(const MachineTemplateSpec& t, Text cluster_name) {
  MachineSpec spec;
  spec.cluster_name = std::move(cluster_name);
  spec.packages = slots_as<PackageSlot>(t.packages);
  spec.readiness_gates = t.readiness_gates;
  spec.taints = t.taints;
  spec.labels = t.labels;
  spec.deletion = t.deletion;
  spec.host_selector = t.host_selector;
  return spec;
}

// ---- the rollout ----

enum class RolloutType : std::uint8_t { in_place, recreate };
consteval auto describe(const RolloutType*) { return names("RolloutType says how a Machine gets a new revision.", "InPlace", "Recreate"); }
enum class Pick : std::uint8_t { spread, random, by_annotation };
consteval auto describe(const Pick*) { return names("Pick says which Machines are updated first.", "Spread", "Random", "ByAnnotation"); }

enum class PauseType : std::uint8_t { duration, promotion };
consteval auto describe(const PauseType*) { return names("PauseType says what ends a pause.", "Duration", "Promotion"); }
struct Pause {
  PauseType type{};
  std::optional<std::chrono::seconds> seconds, timeout;
  friend bool operator==(const Pause&, const Pause&) = default;
};
consteval auto describe(const Pause*) {
  return object("Pause is a wait that begins when the Machines of a step are available.",
                field<&Pause::type>("type",
                                    "type says what ends the pause. Duration: the time in the field seconds. Promotion: the annotation "
                                    "endstate.dev/promote on the MachineSet, with the value <revision>/<step>.",
                                    {.required = true}),
                field<&Pause::seconds>("seconds",
                                       "seconds is the length of a pause of type Duration, in seconds. It is required for that type, and "
                                       "not allowed for type Promotion.",
                                       duration(1, 2'592'000)),
                field<&Pause::timeout>("timeoutSeconds",
                                       "timeoutSeconds limits how many seconds a pause of type Promotion waits. If the step is not "
                                       "promoted in that time, the revision is rejected. Defaults to 86400.",
                                       duration(1, 2'592'000)))
      .check("self.type == 'Duration' ? has(self.seconds) && !has(self.timeoutSeconds) : !has(self.seconds)",
             "a Duration needs seconds and takes no timeoutSeconds; a Promotion takes no seconds");
}
inline std::chrono::seconds promotion_timeout(const Pause& p) { return p.timeout.value_or(std::chrono::seconds(86'400)); }

struct JobProbe {
  Text name;
  Json job_template;
  std::optional<std::chrono::seconds> timeout;
  friend bool operator==(const JobProbe&, const JobProbe&) = default;
};
consteval auto describe(const JobProbe*) {
  return object(
      "JobProbe is a Job that must succeed before the next step.",
      field<&JobProbe::name>("name", "name is the name of the probe. It is shown in the status.", slot_name),
      field<&JobProbe::job_template>("jobTemplate",
                                     "jobTemplate is the template of the Job (a JobTemplateSpec of batch/v1). The Job runs in the cluster "
                                     "of the Machines, in the namespace that has the same name as that of the MachineSet.",
                                     {.required = true, .max_properties = 16}),
      field<&JobProbe::timeout>("timeoutSeconds",
                                "timeoutSeconds limits how many seconds the Job may take. If it is not complete by then, the revision is "
                                "rejected. If none of its pods has run, the rollout pauses instead. Defaults to 300.",
                                duration(1, 86'400)));
}
inline std::chrono::seconds timeout(const JobProbe& p) { return p.timeout.value_or(std::chrono::seconds(300)); }

// A HealthCheck judges what endstate itself observes of the Machines that have the new revision. It needs no metric source.
struct HealthCheck {
  std::optional<IntOrPercent> max_unhealthy;
  std::optional<std::int64_t> max_restarts;
  friend bool operator==(const HealthCheck&, const HealthCheck&) = default;
};
consteval auto describe(const HealthCheck*) {
  return object(
      "HealthCheck limits how many of the updated Machines may become unhealthy.",
      field<&HealthCheck::max_unhealthy>("maxUnhealthy",
                                         "maxUnhealthy limits how many Machines may become unavailable after they were available with the "
                                         "new revision. It is a number, or a percentage of the updated Machines, rounded down. If there "
                                         "are more, the revision is rejected. If it is not set, there is no limit.",
                                         share),
      field<&HealthCheck::max_restarts>("maxRestarts",
                                        "maxRestarts limits how often the hosts of all updated Machines together may reboot unexpectedly. "
                                        "If there are more reboots, the revision is rejected. If it is not set, there is no limit.",
                                        duration(0, 100'000)));
}

struct Analysis {
  std::optional<HealthCheck> health;
  std::vector<MetricCheck> checks;
  std::vector<JobProbe> probes;
  friend bool operator==(const Analysis&, const Analysis&) = default;
};
consteval auto describe(const Analysis*) {
  return object(
      "Analysis says what must be healthy before the next step.",
      field<&Analysis::health>(
          "health", "health limits how many of the updated Machines may become unhealthy. It is checked from the beginning of the step."),
      field<&Analysis::checks>(
          "checks", "checks lists queries to metric sources. They start when the Machines of the step are available and its pause is over.",
          list(16, "name")),
      field<&Analysis::probes>(
          "probes", "probes lists Jobs that must succeed. They start when the Machines of the step are available and its pause is over.",
          list(8, "name")));
}

struct RolloutStep {
  Text name;
  IntOrPercent updated;
  std::optional<IntOrPercent> max_failed;
  std::optional<Pause> pause;
  std::optional<Analysis> analysis;
  friend bool operator==(const RolloutStep&, const RolloutStep&) = default;
};
consteval auto describe(const RolloutStep*) {
  using S = RolloutStep;
  return object(
      "RolloutStep is one step of a rollout.",
      field<&S::name>("name",
                      "name is the name of the step. It is shown in the status, and the annotation endstate.dev/promote refers to it.",
                      slot_name),
      field<&S::updated>("updated",
                         "updated is the number of Machines that have the new revision at the end of the step. It is a number, or a "
                         "percentage of spec.replicas, rounded up. A percentage below 100% is at least one Machine and at most all but "
                         "one. It must not be lower than in the step before.",
                         {.required = true, .minimum = 1, .maximum = 100'000, .max_length = 4, .pattern = "^(100|[1-9][0-9]?)%$"}),
      field<&S::max_failed>(
          "maxFailed",
          "maxFailed limits how many Machines may fail to get the new revision, since the beginning of the rollout. It is a number, or a "
          "percentage of the Machines that the step updates, rounded down. If more fail, the revision is rejected. Defaults to 0.",
          share),
      field<&S::pause>("pause",
                       "pause is a wait that begins when the Machines of the step are available. If it is not set, there is no wait."),
      field<&S::analysis>(
          "analysis",
          "analysis says what must be healthy before the next step. If it is not set, the Machines only have to be available."));
}
inline IntOrPercent max_failed(const RolloutStep& s) { return s.max_failed.value_or(IntOrPercent{}); }

enum class FailureAction : std::uint8_t { rollback, pause };
consteval auto describe(const FailureAction*) {
  return names("FailureAction says what happens when a revision is rejected.", "Rollback", "Pause");
}
struct OnFailure {
  std::optional<FailureAction> action;
  std::optional<IntOrPercent> max_machines;
  friend bool operator==(const OnFailure&, const OnFailure&) = default;
};
consteval auto describe(const OnFailure*) {
  return object(
      "OnFailure says what happens when a revision is rejected.",
      field<&OnFailure::action>("action",
                                "action says what happens to the updated Machines. Rollback: they go back to the old revision. Pause: they "
                                "stay as they are until a person decides. Defaults to Rollback."),
      field<&OnFailure::max_machines>(
          "maxMachines",
          "maxMachines limits how many Machines an automatic rollback may change. It is a number, or a percentage of spec.replicas, "
          "rounded up. If more would change, the rollout pauses until a person decides. If it is not set, there is no limit.",
          share));
}

struct RolloutAfter {
  Text kind, name;
  friend bool operator==(const RolloutAfter&, const RolloutAfter&) = default;
};
consteval auto describe(const RolloutAfter*) {
  return object(
      "RolloutAfter refers to a MachineSet whose rollout must be complete first.",
      field<&RolloutAfter::kind>("kind", "kind is the kind of the other object. It must be MachineSet.",
                                 {.required = true, .max_length = 63, .cel = {{{"self == 'MachineSet'", "kind must be MachineSet"}}}}),
      field<&RolloutAfter::name>("name", "name is the name of the other MachineSet, in the same namespace.", required_name));
}

struct Rollout {
  std::optional<RolloutType> type;
  std::optional<IntOrPercent> max_unavailable, max_surge;
  std::optional<Pick> pick;
  std::optional<std::chrono::seconds> min_ready, progress_deadline;
  std::optional<RolloutAfter> after;
  std::optional<std::int64_t> partition;
  std::vector<RolloutStep> steps;
  std::optional<std::chrono::seconds> machine_timeout;
  OnFailure on_failure;
  std::optional<OnDrainTimeout> on_drain_timeout{};
  friend bool operator==(const Rollout&, const Rollout&) = default;
};
consteval auto describe(const Rollout*) {
  using S = Rollout;
  return object(
             "Rollout says how a change of the template is applied to the Machines of a set.",
             field<&S::type>(
                 "type",
                 "type says how a Machine gets a new revision. InPlace: its packages are changed on the running host. Recreate: it is "
                 "deleted, and another Machine is created. InPlace never falls back to Recreate. Defaults to InPlace."),
             field<&S::max_unavailable>(
                 "maxUnavailable",
                 "maxUnavailable limits how many Machines may be unavailable at the same time, whatever the cause. It is a number, or a "
                 "percentage of spec.replicas, rounded down but at least 1. It can be 0 only if maxSurge is not 0. Defaults to 10%.",
                 share),
             field<&S::max_surge>("maxSurge",
                                  "maxSurge limits how many Machines a rollout of type Recreate may have in addition to spec.replicas. It "
                                  "is a number, or a percentage of spec.replicas, rounded up. Defaults to 0.",
                                  share),
             field<&S::pick>("pick",
                             "pick says which Machines are updated first. Spread: Machines of different failure domains in turn. Random: a "
                             "random order. ByAnnotation: the order of the annotation endstate.dev/update-order, the lowest number first. "
                             "Defaults to Spread."),
             field<&S::min_ready>(
                 "minReadySeconds",
                 "minReadySeconds is the number of seconds that a Machine must be Ready before it counts as available. Defaults to 0.",
                 duration(0, 86'400)),
             field<&S::progress_deadline>(
                 "progressDeadlineSeconds",
                 "progressDeadlineSeconds is the number of seconds without progress after which the MachineSet is marked Stalled. The "
                 "rollout still continues, but if the API server refuses its changes for that long, the revision is rejected. Time in "
                 "which it is paused or a budget blocks it does not count. Defaults to 3600.",
                 duration(60, 2'592'000)),
             field<&S::after>("after",
                              "after refers to another MachineSet whose rollout must be complete before this one starts. Packages that "
                              "both sets have must have the same version there. If it is not set, the rollout starts at once."),
             field<&S::partition>("partition",
                                  "partition is the number of Machines that keep the old revision. If it is raised, Machines go back to "
                                  "the old revision. It can't be used together with steps. Defaults to 0.",
                                  duration(0, 100'000)),
             field<&S::steps>("steps",
                              "steps lists the steps of the rollout, in order. After the last step all other Machines are updated. "
                              "maxUnavailable and the change budgets apply in any case. Without a partition, it defaults to the step "
                              "canary, in which one Machine is updated and serves for 30 seconds, and the step all.",
                              {.max_items = 20,
                               .list_key = "name",
                               .cel = {{{"self.map(s, type(s.updated) == int, int(s.updated)).isSorted()",
                                         "steps must rise: each step's updated count must be at least that of the step before"},
                                        // Not replace(): Kubernetes before 1.34 estimates its cost too high, and refuses the CRD.
                                        {"self.map(s, type(s.updated) == string && s.updated.endsWith('%'), "
                                         "int(s.updated.substring(0, size(s.updated) - 1))).isSorted()",
                                         "steps must rise: each step's updated share must be at least that of the step before"}}}}),
             field<&S::machine_timeout>("machineTimeoutSeconds",
                                        "machineTimeoutSeconds limits how many seconds the creation or update of one Machine may take. The "
                                        "time limit of a drain is added to it. After that the operation has failed. Defaults to 1800.",
                                        duration(30, 604'800)),
             field<&S::on_drain_timeout>(
                 "onDrainTimeout",
                 "onDrainTimeout says what an update, a rollback or a deletion does if pods are left after nodeDrainTimeoutSeconds. Hold: "
                 "it waits for them, no further Machine is updated, and the set is Stalled. Continue: it goes on under these pods, even "
                 "if a PodDisruptionBudget protects them. Force: as Continue, and a deletion also lets the pods of an unreachable host "
                 "start elsewhere, although they may still run there. Defaults to Hold."),
             field<&S::on_failure>(
                 "onFailure",
                 "onFailure says what happens when a revision is rejected. By default all Machines go back to the old revision."))
      .check("!has(self.partition) || self.partition == 0 || !has(self.steps) || size(self.steps) == 0",
             "partition and steps exclude each other: take out one of them")
      .check(
          "!has(self.maxUnavailable) || !(self.maxUnavailable == 0 || self.maxUnavailable == '0%') || (has(self.maxSurge) && "
          "!(self.maxSurge == 0 || self.maxSurge == '0%'))",
          "maxUnavailable and maxSurge can't both be 0: no machine could ever be updated")
      .check("!has(self.maxSurge) || self.maxSurge == 0 || self.maxSurge == '0%' || (has(self.type) && self.type == 'Recreate')",
             "maxSurge is for type Recreate only: an InPlace rollout makes no machines");
}
inline RolloutType type(const Rollout& r) { return r.type.value_or(RolloutType::in_place); }
inline IntOrPercent max_unavailable(const Rollout& r) { return r.max_unavailable.value_or(IntOrPercent{10, true}); }
inline IntOrPercent max_surge(const Rollout& r) { return r.max_surge.value_or(IntOrPercent{}); }
// Returns the steps that are given, else a canary, unless a partition stages the rollout.
const std::vector<RolloutStep>& steps(const Rollout& r);
inline Pick pick(const Rollout& r) { return r.pick.value_or(Pick::spread); }
inline std::chrono::seconds min_ready(const Rollout& r) { return r.min_ready.value_or(std::chrono::seconds(0)); }
inline std::chrono::seconds progress_deadline(const Rollout& r) { return r.progress_deadline.value_or(std::chrono::seconds(3600)); }
inline std::int64_t partition(const Rollout& r) { return r.partition.value_or(0); }
inline std::chrono::seconds machine_timeout(const Rollout& r) { return r.machine_timeout.value_or(std::chrono::seconds(1800)); }
inline FailureAction action(const OnFailure& f) { return f.action.value_or(FailureAction::rollback); }
// Returns `value` as a count. A percentage is taken of `total` and rounded up or down. The result is never below 0 or above `total`.
std::int64_t scaled(IntOrPercent value, std::int64_t total, bool round_up);

// ---- the set ----

struct ValidationJob {
  Json job_template;
  std::optional<std::chrono::seconds> timeout;
  friend bool operator==(const ValidationJob&, const ValidationJob&) = default;
};
consteval auto describe(const ValidationJob*) {
  return object("ValidationJob is a Job that must succeed on a Node before it takes pods.",
                field<&ValidationJob::job_template>(
                    "jobTemplate",
                    "jobTemplate is the template of the Job (a JobTemplateSpec of batch/v1). The Job runs in the cluster of the Machines, "
                    "in the namespace that has the same name as that of the MachineSet. Its pods are bound to the Node, and tolerate all "
                    "taints.",
                    {.required = true, .max_properties = 16}),
                field<&ValidationJob::timeout>(
                    "timeoutSeconds", "timeoutSeconds limits how many seconds the Job may take. Defaults to 600.", duration(1, 86'400)));
}
inline std::chrono::seconds timeout(const ValidationJob& j) { return j.timeout.value_or(std::chrono::seconds(600)); }
inline constexpr const char* validation_doc =
    "validation is a Job that checks each new host, and each that comes from a repair, after the built-in check. An edit touches no "
    "Machine that is in service.";

struct MachineSetSpec {
  Text cluster_name;
  std::optional<std::int64_t> replicas;
  MatchLabels selector;
  MachineTemplate template_;
  Rollout rollout;
  std::optional<std::int64_t> revision_history_limit;
  std::optional<bool> paused;
  std::optional<ValidationJob> validation{};
  friend bool operator==(const MachineSetSpec&, const MachineSetSpec&) = default;
};
consteval auto describe(const MachineSetSpec*) {
  using S = MachineSetSpec;
  return object("MachineSetSpec is the desired state of a MachineSet.",
                field<&S::cluster_name>("clusterName",
                                        "clusterName names the Cluster that the Machines join, in the same namespace. It can't be changed.",
                                        {.required = true,
                                         .min_length = 1,
                                         .max_length = 63,
                                         .pattern = dns_label,
                                         .cel = {{{"self == oldSelf", "clusterName can't change: create another MachineSet"}}}}),
                field<&S::replicas>("replicas",
                                    "replicas is the number of Machines that the set should have. If it is left out, the set keeps the "
                                    "number that it has, and endstate writes that number here. A new set has 1.",
                                    duration(0, 100'000)),
                field<&S::selector>(
                    "selector",
                    "selector selects the Machines that belong to the set. It must match the labels of the template. It can't be changed.",
                    {.required = true, .cel = {{{"self == oldSelf", "selector can't change: create another MachineSet"}}}}),
                field<&S::template_>(
                    "template",
                    "template describes the Machines of the set. A change of its packages, readiness gates or NoExecute taints creates a "
                    "new revision and starts a rollout. Other changes are made in place, on all Machines at once.",
                    {.required = true}),
                field<&S::rollout>("rollout", "rollout says how a change of the template is applied to the Machines."),
                field<&S::validation>("validation", validation_doc),
                field<&S::revision_history_limit>("revisionHistoryLimit",
                                                  "revisionHistoryLimit is the number of old revisions that are kept when no Machine has "
                                                  "them any more, to allow a rollback. Defaults to 10.",
                                                  duration(0, 100)),
                field<&S::paused>("paused",
                                  "paused tells endstate not to create, update or delete Machines of the set, including those that wait "
                                  "for a budget or a drain. A host that is already being changed finishes. The annotation "
                                  "endstate.dev/paused has the same effect. Defaults to false."))
      .check(
          "has(self.template.metadata.labels) && self.selector.matchLabels.all(k, k in self.template.metadata.labels && "
          "self.template.metadata.labels[k] == self.selector.matchLabels[k])",
          "selector must match the template: give template.metadata.labels every label of selector.matchLabels, with the same value")
      .check("has(self.template.spec.packages) || !has(oldSelf.template.spec.packages) || size(oldSelf.template.spec.packages) == 0",
             "template.spec.packages is left out, which would remove all packages from all hosts: write `packages: []` if you mean that");
}
inline std::int64_t replicas(const MachineSetSpec& s) { return s.replicas.value_or(1); }
inline std::int64_t revision_history_limit(const MachineSetSpec& s) { return s.revision_history_limit.value_or(10); }

struct RejectedRevision {
  Text revision, step, reason, message;
  WallTime time{};
  friend bool operator==(const RejectedRevision&, const RejectedRevision&) = default;
};
consteval auto describe(const RejectedRevision*) {
  using S = RejectedRevision;
  return object(
      "RejectedRevision is a revision that failed. It is not tried again until the annotation endstate.dev/retry names it.",
      field<&S::revision>("revision", "revision is the hash that identifies the revision.",
                          {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::step>("step", "step names the step of the rollout in which the revision was rejected.", text(63)),
      field<&S::reason>("reason", "reason is the cause as one CamelCase word. docs/runbook has a page for each reason.", text(128)),
      field<&S::message>("message",
                         "message is a human-readable explanation of the cause, for example which Machine and which package failed.",
                         text(1024)),
      field<&S::time>("time", "time is the time when the revision was rejected."));
}

enum class RolloutPhase : std::uint8_t { progressing, paused, rolling_back, rolled_back, complete };
consteval auto describe(const RolloutPhase*) {
  return names("RolloutPhase is the phase of a rollout.", "Progressing", "Paused", "RollingBack", "RolledBack", "Complete");
}

enum class ProbeResult : std::uint8_t { running, passed, failed };
consteval auto describe(const ProbeResult*) { return names("ProbeResult is the result of a probe.", "Running", "Passed", "Failed"); }
struct ProbeStatus {
  Text name, job, job_uid;
  std::optional<bool> waiting;
  ProbeResult result{};
  Text message;
  WallTime start_time{}, end_time{};
  std::int64_t attempts = 0;
  friend bool operator==(const ProbeStatus&, const ProbeStatus&) = default;
};
consteval auto describe(const ProbeStatus*) {
  using S = ProbeStatus;
  return object(
      "ProbeStatus is the state of a probe.", field<&S::name>("name", "name is the name of the probe.", slot_name),
      field<&S::job>("job",
                     "job is the name of the probe's Job. The Job is in the cluster of the Machines, in the namespace that has the same "
                     "name as that of the MachineSet.",
                     text(63)),
      field<&S::job_uid>("jobUID", "jobUID is the UID of the Job. It is empty until the Job has been seen.", text(64)),
      field<&S::waiting>("waiting",
                         "waiting says whether the probe waits for the first pod of the Job to run. The message has the cause. While it is "
                         "true, the end of the Job says nothing about the revision, and the probe doesn't fail."),
      field<&S::result>("result", "result is the result of the probe: Running (not decided yet), Passed or Failed.", {.required = true}),
      field<&S::message>("message", "message is a human-readable explanation of the result.", text(512)),
      field<&S::start_time>("startTime", "startTime is the time when endstate created the Job."),
      field<&S::end_time>("endTime", "endTime is the time when the probe passed or failed. It is not set before that."),
      field<&S::attempts>(
          "attempts", "attempts counts how often the Job was created. If it is deleted before it ends, it is created once more.", counter));
}
struct AnalysisStatus {
  Text step;
  WallTime start_time{};
  std::int64_t unhealthy = 0, restarts = 0;
  std::vector<CheckStatus> checks;
  std::vector<ProbeStatus> probes;
  friend bool operator==(const AnalysisStatus&, const AnalysisStatus&) = default;
};
consteval auto describe(const AnalysisStatus*) {
  using S = AnalysisStatus;
  return object(
      "AnalysisStatus is the state of the analysis of a step.", field<&S::step>("step", "step names the step that is analyzed.", slot_name),
      field<&S::start_time>(
          "startTime", "startTime is the time when the checks and probes began, after the pause of the step. It is not set before that."),
      field<&S::unhealthy>("unhealthy",
                           "unhealthy counts the Machines that became unavailable after they were available with the new revision. It is "
                           "counted only if the step has health limits.",
                           counter),
      field<&S::restarts>(
          "restarts",
          "restarts counts the unexpected reboots of the hosts of all updated Machines. It is counted only if the step has health limits.",
          counter),
      field<&S::checks>("checks", "checks lists the state of each check.", list(16, "name")),
      field<&S::probes>("probes", "probes lists the state of each probe.", list(8, "name")));
}

enum class PreflightCheck : std::uint8_t { artifacts_reachable, version_skew, cluster_healthy, budget_open, disk_room, boot_once };
consteval auto describe(const PreflightCheck*) {
  return names("PreflightCheck is a check that must pass before a rollout changes its first Machine.", "ArtifactsReachable", "VersionSkew",
               "ClusterHealthy", "BudgetOpen", "DiskRoom", "BootOnce");
}
enum class PreflightResult : std::uint8_t { pending, passed, failed, skipped };
consteval auto describe(const PreflightResult*) {
  return names("PreflightResult is the result of a pre-flight check.", "Pending", "Passed", "Failed", "Skipped");
}
struct PreflightStatus {
  PreflightCheck check{};
  PreflightResult result{};
  Text message;
  friend bool operator==(const PreflightStatus&, const PreflightStatus&) = default;
};
consteval auto describe(const PreflightStatus*) {
  using S = PreflightStatus;
  return object(
      "PreflightStatus is the state of one pre-flight check.",
      field<&S::check>("check",
                       "check names the check. ArtifactsReachable: new artifacts can be downloaded. VersionSkew: new kubelets "
                       "fit the version of the API server. ClusterHealthy: the Cluster is Ready. BudgetOpen: no change budget "
                       "blocks the rollout for long. DiskRoom: the hosts have enough free disk space. BootOnce: they would return from a "
                       "kernel that doesn't boot.",
                       {.required = true}),
      field<&S::result>("result",
                        "result is the result of the check. Skipped means that the check is not possible, or that the annotation "
                        "endstate.dev/skip-preflight of the MachineSet names it.",
                        {.required = true}),
      field<&S::message>("message", "message is a human-readable explanation of the result.", text(512)));
}

struct RolloutStatus {
  Text revision;
  RolloutPhase phase{};
  Text step, steps_hash, promoted_step, message;
  WallTime start_time{}, step_start_time{}, pause_start_time{}, last_progress_time{};
  std::int64_t target = 0, updated = 0, failed = 0, lost = 0;
  std::vector<PreflightStatus> preflight;
  std::optional<AnalysisStatus> analysis;
  std::optional<BlockedBy> blocked_by;
  std::optional<bool> aborted_in_pause{};
  friend bool operator==(const RolloutStatus&, const RolloutStatus&) = default;
};
consteval auto describe(const RolloutStatus*) {
  using S = RolloutStatus;
  return object(
      "RolloutStatus is the state of the rollout that is in progress, or of the last one.",
      field<&S::revision>("revision", "revision is the revision that the rollout brings the Machines to.",
                          {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::phase>("phase",
                       "phase is the phase of the rollout: Progressing, Paused (message says what it waits for), RollingBack, RolledBack "
                       "(all Machines have the old revision again) or Complete.",
                       {.required = true}),
      field<&S::step>("step", "step names the current step. It is empty before the first step and after the last one.", text(63)),
      field<&S::steps_hash>("stepsHash",
                            "stepsHash is a hash of spec.rollout.steps as they were when this status was computed. It shows whether the "
                            "steps have been edited since.",
                            text(63)),
      field<&S::promoted_step>("promotedStep", "promotedStep names the last step that was promoted by the annotation endstate.dev/promote.",
                               text(63)),
      field<&S::message>("message", "message is a human-readable description of what the rollout does or waits for.", text(1024)),
      field<&S::start_time>("startTime", "startTime is the time when the rollout began."),
      field<&S::step_start_time>("stepStartTime", "stepStartTime is the time when the current step began."),
      field<&S::pause_start_time>(
          "pauseStartTime",
          "pauseStartTime is the time when all Machines of the step were available and its pause began. It is not set before that."),
      field<&S::last_progress_time>(
          "lastProgressTime", "lastProgressTime is the time of the last progress. progressDeadlineSeconds is counted from this time."),
      field<&S::target>("target", "target is the number of Machines that have the new revision at the end of the current step.", counter),
      field<&S::updated>("updated", "updated is the number of Machines that have the new revision and are available.", counter),
      field<&S::failed>("failed", "failed is the number of Machines that failed to get the new revision.", counter),
      field<&S::lost>("lost",
                      "lost is the number of Machines whose host failed during the update. They can pause the rollout, but they do not "
                      "count against the revision.",
                      counter),
      field<&S::preflight>("preflight", "preflight lists the checks that must pass before the first Machine is changed.", list(8, "check")),
      field<&S::analysis>(
          "analysis", "analysis is the state of the analysis of the current step. It is not set if there is none or if it has not begun."),
      field<&S::blocked_by>(
          "blockedBy", "blockedBy says what the rollout is waiting for, for example a ChangeBudget. It is not set if nothing blocks it."),
      field<&S::aborted_in_pause>("abortedInPause",
                                  "abortedInPause says that the rollout was aborted while the set was paused, so its Machines go back in "
                                  "spite of the pause. It is not set once they are back or the set is resumed."));
}

enum class ChangeResult : std::uint8_t { none, complete, rolled_back, rejected, superseded };
consteval auto describe(const ChangeResult*) {
  return names("ChangeResult is the result of a change. It is empty while the change is in progress.", "", "Complete", "RolledBack",
               "Rejected", "Superseded");
}
struct MetricRecord {
  Text name, value;
  std::int64_t good = 0, bad = 0, inconclusive = 0;
  friend bool operator==(const MetricRecord&, const MetricRecord&) = default;
};
consteval auto describe(const MetricRecord*) {
  using S = MetricRecord;
  return object("MetricRecord records the answers to a metric check.", field<&S::name>("name", "name is the name of the check.", slot_name),
                field<&S::value>("value", "value is the last answer, as a decimal number.", text(64)),
                field<&S::good>("good", "good counts the answers that were good.", counter),
                field<&S::bad>("bad", "bad counts the answers that were bad.", counter),
                field<&S::inconclusive>("inconclusive", "inconclusive counts the answers that were neither good nor bad.", counter));
}
struct StepRecord {
  Text name;
  std::int64_t updated = 0, failed = 0;
  WallTime start_time{}, end_time{};
  std::vector<MetricRecord> metrics;
  std::vector<Text> probes;
  friend bool operator==(const StepRecord&, const StepRecord&) = default;
};
consteval auto describe(const StepRecord*) {
  using S = StepRecord;
  return object(
      "StepRecord records one step of a past rollout.", field<&S::name>("name", "name is the name of the step.", slot_name),
      field<&S::updated>("updated",
                         "updated is the number of Machines that had the new revision and were available at the end of the step.", counter),
      field<&S::failed>("failed", "failed is the number of Machines that had failed to get the new revision by the end of the step.",
                        counter),
      field<&S::start_time>("startTime", "startTime is the time when the step began."),
      field<&S::end_time>("endTime", "endTime is the time when the step ended."),
      field<&S::metrics>("metrics", "metrics lists the answers to the metric checks of the step.", list(16, "name")),
      field<&S::probes>("probes", "probes lists the results of the probes of the step, each as <name>=<result>.",
                        {.max_length = 128, .max_items = 8, .atomic = true}));
}
struct ChangeRecord {
  Text revision, from, field_manager, change, message;
  WallTime request_time{}, start_time{}, end_time{};
  ChangeResult result{};
  std::int64_t permits = 0;
  std::vector<PreflightCheck> skipped_preflight;
  std::vector<StepRecord> steps;
  friend bool operator==(const ChangeRecord&, const ChangeRecord&) = default;
};
consteval auto describe(const ChangeRecord*) {
  using S = ChangeRecord;
  return object(
      "ChangeRecord records one change of the template and its rollout.",
      field<&S::revision>("revision", "revision is the revision that the change led to.",
                          {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::from>("from", "from is the revision that the set had before the change.", text(63)),
      field<&S::field_manager>(
          "fieldManager",
          "fieldManager names the client that edited the template, as metadata.managedFields has it. It is empty if it is not known.",
          text(128)),
      field<&S::request_time>("requestTime",
                              "requestTime is the time of that edit, as metadata.managedFields has it. It is not set if it is not known."),
      field<&S::change>("change", "change describes for people what was changed, for example <slot>: <old version> -> <new version>.",
                        text(1024)),
      field<&S::start_time>("startTime", "startTime is the time when the rollout began."),
      field<&S::end_time>("endTime", "endTime is the time when the rollout ended. It is not set while the rollout is in progress."),
      field<&S::result>("result",
                        "result is the result of the rollout. Rejected becomes RolledBack when all Machines have the old revision again. "
                        "It is not set while the rollout is in progress."),
      field<&S::message>("message", "message is a human-readable explanation of the result.", text(1024)),
      field<&S::permits>("permits", "permits counts the Machines that the change budgets allowed to be changed for this rollout.", counter),
      field<&S::skipped_preflight>(
          "skippedPreflight",
          "skippedPreflight lists the pre-flight checks that were skipped because the annotation endstate.dev/skip-preflight named them.",
          {.max_items = 8, .set = true}),
      field<&S::steps>(
          "steps",
          "steps lists the steps of the rollout with their results. Those of old changes are removed if the history gets too large.",
          {.max_items = 20, .atomic = true}));
}

// The value of an annotation that was carried out is not carried out again when a GitOps tool restores the annotation. Flux does the same
// with status.lastHandledReconcileAt.
struct HandledWords {
  Text promote, reject, retry;
  friend bool operator==(const HandledWords&, const HandledWords&) = default;
};
consteval auto describe(const HandledWords*) {
  using S = HandledWords;
  return object(
      "HandledWords holds the last values of one-time annotations that endstate has carried out.",
      field<&S::promote>("promote", "promote is the last value of the annotation endstate.dev/promote that was carried out.", text(253)),
      field<&S::reject>("reject", "reject is the last value of the annotation endstate.dev/reject that was carried out.", text(253)),
      field<&S::retry>("retry", "retry is the last value of the annotation endstate.dev/retry that was carried out.", text(253)));
}

struct ChannelPackages {
  std::vector<PackageSlot> packages, current_packages;
  bool reached = false;
  WallTime reached_time{};
  std::optional<std::int64_t> serving{};
  Text behind{};
  HealthNote health{};
  friend bool operator==(const ChannelPackages&, const ChannelPackages&) = default;
};
consteval auto describe(const ChannelPackages*) {
  using S = ChannelPackages;
  return object(
      "ChannelPackages describes the packages of a set that come from its Cluster's ReleaseChannel.",
      field<&S::packages>("packages", "packages lists the versions that stand for fromChannel in updateRevision.", list(32, "name")),
      field<&S::current_packages>("currentPackages", "currentPackages lists the versions that currentRevision has in these slots.",
                                  list(32, "name")),
      field<&S::reached>("reached", "reached says whether the rollout of the versions in packages has ended."),
      field<&S::reached_time>("reachedTime", "reachedTime is the time at which it ended."),
      field<&S::serving>("serving", "serving is the number of Machines that run these versions and take pods, once they are reached.",
                         counter),
      field<&S::behind>("behind", "behind names the Machines whose hosts still have other versions, once these are reached.", text(512)),
      field<&S::health>("health", "health says whether more than a tenth of the Machines have become unhealthy with these versions."));
}

struct MachineSetStatus {
  std::optional<std::int64_t> observed_generation;
  std::int64_t replicas = 0, ready_replicas = 0, available_replicas = 0, up_to_date_replicas = 0;
  Text current_revision, update_revision;
  std::vector<RejectedRevision> rejected_revisions;
  std::optional<RolloutStatus> rollout;
  HandledWords handled;
  Text selector;
  std::vector<ChangeRecord> history;
  std::vector<Condition> conditions;
  std::optional<std::int64_t> desired_replicas{};
  Text timeouts_hash{};
  std::optional<ChannelPackages> channel{};
  std::optional<std::int64_t> next_ordinal{};
  friend bool operator==(const MachineSetStatus&, const MachineSetStatus&) = default;
};
consteval auto describe(const MachineSetStatus*) {
  using S = MachineSetStatus;
  return object(
      "MachineSetStatus is the observed state of a MachineSet.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::replicas>("replicas", "replicas is the number of Machines that the set has, including those that are being deleted.",
                          counter),
      field<&S::desired_replicas>(
          "desiredReplicas",
          "desiredReplicas is the last value of spec.replicas that endstate has acted on. It applies while that field is left out.",
          counter),
      field<&S::ready_replicas>("readyReplicas", "readyReplicas is the number of Machines whose condition Ready is True.", counter),
      field<&S::available_replicas>(
          "availableReplicas", "availableReplicas is the number of Machines that have been Ready for at least minReadySeconds.", counter),
      field<&S::up_to_date_replicas>("upToDateReplicas", "upToDateReplicas is the number of Machines that have reached updateRevision.",
                                     counter),
      field<&S::current_revision>("currentRevision",
                                  "currentRevision is the revision of the last complete rollout. A rollback goes back to it.", text(63)),
      field<&S::update_revision>("updateRevision", "updateRevision is the revision of the current template.", text(63)),
      field<&S::rejected_revisions>("rejectedRevisions",
                                    "rejectedRevisions lists the revisions that were rejected, the newest last. At most 20 are kept.",
                                    list(20, "revision")),
      field<&S::rollout>("rollout", "rollout is the state of the rollout that is in progress, or of the last one."),
      field<&S::handled>("handled",
                         "handled holds the last values of one-time annotations that were carried out. The same value is not carried out "
                         "again, even if a tool restores the annotation. To repeat a request, append @ and any text to its value."),
      field<&S::timeouts_hash>("timeoutsHash",
                               "timeoutsHash is a hash of the time limits that all Machines of the set have been given. It shows whether "
                               "they have been edited since.",
                               text(63)),
      field<&S::next_ordinal>("nextOrdinal",
                              "nextOrdinal is the number from which the name of the next Machine is made. It only rises, so that no "
                              "name is used twice.",
                              counter),
      field<&S::selector>("selector", "selector is spec.selector in text form. The scale subresource uses it.", text(4096)),
      field<&S::channel>("channel", "channel describes the packages that say fromChannel. It is not set if there are none."),
      field<&S::history>("history", "history lists the last 20 changes of the template, the newest last.",
                         {.max_items = 20, .atomic = true}),
      field<&S::conditions>("conditions",
                            "conditions lists the conditions of the MachineSet: Ready, Reconciling, Stalled, Available, RollingOut, "
                            "ScalingUp, ScalingDown and UpToDate. ReplicaFailure, Paused and Subscribed are set only while they apply.",
                            condition_list));
}

struct MachineSet {
  ObjectMeta metadata;
  MachineSetSpec spec;
  MachineSetStatus status;
  friend bool operator==(const MachineSet&, const MachineSet&) = default;
};
consteval auto describe(const MachineSet*) {
  using T = MachineSet;
  return object(
             "MachineSet keeps a number of identical Machines in a cluster. A change of the template is applied to them step by step, and "
             "is rolled back automatically if it fails.",
             field<&T::metadata>("metadata", "metadata is the standard object metadata."),
             field<&T::spec>("spec", "spec is the desired state of the MachineSet.", {.required = true}),
             field<&T::status>("status", "status is the observed state of the MachineSet. It is written by endstate."))
      .check("size(self.metadata.name) <= 50", "a MachineSet's name begins its Machines' names and must be at most 50 characters");
}
// Returns the number of Machines that the set should have. An omission of spec.replicas changes nothing.
inline std::int64_t replicas(const MachineSet& s) { return s.spec.replicas.value_or(s.status.desired_replicas.value_or(1)); }
constexpr Resource resource(const MachineSet*) { return api("machinesets", "MachineSet", true); }
inline constexpr Column machine_set_columns[] = {
    {"Cluster", "string", ".spec.clusterName", "The Cluster that the Machines join."},
    {"Desired", "integer", ".spec.replicas", "The number of Machines that the set should have."},
    {"Current", "integer", ".status.replicas", "The number of Machines that the set has."},
    {"Ready", "integer", ".status.readyReplicas", "The number of Machines that are Ready."},
    {"Available", "integer", ".status.availableReplicas", "The number of Machines that have been Ready for at least minReadySeconds."},
    {"Up-to-date", "integer", ".status.upToDateReplicas", "The number of Machines that have the revision of the current template."},
    {"Rollout", "string", ".status.rollout.phase", "The phase of the rollout."},
    {"Step", "string", ".status.rollout.step", "The current step of the rollout."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the MachineSet was created."},
    {"Message", "string", ".status.conditions[?(@.type==\"Reconciling\")].message", "What the set is working on, or waiting for."},
    {"Revision", "string", ".status.updateRevision", "The revision of the current template.", 1},
    {"Old revision", "string", ".status.currentRevision", "The revision of the last complete rollout.", 1},
    {"Rejected", "string", ".status.rejectedRevisions[*].revision", "The revisions that were rejected.", 1},
    {"Blocked by", "string", ".status.rollout.blockedBy.message", "What the rollout is waiting for.", 1},
};
constexpr Crd crd(const MachineSet*) {
  return {.singular = "machineset",
          .short_name = "ems",
          .category = category,
          .columns = machine_set_columns,
          .scale_spec = ".spec.replicas",
          .scale_status = ".status.replicas",
          .scale_selector = ".status.selector"};
}

}  // namespace endstate::v1alpha1
