#include "controllers/repair/policy.hpp"

#include <algorithm>
#include <set>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/diagnosis/diagnosis.hpp"
#include "controllers/repair/stops/explained.hpp"

namespace endstate::repair {
namespace {

using api::ConditionStatus;

// What is wrong with the queries for alerts.
struct AlertProblem {
  std::string_view reason;
  std::string message;
};

const api::MetricSource* find_source(const PolicySnapshot& s, const api::AlertSource& alerts) {
  for (const auto& source : s.sources)
    if (source->metadata.name == alerts.source_ref.name) return source.get();
  return nullptr;
}

std::optional<AlertProblem> find_alert_problem(const PolicySnapshot& s) {
  for (const auto& alerts : s.policy->spec.alerts) {
    const auto name = alerts.name.str();
    if (!find_source(s, alerts))
      return AlertProblem{api::reason::metric_source_not_found,
                          "alerts " + name + ": MetricSource " + alerts.source_ref.name.str() + " does not exist"};
    const auto answer = s.answers.find(name);
    if (answer != s.answers.end() && !answer->second.error.empty())
      return AlertProblem{api::reason::not_reachable, "alerts " + name + ": " + answer->second.error};
  }
  return std::nullopt;
}

// Returns which firing alerts have no effect, for people. There are no counts in it, because they would change all the time, and each
// change of a condition is written.
std::string describe_ignored_alerts(const PolicySnapshot& s) {
  std::string out;
  for (const auto& alerts : s.policy->spec.alerts) {
    const auto at = s.answers.find(alerts.name.view());
    if (at == s.answers.end()) continue;
    const auto& answer = at->second;
    const auto add = [&](const std::string& what) { out += (out.empty() ? "alerts " : "; alerts ") + alerts.name.str() + ": " + what; };
    if (!answer.unknown.empty())
      add("some are ignored, because no Machine of this namespace and no Node of one has the name in their label " +
          std::string(api::machine_label(alerts)) + ", for example " + answer.unknown);
    if (answer.dropped > 0)
      add("some series are ignored, because they have no label " + std::string(api::machine_label(alerts)) +
          ", or a name that can't be the type of a symptom");
    if (answer.cut) add("more than " + std::to_string(max_alerts) + " fire for Machines, and the others are ignored");
  }
  return out;
}

bool counts_as_unhealthy(const PolicySnapshot& s, const ExplainedMachines& explained, const api::Machine& machine) {
  const auto faults = faults_of(machine, {&s.policy, 1});
  if (faults.empty() || !was_in_service(machine) || machine.metadata.deleting()) return false;
  const auto at = s.hosts.find(api::identity_of(machine.metadata));
  const auto* host = at == s.hosts.end() ? nullptr : at->second.get();
  for (const auto& cluster : s.clusters)
    if (cluster->metadata.name == machine.spec.cluster_name && is_in_group(member_of(machine, host), cluster->status.suspects))
      return false;
  return !explained.by_person(machine, host, faults);
}

void count_machines(const PolicySnapshot& s, api::RepairPolicyStatus& status) {
  const ExplainedMachines explained(s.repairs, s.now);
  std::set<Text> busy;
  for (const auto& r : s.repairs) {
    if (is_final(r->status.phase)) continue;
    if (r->status.order) busy.insert(r->spec.subject.uid);
    const auto& policy = r->spec.policy_ref;
    status.needs_human += r->status.phase == api::RepairPhase::needs_human && policy && policy->name == s.policy->metadata.name;
  }
  for (const auto& m : s.machines) {
    if (!api::matches(s.policy->spec.selector, m->metadata.labels)) continue;
    ++status.machines;
    status.unhealthy += counts_as_unhealthy(s, explained, *m);
    status.active += (m->status.operation && is_repair(*m->status.operation)) || busy.contains(api::identity_of(m->metadata));
  }
}

void set_policy_condition(const PolicySnapshot& s, api::RepairPolicyStatus& status, std::string_view type, bool holds, std::string_view why,
                          const std::string& message) {
  reconcile::set_condition(status.conditions,
                           {.type = type,
                            .status = holds ? ConditionStatus::true_ : ConditionStatus::false_,
                            .reason = why,
                            .message = cut(message, 4096),
                            .last_transition_time = {},
                            .observed_generation = s.policy->metadata.generation},
                           s.now);
}

}  // namespace

reconcile::Plan plan_policy(const PolicySnapshot& s) {
  reconcile::Plan out;
  const auto& policy = *s.policy;
  if (policy.metadata.deleting()) return out;
  api::RepairPolicyStatus status;
  status.observed_generation = policy.metadata.generation;
  status.conditions = policy.status.conditions;
  count_machines(s, status);
  const auto problem = find_alert_problem(s);
  const auto why = problem ? problem->reason : api::reason::ready;
  const auto message = problem ? problem->message : std::string();
  set_policy_condition(s, status, api::condition::ready, !problem, why, problem ? message : describe_ignored_alerts(s));
  set_policy_condition(s, status, api::condition::reconciling, false, why, "");
  set_policy_condition(s, status, api::condition::stalled, problem.has_value(), problem ? why : api::reason::not_stalled, message);

  for (const auto& alerts : policy.spec.alerts)
    if (const auto* source = find_source(s, alerts)) out.queries.push_back(alert_query(alerts, *source));
  if (!s.hosts.empty()) out.again = recount_period;
  if (!out.queries.empty()) out.again = alert_period;
  out.status = reconcile::new_status(reconcile::kind_of<api::RepairPolicy>, policy.metadata, status, !(status == policy.status));
  if (status.conditions == policy.status.conditions && status.observed_generation == policy.status.observed_generation)
    out.status->settle = counters_settle;
  out.rest = reconcile::rest_after(s.machines.size());
  return out;
}

}  // namespace endstate::repair
