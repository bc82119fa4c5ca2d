// ChangeBudget limits how much may change at once in the clusters that it selects.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

// These are all operations that the guard knows. Their names are in names.hpp, namespace operation.
enum class BudgetOperation : std::uint8_t {
  machine_create,
  machine_update,
  machine_rollback,
  machine_repair,
  machine_reinstall,
  machine_delete,
  close_scheduling,
  control_plane_update,
  control_plane_rollback,
  certificate_rotation,
  teardown,
  control_plane_repair
};
consteval auto describe(const BudgetOperation*) {
  return names("BudgetOperation is a kind of operation that a ChangeBudget can limit.", operation::machine_create,
               operation::machine_update, operation::machine_rollback, operation::machine_repair, operation::machine_reinstall,
               operation::machine_delete, operation::close_scheduling, operation::control_plane_update, operation::control_plane_rollback,
               operation::certificate_rotation, operation::teardown, operation::control_plane_repair);
}
inline constexpr Rules operation_list{.required = true, .min_items = 1, .max_items = 12, .set = true};

enum class LimitScope : std::uint8_t { cluster, failure_domain };
consteval auto describe(const LimitScope*) {
  return names("LimitScope says for which Machines operations are counted together.", "Cluster", "FailureDomain");
}

struct BudgetWindow {
  std::chrono::seconds duration{};
  std::int64_t max = 0;
  friend bool operator==(const BudgetWindow&, const BudgetWindow&) = default;
};
consteval auto describe(const BudgetWindow*) {
  return object(
      "BudgetWindow limits how many operations may begin in a sliding window of time.",
      field<&BudgetWindow::duration>("durationSeconds", "durationSeconds is the length of the window, in seconds.",
                                     {.required = true, .minimum = 1, .maximum = 604'800}),
      field<&BudgetWindow::max>("max", "max is the number of operations that may begin in any period of that length. 0 allows none.",
                                {.required = true, .minimum = 0, .maximum = 1'000'000}));
}

struct BudgetLimit {
  Text name;
  std::vector<BudgetOperation> operations;
  std::optional<LimitScope> scope;
  std::vector<BudgetWindow> windows;
  std::optional<IntOrPercent> max_concurrent;
  friend bool operator==(const BudgetLimit&, const BudgetLimit&) = default;
};
consteval auto describe(const BudgetLimit*) {
  using S = BudgetLimit;
  return object("BudgetLimit limits how many operations may be in progress at the same time, or may begin in a period of time.",
                field<&S::name>("name", "name is the name of the limit. It is shown when the limit blocks an operation.", slot_name),
                field<&S::operations>("operations", "operations lists the kinds of operations that the limit counts.", operation_list),
                field<&S::scope>("scope",
                                 "scope says which operations are counted together. Cluster: all operations in a cluster. FailureDomain: "
                                 "the operations in each failure domain of a cluster. Defaults to Cluster."),
                field<&S::windows>(
                    "windows",
                    "windows lists sliding windows of time, each with the number of operations that may begin in it. All of them apply. "
                    "Rollbacks and certificate rotations are counted but never blocked. If it is empty, only maxConcurrent applies.",
                    {.max_items = 8,
                     .atomic = true,
                     .cel = {{{"self.all(w, self.exists_one(o, o.durationSeconds == w.durationSeconds))",
                               "two windows have the same durationSeconds: keep one of them"}}}}),
                field<&S::max_concurrent>("maxConcurrent",
                                          "maxConcurrent limits how many operations may be in progress at the same time. It is a number, "
                                          "or a percentage of the Machines in the scope, rounded up. If it is not set, only windows apply.",
                                          share))
      .check("(has(self.windows) && size(self.windows) > 0) || has(self.maxConcurrent)",
             "a limit needs windows or maxConcurrent: without them it limits nothing");
}
inline LimitScope scope(const BudgetLimit& l) { return l.scope.value_or(LimitScope::cluster); }

enum class ScheduleType : std::uint8_t { allow, deny };
consteval auto describe(const ScheduleType*) {
  return names("ScheduleType says what a schedule does while it is active.", "Allow", "Deny");
}
struct BudgetSchedule {
  Text name;
  ScheduleType type{};
  Text cron, time_zone;
  std::chrono::seconds duration{};
  std::vector<BudgetOperation> operations;
  friend bool operator==(const BudgetSchedule&, const BudgetSchedule&) = default;
};
consteval auto describe(const BudgetSchedule*) {
  using S = BudgetSchedule;
  return object(
      "BudgetSchedule defines times at which operations may or may not start. It never blocks rollbacks and certificate rotations.",
      field<&S::name>("name", "name is the name of the schedule. It is shown when the schedule blocks an operation.", slot_name),
      field<&S::type>("type",
                      "type says what the schedule does. Allow: the operations may start only while it, or another schedule of type Allow "
                      "that lists them, is active. Deny: the operations may not start while it is active.",
                      {.required = true}),
      field<&S::cron>("cron",
                      "cron says when the schedule becomes active. It has the five fields of crontab: minute, hour, day of month, month "
                      "and day of week.",
                      {.required = true, .min_length = 9, .max_length = 128, .pattern = "^[^ ]+( [^ ]+){4}$"}),
      field<&S::time_zone>("timeZone", "timeZone is the IANA name of the time zone of cron, for example Europe/Berlin. Defaults to UTC.",
                           text(64)),
      field<&S::duration>("durationSeconds", "durationSeconds is the number of seconds that the schedule stays active each time.",
                          {.required = true, .minimum = 60, .maximum = 604'800}),
      field<&S::operations>("operations", "operations lists the kinds of operations that the schedule applies to.", operation_list));
}

struct FailureLimit {
  std::int64_t max = 0;
  std::chrono::seconds duration{};
  friend bool operator==(const FailureLimit&, const FailureLimit&) = default;
};
consteval auto describe(const FailureLimit*) {
  return object(
      "FailureLimit limits how many operations on Machines may fail in a sliding window of time.",
      field<&FailureLimit::max>("max", "max is the number of operations that may fail in the window. If more fail, the breaker opens.",
                                {.required = true, .minimum = 0, .maximum = 100'000}),
      field<&FailureLimit::duration>("durationSeconds", "durationSeconds is the length of the window, in seconds.",
                                     {.required = true, .minimum = 1, .maximum = 604'800}));
}
enum class BreakerReset : std::uint8_t { manual, automatic };
consteval auto describe(const BreakerReset*) { return names("BreakerReset says how an open breaker is closed.", "Manual", "Automatic"); }
struct Breaker {
  std::vector<MetricCheck> checks;
  std::optional<FailureLimit> failures;
  std::optional<BreakerReset> reset;
  std::optional<std::chrono::seconds> cooldown;
  std::optional<std::int64_t> trials;
  friend bool operator==(const Breaker&, const Breaker&) = default;
};
consteval auto describe(const Breaker*) {
  return object(
      "Breaker stops all changes in a cluster, except rollbacks and certificate rotations, when the cluster gets worse.",
      field<&Breaker::checks>("checks",
                              "checks lists queries to metric sources in the namespace of the Cluster. The breaker opens when one of them "
                              "fails. A check without a recent and clear answer blocks changes, but does not open the breaker.",
                              list(16, "name")),
      field<&Breaker::failures>("failures",
                                "failures limits how many operations on Machines may fail in a period of time. The breaker opens when more "
                                "fail. If it is not set, failures do not open the breaker."),
      field<&Breaker::reset>(
          "reset",
          "reset says how an open breaker is closed. Manual: by the annotation endstate.dev/reset-breaker on the ChangeBudget, with the "
          "value <namespace>/<cluster>. Automatic: after cooldownSeconds and some successful trials. Defaults to Manual."),
      field<&Breaker::cooldown>("cooldownSeconds",
                                "cooldownSeconds is the number of seconds after which an open breaker with reset Automatic becomes "
                                "HalfOpen. It stays open while a check fails. Defaults to 600.",
                                duration(1, 604'800)),
      field<&Breaker::trials>("trials",
                              "trials is the number of operations that a HalfOpen breaker allows. If all of them succeed, the breaker "
                              "closes. If one of them fails, it opens again. Defaults to 1.",
                              duration(1, 1000)));
}
inline BreakerReset reset(const Breaker& b) { return b.reset.value_or(BreakerReset::manual); }
inline std::chrono::seconds cooldown(const Breaker& b) { return b.cooldown.value_or(std::chrono::seconds(600)); }
inline std::int64_t trials(const Breaker& b) { return b.trials.value_or(1); }

struct ChangeBudgetSpec {
  LabelSelector cluster_selector;
  std::optional<IntOrPercent> max_unavailable;
  std::vector<BudgetLimit> limits;
  std::vector<BudgetSchedule> schedules;
  std::optional<Breaker> breaker;
  friend bool operator==(const ChangeBudgetSpec&, const ChangeBudgetSpec&) = default;
};
consteval auto describe(const ChangeBudgetSpec*) {
  using S = ChangeBudgetSpec;
  return object(
      "ChangeBudgetSpec defines how much may change at the same time. An operation must be allowed by all ChangeBudgets that select its "
      "Cluster.",
      field<&S::cluster_selector>("clusterSelector",
                                  "clusterSelector selects the Clusters that the budget applies to, by their labels. If it is empty, the "
                                  "budget applies to all Clusters."),
      field<&S::max_unavailable>("maxUnavailable",
                                 "maxUnavailable limits how many Machines of each selected Cluster may be unavailable at the same time, "
                                 "whatever the cause. It is a number, or a percentage of the Machines in service, rounded down but at "
                                 "least 1. If it is not set, this budget does not limit them.",
                                 share),
      field<&S::limits>("limits",
                        "limits lists limits for operations that are in progress or begin in a period of time. Each selected Cluster is "
                        "counted separately.",
                        list(16, "name")),
      field<&S::schedules>("schedules",
                           "schedules lists times at which operations may or may not start. If it is empty, they may start at any time.",
                           list(16, "name")),
      field<&S::breaker>(
          "breaker",
          "breaker defines when changes in a cluster are stopped because the cluster gets worse. If it is not set, they are not stopped."));
}

struct WindowUsage {
  std::chrono::seconds duration{};
  std::int64_t used = 0;
  friend bool operator==(const WindowUsage&, const WindowUsage&) = default;
};
consteval auto describe(const WindowUsage*) {
  return object(
      "WindowUsage says how many operations are counted in one window of a limit.",
      field<&WindowUsage::duration>("durationSeconds", "durationSeconds is the length of the window, in seconds. It identifies the window.",
                                    {.minimum = 0}),
      field<&WindowUsage::used>("used",
                                "used is the number of operations that are counted in the window. If the scope is FailureDomain, it is the "
                                "highest number of all failure domains.",
                                counter));
}
struct LimitUsage {
  Text cluster, limit;
  std::int64_t in_flight = 0;
  std::vector<WindowUsage> windows;
  friend bool operator==(const LimitUsage&, const LimitUsage&) = default;
};
consteval auto describe(const LimitUsage*) {
  using S = LimitUsage;
  return object("LimitUsage is the current usage of one limit in one Cluster.",
                field<&S::cluster>("cluster", "cluster names the Cluster, as <namespace>/<name>.",
                                   {.required = true, .min_length = 1, .max_length = 317}),
                field<&S::limit>("limit", "limit names the limit in spec.limits.", {.required = true, .min_length = 1, .max_length = 63}),
                field<&S::in_flight>("inFlight", "inFlight is the number of operations that are in progress.", counter),
                field<&S::windows>("windows", "windows lists the usage of each window of the limit.", {.max_items = 8, .atomic = true}));
}
enum class BreakerState : std::uint8_t { closed, open, half_open };
consteval auto describe(const BreakerState*) {
  return names("BreakerState is the state of a breaker. Closed allows changes, Open blocks them, and HalfOpen allows a few as trials.",
               "Closed", "Open", "HalfOpen");
}
struct BreakerStatus {
  Text cluster;
  BreakerState state{};
  Text reason, message;
  WallTime since{};
  friend bool operator==(const BreakerStatus&, const BreakerStatus&) = default;
};
consteval auto describe(const BreakerStatus*) {
  using S = BreakerStatus;
  return object(
      "BreakerStatus is the state of the breaker in one Cluster.",
      field<&S::cluster>("cluster", "cluster names the Cluster, as <namespace>/<name>.",
                         {.required = true, .min_length = 1, .max_length = 317}),
      field<&S::state>("state",
                       "state is the state of the breaker. Closed allows changes, Open blocks them, and HalfOpen allows a few as trials.",
                       {.required = true}),
      field<&S::reason>("reason", "reason is the cause as one CamelCase word. docs/runbook has a page for each reason.", text(128)),
      field<&S::message>("message", "message is a human-readable explanation of the state.", text(1024)),
      field<&S::since>("since", "since is the time when the breaker got this state."));
}
struct BudgetChecks {
  Text cluster;
  std::vector<CheckStatus> checks;
  friend bool operator==(const BudgetChecks&, const BudgetChecks&) = default;
};
consteval auto describe(const BudgetChecks*) {
  using S = BudgetChecks;
  return object(
      "BudgetChecks is the state of the checks of spec.breaker.checks for one Cluster.",
      field<&S::cluster>("cluster", "cluster names the Cluster, as <namespace>/<name>.",
                         {.required = true, .min_length = 1, .max_length = 317}),
      field<&S::checks>(
          "checks", "checks lists the state of each check. These checks never end, so good and bad count only the last answers in a row.",
          list(16, "name")));
}
struct ScheduleStatus {
  Text name;
  bool on = false;
  WallTime until{};
  Text message;
  friend bool operator==(const ScheduleStatus&, const ScheduleStatus&) = default;
};
consteval auto describe(const ScheduleStatus*) {
  using S = ScheduleStatus;
  return object(
      "ScheduleStatus says whether a schedule is active.", field<&S::name>("name", "name is the name of the schedule.", slot_name),
      field<&S::on>("on", "on says whether the schedule is active now."),
      field<&S::until>("until", "until is the time when that changes. It is not set if nothing changes within a year."),
      field<&S::message>("message",
                         "message says what is wrong with the schedule. A schedule that is not valid blocks the operations that it lists.",
                         text(512)));
}
struct ChangeBudgetStatus {
  std::optional<std::int64_t> observed_generation;
  std::vector<LimitUsage> usage;
  std::vector<BreakerStatus> breakers;
  std::vector<BudgetChecks> checks;
  std::vector<ScheduleStatus> schedules;
  std::vector<Condition> conditions;
  std::optional<std::int64_t> live_clusters{};
  friend bool operator==(const ChangeBudgetStatus&, const ChangeBudgetStatus&) = default;
};
consteval auto describe(const ChangeBudgetStatus*) {
  using S = ChangeBudgetStatus;
  return object(
      "ChangeBudgetStatus is a summary of how much of the budget is used. It is updated every 10 seconds at most; the GuardLedgers have "
      "the exact numbers.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::live_clusters>("liveClusters",
                               "liveClusters is the number of selected Clusters that have Machines. While there are any, the ChangeBudget "
                               "is protected from deletion. It is not set if there are none.",
                               counter),
      field<&S::usage>("usage", "usage lists the usage of each limit in the first 64 selected Clusters.",
                       {.max_items = 1024, .atomic = true}),
      field<&S::breakers>("breakers",
                          "breakers lists the state of the breaker in the first 64 selected Clusters. Of the others, only breakers that "
                          "are not Closed are listed.",
                          list(256, "cluster")),
      field<&S::checks>("checks", "checks lists the state of the breaker's checks in the first 64 selected Clusters.", list(64, "cluster")),
      field<&S::schedules>("schedules", "schedules says for each schedule whether it is active.", list(16, "name")),
      field<&S::conditions>("conditions",
                            "conditions lists the conditions of the ChangeBudget: Ready, Reconciling, Stalled and LedgersTrusted.",
                            condition_list));
}

struct ChangeBudget {
  ObjectMeta metadata;
  ChangeBudgetSpec spec;
  ChangeBudgetStatus status;
  friend bool operator==(const ChangeBudget&, const ChangeBudget&) = default;
};
consteval auto describe(const ChangeBudget*) {
  using T = ChangeBudget;
  return object("ChangeBudget limits how much may change at the same time in the Clusters that it selects, whatever causes the changes.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>("spec", "spec defines how much may change at the same time.", {.required = true}),
                field<&T::status>("status", "status is a summary of how much of the budget is used. It is written by endstate."))
      .check("size(self.metadata.name) <= 63", "a ChangeBudget's name must be at most 63 characters");
}
constexpr Resource resource(const ChangeBudget*) { return api("changebudgets", "ChangeBudget", false); }
inline constexpr Column change_budget_columns[] = {
    {"Max unavailable", "string", ".spec.maxUnavailable", "The number or percentage of Machines that may be unavailable."},
    {"Limits", "string", ".spec.limits[*].name", "The names of the limits."},
    {"Breakers", "string", ".status.breakers[?(@.state!=\"Closed\")].cluster", "The Clusters whose breaker is Open or HalfOpen."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the ChangeBudget was created."},
    {"In flight", "string", ".status.usage[*].inFlight", "The number of operations in progress, for each limit.", 1},
    {"Schedules", "string", ".spec.schedules[*].name", "The names of the schedules.", 1},
};
constexpr Crd crd(const ChangeBudget*) {
  return {.singular = "changebudget", .short_name = "ecb", .category = category, .columns = change_budget_columns};
}

}  // namespace endstate::v1alpha1
