#include "apis/v1alpha1/machine_set.hpp"

#include <algorithm>

namespace endstate::v1alpha1 {

std::int64_t scaled(IntOrPercent value, std::int64_t total, bool round_up) {
  const auto n = value.percent ? (value.value * total + (round_up ? 99 : 0)) / 100 : value.value;
  return std::clamp<std::int64_t>(n, 0, std::max<std::int64_t>(total, 0));
}

const std::vector<RolloutStep>& steps(const Rollout& r) {
  static const std::vector<RolloutStep> canary_first{
      {.name = "canary", .updated = {1, false}, .pause = Pause{.type = PauseType::duration, .seconds = std::chrono::seconds(30)}},
      {.name = "all", .updated = {100, true}}};
  return r.steps.empty() && partition(r) == 0 ? canary_first : r.steps;
}

}  // namespace endstate::v1alpha1
