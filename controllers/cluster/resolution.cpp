#include "controllers/cluster/resolution.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/common.hpp"

namespace endstate::cluster {

void show_line(const v1alpha1::Cluster& cluster, std::string_view type, const HostedLine& line, reconcile::WallTime now,
               v1alpha1::ClusterStatus& own) {
  const auto* old = reconcile::find_condition(own.conditions, type);
  reconcile::set_condition(own.conditions,
                           {.type = type,
                            .status = line.status,
                            .reason = line.reason,
                            .message = line.message,
                            .last_transition_time = old != nullptr && old->status == line.status ? old->last_transition_time : now,
                            .observed_generation = cluster.metadata.generation},
                           now);
}

v1alpha1::ClusterStatus status_while_unresolved(const v1alpha1::Cluster& cluster, v1alpha1::ClusterStatus own, reconcile::WallTime now) {
  namespace condition = v1alpha1::condition;
  namespace reason = v1alpha1::reason;
  const auto& resolved = *cluster.status.resolved;
  const auto& problem = resolved.problem;
  const reconcile::Text why = problem ? problem->reason : reconcile::Text(reason::progressing);
  const auto& message = problem ? problem->message : resolved.progress;
  const auto set = [&](std::string_view type, bool is_true, const reconcile::Text& because, const reconcile::Text& text) {
    const auto status = is_true ? v1alpha1::ConditionStatus::true_ : v1alpha1::ConditionStatus::false_;
    show_line(cluster, type, {status, because.view(), text.str()}, now, own);
  };
  own.observed_generation = cluster.metadata.generation;
  own.blocked_by = problem;
  if (!reconcile::is_true(own.conditions, condition::ready)) set(condition::ready, false, why, message);
  set(condition::reconciling, !problem, why, problem ? reconcile::Text() : message);
  set(condition::stalled, problem.has_value(), problem ? why : reconcile::Text(reason::not_stalled), problem ? message : reconcile::Text());
  return own;
}

// A machine has a revision from the time when it first served. One that is only unhealthy is no work of the pools.
std::string progress_of_pools(const ClusterSnapshot& s) {
  const auto& resolved = s.cluster->status.resolved;
  if (!resolved || !resolved->progress.empty()) return resolved ? resolved->progress.str() : "";
  for (const auto& set : s.sets) {
    if (!set->metadata.labels.has(api::label::pool) || set->metadata.deleting()) continue;
    const auto joined = std::ranges::count_if(s.machines, [&](const auto& m) {
      return !m->status.revision.empty() && set->metadata.name == m->metadata.labels.get(api::label::set_name);
    });
    if (const auto wanted = api::replicas(*set); joined != wanted)
      return "MachineSet " + set->metadata.name.str() + (joined < wanted ? " is getting its machines" : " is losing machines");
  }
  return {};
}

bool is_class_rolling_out(const v1alpha1::Cluster& cluster) {
  const auto& rollout = cluster.status.class_rollout;
  const auto name = cluster.status.resolved ? cluster.status.resolved->cluster_class : reconcile::Text();
  return rollout ? !(rollout->name == name) || rollout->result != v1alpha1::ClassResult::complete : !name.empty();
}

std::optional<v1alpha1::ClassRollout> class_rollout_of(const v1alpha1::Cluster& cluster, bool are_rejected, bool are_in_force,
                                                       reconcile::WallTime now) {
  using v1alpha1::ClassResult;
  const auto& before = cluster.status.class_rollout;
  if (!cluster.status.resolved || !is_class_rolling_out(cluster)) return before;
  const auto& resolved = *cluster.status.resolved;
  const auto& name = resolved.cluster_class;
  const auto result = are_rejected || (!name.empty() && resolved.failed_class == name) ? ClassResult::failed
                      : are_in_force && resolved.progress.empty()                      ? ClassResult::complete
                                                                                       : ClassResult::none;
  return before && before->name == name && before->result == result ? before : v1alpha1::ClassRollout{name, result, now};
}

}  // namespace endstate::cluster
