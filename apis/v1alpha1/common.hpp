// Several kinds share these types and bounds: references, selectors, taints and metric checks.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/base/crd.hpp"
#include "reconcile/base/describe.hpp"
#include "reconcile/base/resource.hpp"
#include "reconcile/kube/meta.hpp"

namespace endstate::v1alpha1 {

using reconcile::Boxed, reconcile::SharedList;
using reconcile::Column, reconcile::Condition, reconcile::ConditionStatus, reconcile::Crd, reconcile::IntOrPercent, reconcile::Json,
    reconcile::JsonOf, reconcile::Labels, reconcile::ObjectMeta, reconcile::Resource, reconcile::Rules, reconcile::Text,
    reconcile::WallTime;
using reconcile::field, reconcile::names, reconcile::object;
void described_once(const auto*);  // defined in described.cpp

// All fields have bounds. The API server needs the bounds of strings to estimate the cost of CEL rules. Bounds also keep objects far below
// etcd's limit of 1.5 MiB.
inline constexpr std::string_view dns_subdomain = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";  // RFC 1123
inline constexpr std::string_view dns_label = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$";
// Kubernetes checks labels and taints by the same patterns (k8s.io/apimachinery/pkg/util/validation: IsQualifiedName,
// IsValidLabelValue).
inline constexpr std::string_view label_value = "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$";
inline constexpr std::string_view qualified_name =
    "^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$";
inline constexpr reconcile::Cel label_keys{
    "self.all(k, size(k) <= 317 && "
    "k.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))",
    "a label's key is a name of at most 63 letters, digits, '-', '_', '.', perhaps behind a DNS name and '/': example.com/team"};
inline constexpr std::string_view percent_pattern = "^(100|[1-9]?[0-9])%$";
inline constexpr std::string_view condition_type_pattern = "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9][-A-Za-z0-9_.]*$";
inline constexpr Rules object_name{.max_length = 253, .pattern = dns_subdomain};  // the name of another object
inline constexpr Rules required_name{.required = true, .min_length = 1, .max_length = 253, .pattern = dns_subdomain};
inline constexpr Rules slot_name{.required = true, .min_length = 1, .max_length = 63, .pattern = dns_label};  // the key of a map list
inline constexpr Rules condition_list{.max_items = 64, .list_key = "type"};
inline constexpr Rules share{.minimum = 0, .maximum = 100'000, .max_length = 4, .pattern = percent_pattern};  // an IntOrPercent
inline constexpr Rules kubernetes_number{
    .max_length = 32,
    .cel = {{{"self.matches('^v(0|[1-9][0-9]{0,3})([.](0|[1-9][0-9]{0,3})){2}(-(alpha|beta|rc)[.][0-9]{1,3})?$')",
              "a version of Kubernetes has a v and all three numbers, like v1.37.3"}}}};
inline constexpr Rules counter{.minimum = 0};
// The observedGeneration of a kind that a loop reports on. For kstatus, and so for Flux, an object without one is ready.
inline constexpr Rules reported_generation{.minimum = -1, .initial = -1};
consteval Rules text(std::int64_t max_length) { return {.max_length = max_length}; }
consteval Rules list(std::int64_t max_items, std::string_view key) { return {.max_items = max_items, .list_key = key}; }
// For what every machine has, and is written often (docs/decisions/0018-what-a-write-costs.md). Also for a part of a status that can
// become {}: server-side apply would turn it into null when it takes the last field away, and then refuse the status.
consteval Rules whole(Rules rules = {}) {
  rules.whole = true;
  return rules;
}
consteval Rules duration(std::int64_t minimum, std::int64_t maximum) { return {.minimum = minimum, .maximum = maximum}; }
// In a map of labels each value has the maximum length of a label's value.
consteval Rules label_map(std::int64_t max_entries) { return {.max_length = 63, .max_properties = max_entries}; }
consteval Resource api(std::string_view plural, std::string_view kind, bool namespaced) {
  return {group, version, plural, kind, namespaced};
}

struct NameRef {
  Text name;
  friend bool operator==(const NameRef&, const NameRef&) = default;
};
consteval auto describe(const NameRef*) {
  return object("NameRef refers to another object by its name.",
                field<&NameRef::name>("name", "name is the name of the object that is referred to.", required_name));
}

struct PackageSlot {
  Text name;
  NameRef version_ref;
  friend bool operator==(const PackageSlot&, const PackageSlot&) = default;
};
consteval auto describe(const PackageSlot*) {
  return object("PackageSlot is a named place for one package on a host.",
                field<&PackageSlot::name>("name",
                                          "name is the name of the slot and the key of the list. It stays the same when the package is "
                                          "upgraded; an upgrade changes versionRef.",
                                          slot_name),
                field<&PackageSlot::version_ref>(
                    "versionRef", "versionRef refers to the MachinePackageVersion that is installed in the slot.", {.required = true}));
}

// Returns the version in the slot of that name, or an empty text if there is no such slot.
inline Text version_in(const std::vector<PackageSlot>& slots, const Text& name) {
  for (const auto& slot : slots)
    if (slot.name == name) return slot.version_ref.name;
  return {};
}

// The status of a package version lists its users as ObjectRefs.
struct ObjectRef {
  Text kind, name_space, name;
  friend bool operator==(const ObjectRef&, const ObjectRef&) = default;
};
consteval auto describe(const ObjectRef*) {
  return object("ObjectRef identifies another object.",
                field<&ObjectRef::kind>("kind", "kind is the kind of the object.", {.required = true, .min_length = 1, .max_length = 63}),
                field<&ObjectRef::name_space>(
                    "namespace", "namespace is the namespace of the object. It is empty for cluster-scoped objects.", text(63)),
                field<&ObjectRef::name>("name", "name is the name of the object.", required_name));
}

enum class SelectorOperator : std::uint8_t { in, not_in, exists, does_not_exist };
consteval auto describe(const SelectorOperator*) {
  return names("SelectorOperator says how the value of a label is compared with the given values.", "In", "NotIn", "Exists",
               "DoesNotExist");
}
struct SelectorRequirement {
  Text key;
  SelectorOperator operator_{};
  std::vector<Text> values;
  friend bool operator==(const SelectorRequirement&, const SelectorRequirement&) = default;
};
consteval auto describe(const SelectorRequirement*) {
  return object("SelectorRequirement describes a requirement that one label of an object must meet.",
                field<&SelectorRequirement::key>("key", "key is the key of the label.",
                                                 {.required = true, .min_length = 1, .max_length = 317}),
                field<&SelectorRequirement::operator_>(
                    "operator",
                    "operator says how the label is compared with values. Exists and DoesNotExist only check whether the label is there.",
                    {.required = true}),
                field<&SelectorRequirement::values>("values",
                                                    "values lists the values that the label is compared with. In requires one of them, and "
                                                    "NotIn none of them. It must be empty for Exists and DoesNotExist.",
                                                    {.max_length = 63, .max_items = 32, .atomic = true}))
      .check("self.operator in ['In', 'NotIn'] ? has(self.values) && size(self.values) > 0 : !has(self.values) || size(self.values) == 0",
             "values must be given for In and NotIn, and must not be given for Exists and DoesNotExist");
}
// LabelSelector works like metav1.LabelSelector: an object must meet all requirements, and an empty selector matches every object.
struct LabelSelector {
  Labels match_labels;
  std::vector<SelectorRequirement> match_expressions;
  friend bool operator==(const LabelSelector&, const LabelSelector&) = default;
};
consteval auto describe(const LabelSelector*) {
  return object("LabelSelector selects objects by their labels. An empty selector selects all objects.",
                field<&LabelSelector::match_labels>("matchLabels", "matchLabels maps the keys of labels to the values that they must have.",
                                                    label_map(16)),
                field<&LabelSelector::match_expressions>(
                    "matchExpressions", "matchExpressions lists further requirements on labels. An object must meet all of them.",
                    {.max_items = 16, .atomic = true}));
}
bool matches(const LabelSelector& selector, const Labels& labels);

struct HealthNote {
  Text problem;
  WallTime since{};
  friend bool operator==(const HealthNote&, const HealthNote&) = default;
};
consteval auto describe(const HealthNote*) {
  return object(
      "HealthNote says whether something that a release has changed is healthy.",
      field<&HealthNote::problem>("problem", "problem says what is wrong. It is empty while nothing is wrong.", {.max_length = 512}),
      field<&HealthNote::since>("since", "since is the time at which the problem began, or at which the last one ended."));
}
// Returns the note after a look that has found this problem, or none.
inline HealthNote noted(const HealthNote& before, Text problem, WallTime now) {
  const auto since = problem.empty() == before.problem.empty() ? before.since : now;
  return {std::move(problem), since};
}

// When an object waits for something, its status says in a BlockedBy what it waits for.
struct BlockedBy {
  Text kind, name, reason, message;
  WallTime since{};
  friend bool operator==(const BlockedBy&, const BlockedBy&) = default;
};
consteval auto describe(const BlockedBy*) {
  return object(
      "BlockedBy describes what prevents an object from making progress.",
      field<&BlockedBy::kind>("kind", "kind is the kind of the object that prevents progress, e.g. ChangeBudget or Pod.", text(63)),
      field<&BlockedBy::name>("name", "name is the name of the object that prevents progress, with its namespace in front if it has one.",
                              text(317)),
      field<&BlockedBy::reason>(
          "reason", "reason is a CamelCase word that says why there is no progress. Each reason has a page in docs/runbook.", text(128)),
      field<&BlockedBy::message>("message", "message is a human-readable explanation of the reason.", text(1024)),
      field<&BlockedBy::since>("since", "since is the time from which the object has been blocked."));
}

enum class TaintEffect : std::uint8_t { no_schedule, prefer_no_schedule, no_execute };
consteval auto describe(const TaintEffect*) {
  return names("TaintEffect says what happens to pods that don't tolerate a taint.", "NoSchedule", "PreferNoSchedule", "NoExecute");
}
struct NodeTaint {
  Text key, value;
  TaintEffect effect{};
  friend bool operator==(const NodeTaint&, const NodeTaint&) = default;
};
consteval auto describe(const NodeTaint*) {
  return object("NodeTaint describes a taint of a Node.",
                field<&NodeTaint::key>("key", "key is the key of the taint. Keys that begin with endstate.dev/ are reserved.",
                                       {.required = true, .min_length = 1, .max_length = 317, .pattern = qualified_name}),
                field<&NodeTaint::value>("value", "value is the value of the taint.", {.max_length = 63, .pattern = label_value}),
                field<&NodeTaint::effect>("effect", "effect says what happens to pods that don't tolerate the taint.", {.required = true}))
      .check("!self.key.startsWith('endstate.dev/')", "taints endstate.dev/... are endstate's own; choose another key");
}

struct ReadinessGate {
  Text condition_type;
  friend bool operator==(const ReadinessGate&, const ReadinessGate&) = default;
};
consteval auto describe(const ReadinessGate*) {
  return object(
      "ReadinessGate names a condition that must be True before pods are scheduled on a machine.",
      field<&ReadinessGate::condition_type>(
          "conditionType",
          "conditionType is the type of the condition. The condition can come from the Node, from the agent's report, from a ConfigMap "
          "with the label endstate.dev/condition-for, or from pods of a DaemonSet with the label endstate.dev/readiness-gate.",
          {.required = true, .min_length = 1, .max_length = 316, .pattern = condition_type_pattern}));
}

enum class CheckOperator : std::uint8_t { greater_or_equal, greater, less_or_equal, less };
consteval auto describe(const CheckOperator*) {
  return names("CheckOperator says how a measured value must compare with the threshold.", "GreaterOrEqual", "Greater", "LessOrEqual",
               "Less");
}
enum class OnNoData : std::uint8_t { pause, fail, ignore };
consteval auto describe(const OnNoData*) {
  return names("OnNoData says how an answer without data counts. Pause counts it as inconclusive, Fail as bad, and Ignore as good.",
               "Pause", "Fail", "Ignore");
}
// A MetricCheck is queried repeatedly. An answer is good if it passes the threshold, inconclusive if it is between the two thresholds or
// has no data, and bad otherwise. If there is no reply, or the reply isn't exactly one number, it is an error.
struct MetricCheck {
  Text name;
  NameRef source_ref;
  Text query;
  CheckOperator operator_{};
  Text threshold, failure_threshold;
  std::optional<std::chrono::seconds> interval;
  std::optional<std::int64_t> count, failure_limit, inconclusive_limit, error_limit;
  std::optional<OnNoData> on_no_data;
  friend bool operator==(const MetricCheck&, const MetricCheck&) = default;
};
consteval auto describe(const MetricCheck*) {
  return object(
      "MetricCheck describes a query that is sent to a MetricSource repeatedly, and which answers are good.",
      field<&MetricCheck::name>("name", "name is the name of the check. It identifies the check in the status.", slot_name),
      field<&MetricCheck::source_ref>("sourceRef",
                                      "sourceRef refers to the MetricSource that is queried. It must be in the namespace of the MachineSet "
                                      "or, for a ChangeBudget, of the Cluster. For a ReleaseChannel it is looked for in "
                                      "endstate-system, and then in the namespace of each Cluster.",
                                      {.required = true}),
      field<&MetricCheck::query>(
          "query",
          "query is the query in the language of the source (PromQL). The answer must be exactly one number. The variables $(namespace), "
          "$(cluster), $(set), $(revision) and $(step) are replaced; a ChangeBudget and a ReleaseChannel know only the first two.",
          {.required = true, .min_length = 1, .max_length = 4096}),
      field<&MetricCheck::operator_>(
          "operator",
          "operator says how the answer must compare with threshold to be good, e.g. LessOrEqual if it must not exceed threshold.",
          {.required = true}),
      field<&MetricCheck::threshold>("threshold", "threshold is the decimal number, written as a string, that the answer is compared with.",
                                     {.required = true, .min_length = 1, .max_length = 32, .pattern = "^-?[0-9]+(\\.[0-9]+)?$"}),
      field<&MetricCheck::failure_threshold>(
          "failureThreshold",
          "failureThreshold is a second decimal number, written as a string. An answer that misses threshold but not failureThreshold is "
          "inconclusive instead of bad. When it is left out, every answer that misses threshold is bad.",
          {.max_length = 32, .pattern = "^-?[0-9]+(\\.[0-9]+)?$"}),
      field<&MetricCheck::interval>("intervalSeconds", "intervalSeconds is the time between two queries in seconds. Defaults to 60.",
                                    duration(5, 86'400)),
      field<&MetricCheck::count>("count",
                                 "count is the number of good answers after which the check has passed. In a ChangeBudget one good answer "
                                 "is enough. Defaults to 5.",
                                 duration(1, 1000)),
      field<&MetricCheck::failure_limit>(
          "failureLimit", "failureLimit is the number of bad answers that are tolerated. One more makes the check fail. Defaults to 0.",
          duration(0, 1000)),
      field<&MetricCheck::inconclusive_limit>("inconclusiveLimit",
                                              "inconclusiveLimit is the number of inconclusive answers that are tolerated. One more makes "
                                              "the check inconclusive, which pauses a rollout until a person decides. Defaults to 3.",
                                              duration(0, 1000)),
      field<&MetricCheck::error_limit>(
          "errorLimit",
          "errorLimit is the number of consecutive errors that are tolerated, e.g. queries without a reply. One more makes the check "
          "inconclusive, which pauses a rollout until a person decides. Defaults to 4.",
          duration(0, 1000)),
      field<&MetricCheck::on_no_data>("onNoData",
                                      "onNoData says how an empty answer or NaN counts. Pause counts it as inconclusive, Fail as bad, and "
                                      "Ignore as good. Defaults to Pause."));
}
inline std::chrono::seconds interval(const MetricCheck& c) { return c.interval.value_or(std::chrono::seconds(60)); }
inline std::int64_t count(const MetricCheck& c) { return c.count.value_or(5); }
inline std::int64_t failure_limit(const MetricCheck& c) { return c.failure_limit.value_or(0); }
inline std::int64_t inconclusive_limit(const MetricCheck& c) { return c.inconclusive_limit.value_or(3); }
inline std::int64_t error_limit(const MetricCheck& c) { return c.error_limit.value_or(4); }
inline OnNoData on_no_data(const MetricCheck& c) { return c.on_no_data.value_or(OnNoData::pause); }

// The result of a check is stored in the status, because plans decide by it.
enum class CheckResult : std::uint8_t { running, passed, failed, inconclusive };
consteval auto describe(const CheckResult*) {
  return names(
      "CheckResult is the current result of a check. Inconclusive means that too many answers were unclear or missing, and that a person "
      "must decide.",
      "Running", "Passed", "Failed", "Inconclusive");
}
struct CheckStatus {
  Text name;
  CheckResult result{};
  Text value, message;                                           // value is empty if there is no answer yet, or it is no number
  std::int64_t good = 0, bad = 0, inconclusive = 0, errors = 0;  // errors counts consecutive errors
  WallTime time{};                                               // when the last answer came
  friend bool operator==(const CheckStatus&, const CheckStatus&) = default;
};
consteval auto describe(const CheckStatus*) {
  using S = CheckStatus;
  return object(
      "CheckStatus describes the current result of a MetricCheck.", field<&S::name>("name", "name is the name of the check.", slot_name),
      field<&S::result>("result",
                        "result is the current result of the check. Inconclusive means that too many answers were unclear or missing, and "
                        "that a person must decide.",
                        {.required = true}),
      field<&S::value>(
          "value",
          "value is the last answer as a decimal number. It is empty when there is no answer yet or when the answer was not a number.",
          text(64)),
      field<&S::message>("message", "message is a human-readable explanation of the last answer.", text(512)),
      field<&S::good>("good", "good is the number of good answers.", counter),
      field<&S::bad>("bad", "bad is the number of bad answers.", counter),
      field<&S::inconclusive>("inconclusive", "inconclusive is the number of inconclusive answers.", counter),
      field<&S::errors>("errors", "errors is the number of consecutive errors.", counter),
      field<&S::time>("time", "time is the time of the last answer."));
}

}  // namespace endstate::v1alpha1
