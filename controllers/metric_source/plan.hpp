// plan: checks whether a MetricSource answers. Pure. It sends the query `vector(1)` every minute, or every 15 s while there is no answer.
// The condition is only informational, for users and `kubectl wait`: if a check can't be queried, it counts that error itself.
#pragma once
#include <optional>

#include "apis/v1alpha1/metric_source.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::metric_source {

namespace api = endstate::v1alpha1;

inline constexpr std::string_view up_query = "up";  // Query::id

struct MetricSourceSnapshot {
  reconcile::Ref<api::MetricSource> source;
  std::optional<reconcile::Fact> answer;  // to up_query; nullopt: this process has not asked yet
  reconcile::WallTime now{};
};

struct MetricSourcePlan {
  reconcile::Plan plan;
  api::MetricSourceStatus status;
};
MetricSourcePlan plan_in_full(const MetricSourceSnapshot& snapshot);
reconcile::Plan plan(const MetricSourceSnapshot& snapshot);

}  // namespace endstate::metric_source
