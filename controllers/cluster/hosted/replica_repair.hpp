// plan_repair replaces a replica of the API server, the controller manager or the scheduler that stays unhealthy. Pure.
//
//   isolated   its label endstate.dev/component gets another value, so no Service selects it any more, and its Deployment creates another
//              pod at once
//   removed    through the eviction API, when all wanted replicas are ready again, or after isolated_for
//
// Only one replica is replaced at a time, and only if all others of its component are ready: a problem of several replicas isn't solved by
// restarts. Nothing is replaced during a release, which checks its own pods. If the replicas of a component were replaced max_repairs times
// without an hour in between, that is reported, and a replacement is tried only once per hour.
//
// Within an hour after a member of etcd has started on a new volume, replicas that share a node are evicted if its node has none.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

inline constexpr std::int64_t max_repairs = 3;
inline constexpr std::chrono::seconds repair_rest{3600};
inline constexpr std::chrono::seconds unready_limit{180};  // a started container may be unready for this long
inline constexpr std::chrono::seconds start_limit{600};    // a container may take this long to start
inline constexpr std::int64_t crashes = 3;                 // a container in CrashLoopBackOff may restart fewer times than this
inline constexpr std::chrono::seconds isolated_for{600};
inline constexpr std::string_view isolated_suffix = "-isolated";

struct RepairInput {
  const Site& site;
  const HostedFacts& facts;
  const std::vector<v1alpha1::ReplicaRepair>& before;
  WallTime now{};
};
struct RepairPlan {
  std::vector<reconcile::Action> actions;  // guarded, at most one
  std::string permit;                      // the name of the pod
  std::string event;
  std::vector<v1alpha1::ReplicaRepair> repairs;  // the status after the action
  std::optional<HostedProblem> problem;
};
RepairPlan plan_repair(const RepairInput& input);

bool is_isolated(const reconcile::Pod& pod);

}  // namespace endstate::cluster
