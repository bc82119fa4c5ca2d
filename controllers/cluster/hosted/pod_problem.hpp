// Finds out why pods of a Hosted control plane don't exist or don't start: a quota or an admission policy (from the condition
// ReplicaFailure of a Deployment; a StatefulSet reports it only in events), a missing image or Secret, or no suitable node. Pure.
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

inline constexpr std::chrono::seconds report_pods_after{20};  // most reasons why a new pod waits disappear by themselves

struct PodProblem {  // kind and name: of the Pod or its workload, name as "<namespace>/<name>"
  std::string kind, name, message;
};
// Returns the problem of a part that has too few pods or pods that aren't ready, or nullopt if none is known. Adds a query for events to
// `queries` if only they can explain it; a later pass then has the answer in `facts.events`.
std::optional<PodProblem> find_pod_problem(const HostedFacts& facts, const Site& site, ControlPlanePart part,
                                           const reconcile::Workload& workload, WallTime now, std::vector<reconcile::Query>& queries);
// Returns whether a part has a pod that isn't ready, and is too new to be reported.
bool has_young_pod(const HostedFacts& facts, WallTime now);

}  // namespace endstate::cluster
