#include "controllers/model/problems.hpp"

#include <algorithm>
#include <format>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/problems.hpp"
#include "controllers/model/problem_parts.hpp"

namespace endstate {

std::optional<reconcile::WallTime> out_of_sight_since(const v1alpha1::Cluster& cluster) {
  const auto& status = cluster.status;
  if (!status.blind.empty() && status.blind.back().end_time == reconcile::WallTime{}) return status.blind.back().start_time;
  const auto* connected = reconcile::find_condition(status.conditions, v1alpha1::condition::connected);
  const bool is_lost =
      connected != nullptr && connected->status == reconcile::ConditionStatus::false_ && !status.control_plane.version.empty();
  return is_lost ? std::optional(connected->last_transition_time) : std::nullopt;
}

FleetProblems problems_of(const FleetRecords& records, reconcile::WallTime now, std::optional<reconcile::WallTime> leaderless_since) {
  FleetProblems out;
  if (leaderless_since)
    out.push_back({.urgency = Urgency::critical,
                   .layer = ProblemLayer::leader,
                   .kind = "Lease",
                   .name_space = v1alpha1::system_namespace,
                   .name = v1alpha1::operator_lease,
                   .title = "No operator leads",
                   .reason = v1alpha1::reason::no_leader,
                   .message = "all else that is shown is as it was then",
                   .since = *leaderless_since,
                   .holds_up = "all changes, repairs and backups",
                   .next = std::format("kubectl get pods -n {}", v1alpha1::system_namespace)});
  add_server_problems(records, now, out);
  add_object_problems(records, now, out);
  std::ranges::stable_sort(out, {}, [](const FleetProblem& p) { return std::tuple(p.urgency, p.layer, -p.since.time_since_epoch()); });
  return out;
}

}  // namespace endstate
