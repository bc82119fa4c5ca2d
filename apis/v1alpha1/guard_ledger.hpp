// GuardLedger is the account of the guard for one Cluster. Only the operator's guard writes it, by compare-and-swap, before it permits an
// operation.
#pragma once
#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

struct GuardLedgerSpec {
  Text cluster_name, cluster_uid;
  friend bool operator==(const GuardLedgerSpec&, const GuardLedgerSpec&) = default;
};
consteval auto describe(const GuardLedgerSpec*) {
  return object(
             "GuardLedgerSpec says which Cluster a GuardLedger belongs to.",
             field<&GuardLedgerSpec::cluster_name>("clusterName", "clusterName names the Cluster, in the same namespace.",
                                                   {.required = true, .min_length = 1, .max_length = 63}),
             field<&GuardLedgerSpec::cluster_uid>(
                 "clusterUID",
                 "clusterUID is the UID of the Cluster. It changes if a later Cluster of the same name takes over a GuardLedger that has "
                 "no owner.",
                 {.required = true, .min_length = 1, .max_length = 64}))
      .check("self.clusterName == oldSelf.clusterName", "a ledger's Cluster can't change");
}

struct LedgerBucket {
  WallTime start{};
  std::int64_t used = 0;
  friend bool operator==(const LedgerBucket&, const LedgerBucket&) = default;
};
consteval auto describe(const LedgerBucket*) {
  return object("LedgerBucket counts the operations in one part of a window of time.",
                field<&LedgerBucket::start>("start", "start is the time when this part of the window begins.", {.required = true}),
                field<&LedgerBucket::used>("used", "used is the number of operations that began in this part of the window.", counter));
}
struct LedgerWindow {
  Text budget, limit, domain;
  std::chrono::seconds duration{};
  std::vector<LedgerBucket> buckets{};
  WallTime start{};
  Text counts{};
  friend bool operator==(const LedgerWindow&, const LedgerWindow&) = default;
};
consteval auto describe(const LedgerWindow*) {
  using S = LedgerWindow;
  return object(
      "LedgerWindow counts the operations in one window of a limit. The window has 60 parts, which are counted separately.",
      field<&S::budget>("budget", "budget names the ChangeBudget.", {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::limit>("limit", "limit names the limit of the ChangeBudget.", {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::domain>(
          "domain", "domain is the failure domain that is counted. Only earlier versions of endstate set it; domainWindows replaces it.",
          text(256)),
      field<&S::duration>("durationSeconds", "durationSeconds is the length of the window, in seconds.", {.required = true, .minimum = 1}),
      field<&S::buckets>("buckets", "buckets lists the counts in the form of earlier versions of endstate. start and counts replace it.",
                         {.max_items = 61, .atomic = true}),
      field<&S::start>("start", "start is the time when the first part of the window in counts begins."),
      field<&S::counts>("counts",
                        "counts holds the number of operations for each part of the window that is not empty, the oldest first. Each "
                        "number follows the seconds since the part before. The numbers are packed and encoded as base64.",
                        text(1024)));
}
struct LedgerGrant {
  Text id, machine_uid, machine, operation, revision;
  Text domain;
  std::vector<Text> limits;
  WallTime grant_time{}, expire_time{};
  // The digests of earlier versions cover these two, and the API server would drop them if they weren't described.
  std::optional<std::int64_t> attempt{};
  std::optional<bool> unavailable{};
  friend bool operator==(const LedgerGrant&, const LedgerGrant&) = default;
};
consteval auto describe(const LedgerGrant*) {
  using S = LedgerGrant;
  return object(
      "LedgerGrant is a permission for an operation that endstate has not seen begin yet.",
      field<&S::id>("id", "id is the ID of the grant. It is a hash of the Machine, the operation, the revision and the attempt.",
                    {.required = true, .min_length = 1, .max_length = 64}),
      field<&S::machine_uid>("machineUID",
                             "machineUID is the UID of the Machine that is changed, or of the Cluster if its control plane is changed.",
                             text(64)),
      field<&S::machine>("machine", "machine is the name of the Machine, or of the component if a control plane is changed.", text(253)),
      field<&S::operation>("operation", "operation is the kind of the operation, as spec.limits of a ChangeBudget names it.",
                           {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::revision>("revision", "revision is the revision that the operation leads to. endstate does not set it in this version.",
                          text(63)),
      field<&S::domain>("domain", "domain is the failure domain of the Machine.", text(256)),
      field<&S::limits>("limits", "limits lists the limits that count the operation in their windows, each as <budget>/<limit>.",
                        {.max_length = 128, .max_items = 64, .atomic = true}),
      field<&S::grant_time>("grantTime", "grantTime is the time when the permission was given.", {.required = true}),
      field<&S::expire_time>("expireTime",
                             "expireTime is the time when the permission ends if the operation has not begun. If it is not set, the "
                             "permission ends after 60 seconds."),
      field<&S::attempt>("attempt", "attempt counts the earlier tries of the operation. Only earlier versions of endstate set it.",
                         counter),
      field<&S::unavailable>("unavailable",
                             "unavailable says whether the Machine was unavailable before. Only earlier versions of endstate set it."));
}
struct LedgerBreaker {
  Text budget;
  BreakerState state{};
  Text reason, message;
  WallTime since{};
  std::vector<Text> trials;
  std::int64_t succeeded = 0;
  std::vector<LedgerBucket> failures;
  friend bool operator==(const LedgerBreaker&, const LedgerBreaker&) = default;
};
consteval auto describe(const LedgerBreaker*) {
  using S = LedgerBreaker;
  return object(
      "LedgerBreaker is the state of a ChangeBudget's breaker in the Cluster, and what it counts.",
      field<&S::budget>("budget", "budget names the ChangeBudget.", {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::state>("state",
                       "state is the state of the breaker. Closed allows changes, Open blocks them, and HalfOpen allows a few as trials.",
                       {.required = true}),
      field<&S::reason>("reason", "reason is the cause as one CamelCase word. docs/runbook has a page for each reason.", text(128)),
      field<&S::message>("message", "message is a human-readable explanation of the state.", text(1024)),
      field<&S::since>("since", "since is the time when the breaker got this state."),
      field<&S::trials>("trials",
                        "trials lists the IDs of the grants that a HalfOpen breaker has allowed and whose operations have not ended.",
                        {.max_length = 64, .max_items = 1000, .atomic = true}),
      field<&S::succeeded>("succeeded", "succeeded counts the trials of a HalfOpen breaker that have succeeded.", counter),
      field<&S::failures>("failures", "failures counts the failed operations in each part of the window of breaker.failures.",
                          {.max_items = 61, .atomic = true}));
}

struct LedgerDistrust {
  Text reason, message;
  WallTime time{};
  friend bool operator==(const LedgerDistrust&, const LedgerDistrust&) = default;
};
consteval auto describe(const LedgerDistrust*) {
  using S = LedgerDistrust;
  return object(
      "LedgerDistrust says why a GuardLedger was not trusted. From that time on all its windows counted as full until they had passed.",
      field<&S::reason>("reason", "reason is the cause as one CamelCase word. docs/runbook has a page for each reason.", text(128)),
      field<&S::message>("message", "message is a human-readable explanation of the cause.", text(1024)),
      field<&S::time>("time", "time is the time from which the windows counted as full.", {.required = true}));
}

// One object holds the windows of all failure domains for one limit and one duration, because a large cluster has some hundred domains.
struct LedgerDomainWindows {
  Text budget, limit;
  std::chrono::seconds duration{};
  WallTime start{};
  Text counts{};
  friend bool operator==(const LedgerDomainWindows&, const LedgerDomainWindows&) = default;
};
consteval auto describe(const LedgerDomainWindows*) {
  using S = LedgerDomainWindows;
  return object(
      "LedgerDomainWindows counts the operations in one window of a limit for all failure domains. The window has 12 parts, which are "
      "counted separately.",
      field<&S::budget>("budget", "budget names the ChangeBudget.", {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::limit>("limit", "limit names the limit of the ChangeBudget.", {.required = true, .min_length = 1, .max_length = 63}),
      field<&S::duration>("durationSeconds", "durationSeconds is the length of the window, in seconds.", {.required = true, .minimum = 1}),
      field<&S::start>("start", "start is the time when the first part of the window in counts begins."),
      field<&S::counts>("counts",
                        "counts holds the number of operations for each failure domain in status.domains and each part of the window. The "
                        "numbers are packed and encoded as base64.",
                        text(65'536)));
}
struct LedgerChecks {
  Text budget;
  std::vector<CheckStatus> checks;
  friend bool operator==(const LedgerChecks&, const LedgerChecks&) = default;
};
consteval auto describe(const LedgerChecks*) {
  using S = LedgerChecks;
  return object("LedgerChecks is the state of the breaker's checks of one ChangeBudget for the Cluster.",
                field<&S::budget>("budget", "budget names the ChangeBudget.", {.required = true, .min_length = 1, .max_length = 63}),
                field<&S::checks>("checks", "checks lists the state of each check. The state decides whether changes are allowed.",
                                  list(16, "name")));
}
// These are the versions that the writer's caches had reached. The next writer decides only when its own caches have reached them.
struct LedgerSeen {
  Text machines, hosts, clusters;
  friend bool operator==(const LedgerSeen&, const LedgerSeen&) = default;
};
consteval auto describe(const LedgerSeen*) {
  using S = LedgerSeen;
  return object(
      "LedgerSeen holds the highest resourceVersions that the writer of a GuardLedger had seen when it decided. The next writer decides "
      "only when it has seen them too.",
      field<&S::machines>("machines", "machines is the highest resourceVersion of a Machine.", text(64)),
      field<&S::hosts>("hosts", "hosts is the highest resourceVersion of a Host.", text(64)),
      field<&S::clusters>("clusters", "clusters is the highest resourceVersion of a Cluster.", text(64)));
}

// A field must never be removed from the status, and a new one needs a digest of its own (controllers/guard/digest.hpp).
struct GuardLedgerStatus {
  std::int64_t generation = 0;
  WallTime time{};
  Text digest;
  std::optional<LedgerDistrust> distrusted;
  std::vector<LedgerWindow> windows;
  std::vector<Text> domains;
  std::vector<LedgerDomainWindows> domain_windows;
  std::vector<LedgerGrant> grants;
  Text open;
  LedgerSeen seen;
  std::vector<LedgerBreaker> breakers;
  std::vector<LedgerChecks> checks;
  friend bool operator==(const GuardLedgerStatus&, const GuardLedgerStatus&) = default;
};
consteval auto describe(const GuardLedgerStatus*) {
  using S = GuardLedgerStatus;
  return object(
      "GuardLedgerStatus records which operations the ChangeBudgets have allowed in one Cluster.",
      field<&S::generation>("generation",
                            "generation counts the changes of the status. If it is lower than before, the GuardLedger is an old copy.",
                            counter),
      field<&S::time>("time",
                      "time is the time when the status was written. If an operation began later by a grant that is missing here, the "
                      "GuardLedger is an old copy."),
      field<&S::digest>(
          "digest",
          "digest is a hash of the rest of the status. If it does not match, the status was edited, and all windows count as full.",
          text(64)),
      field<&S::distrusted>("distrusted",
                            "distrusted says why the GuardLedger was not trusted the last time: it was missing, edited or an old copy. It "
                            "is not set if that has never happened."),
      field<&S::windows>("windows", "windows lists the number of operations in each window of the limits with scope Cluster.",
                         {.max_items = 1024, .atomic = true}),
      field<&S::domains>("domains", "domains lists the failure domains that domainWindows counts, in the same order.",
                         {.max_length = 256, .max_items = 3000, .atomic = true}),
      field<&S::domain_windows>("domainWindows",
                                "domainWindows lists the number of operations in each window of the limits with scope FailureDomain.",
                                {.max_items = 64, .atomic = true}),
      field<&S::grants>("grants",
                        "grants lists the permissions for operations that have not been seen to begin. There can be at most 160 of them. "
                        "Operations in progress are known from Machines, Hosts and the Cluster.",
                        {.max_items = 3000, .atomic = true}),
      field<&S::open>("open",
                      "open holds short IDs of the operations in progress whose result has not been counted. It is set only if a "
                      "ChangeBudget has breaker.failures. The IDs are encoded as base64.",
                      text(32'768)),
      field<&S::seen>("seen", "seen holds the highest resourceVersions that the writer had seen when it decided."),
      field<&S::breakers>("breakers", "breakers lists the state of the breaker of each ChangeBudget.", list(64, "budget")),
      field<&S::checks>("checks", "checks lists the state of the breaker's checks of each ChangeBudget.", list(64, "budget")));
}

struct GuardLedger {
  ObjectMeta metadata;
  GuardLedgerSpec spec;
  GuardLedgerStatus status;
  friend bool operator==(const GuardLedger&, const GuardLedger&) = default;
};
consteval auto describe(const GuardLedger*) {
  using T = GuardLedger;
  return object(
      "GuardLedger records which operations the ChangeBudgets have allowed in one Cluster. It is written by endstate only. If it is edited "
      "or deleted, all windows count as full.",
      field<&T::metadata>("metadata", "metadata is the standard object metadata."),
      field<&T::spec>("spec", "spec says which Cluster the GuardLedger belongs to.", {.required = true}),
      field<&T::status>("status", "status records the operations that were allowed. It is written by endstate."));
}
constexpr Resource resource(const GuardLedger*) { return api("guardledgers", "GuardLedger", true); }
inline constexpr Column guard_ledger_columns[] = {
    {"Cluster", "string", ".spec.clusterName", "The Cluster that the GuardLedger belongs to."},
    {"Generation", "integer", ".status.generation", "The number of changes of the status."},
    {"Breakers", "string", ".status.breakers[?(@.state!=\"Closed\")].budget", "The ChangeBudgets whose breaker is Open or HalfOpen."},
    {"Distrusted", "string", ".status.distrusted.reason", "Why the GuardLedger was not trusted the last time."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the GuardLedger was created."},
    {"Grants", "string", ".status.grants[*].machine", "The Machines that may be changed by operations that have not begun yet.", 1},
};
constexpr Crd crd(const GuardLedger*) {
  return {.singular = "guardledger", .short_name = "egl", .category = category, .columns = guard_ledger_columns};
}

}  // namespace endstate::v1alpha1
