// plan_upkeep takes snapshots and renews certificates of a control plane whose effective spec isn't known, as while its class is missing.
// It goes by what exists, and writes no workload. Pure; it takes the place of plan_hosted.
#pragma once
#include <chrono>
#include <optional>
#include <vector>

#include "controllers/cluster/hosted/children/found.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

struct UpkeepPlan {
  std::vector<reconcile::Action> actions{};
  std::vector<reconcile::Query> queries{};
  v1alpha1::ControlPlaneStatus status{};
  std::optional<HostedLine> backed_up{};  // nullopt: the condition stays
  std::optional<std::chrono::milliseconds> again{};
};
UpkeepPlan plan_upkeep(const HostedInput& input);  // requires facts.synced

}  // namespace endstate::cluster
