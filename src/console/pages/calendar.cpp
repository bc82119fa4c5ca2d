// The freezes and windows of the coming two weeks, as the guard would judge them.
#include "controllers/guard/zones/zones.hpp"
#include "src/console/pages/pages.hpp"

namespace endstate::console {
namespace {

constexpr std::chrono::days calendar_length{15};  // in every time zone, two weeks from midnight end within this
constexpr std::size_t max_periods = 100;          // of one schedule

json periods_of(const api::BudgetSchedule& schedule, const guard::ZoneFacts* zone, WallTime now, json& row) {
  auto out = json::array();
  const auto end = now + calendar_length;
  for (auto at = now; at < end && out.size() < max_periods;) {
    const auto state = guard::judge(schedule, zone, at);
    if (!state.error.empty()) row["error"] = state.error;
    const auto until = std::min(state.until.value_or(end), end);
    if (state.on) out.push_back({{"start", time_json(at)}, {"end", time_json(until)}});
    at = std::max<WallTime>(until, at + std::chrono::minutes(1));
  }
  return out;
}

bool is_about(const api::BudgetSchedule& schedule, api::BudgetOperation operation) {
  return schedule.operations.empty() || std::ranges::count(schedule.operations, operation) > 0;
}

// Returns the releases and rollouts that are under way in the clusters of a budget.
json changes_under(const FleetPicture& p, const api::ChangeBudget& budget, const api::BudgetSchedule& schedule) {
  std::set<json> out;
  const bool holds_machines = is_about(schedule, api::BudgetOperation::machine_update);
  for (const auto& cluster : p.all<api::Cluster>()) {
    if (!api::matches(budget.spec.cluster_selector, cluster->metadata.labels)) continue;
    const auto channel = cluster->spec.channel_ref ? p.find<api::ReleaseChannel>("", cluster->spec.channel_ref->name) : nullptr;
    const bool is_in_flight =
        channel && !channel->status.history.empty() && channel->status.history.back().result == api::ChannelResult::none;
    const bool holds_plane =
        is_about(schedule, api::BudgetOperation::control_plane_update) && !cluster->status.control_plane.package_version.empty();
    if (is_in_flight &&
        ((holds_machines && !channel->spec.release.packages.empty()) || (holds_plane && channel->spec.release.control_plane) ||
         (is_about(schedule, api::BudgetOperation::control_plane_update) && !channel->spec.release.addons.empty())))
      out.insert(json{{"kind", "ReleaseChannel"}, {"namespace", ""}, {"name", channel->metadata.name.view()}});
    for (const auto& set : holds_machines ? p.of_cluster<api::MachineSet>(cluster->metadata.key()) : Refs<api::MachineSet>())
      if (const auto& r = set->status.rollout; r && (r->phase == api::RolloutPhase::progressing || r->phase == api::RolloutPhase::paused))
        out.insert(json{{"kind", "MachineSet"}, {"namespace", set->metadata.name_space.view()}, {"name", set->metadata.name.view()}});
  }
  return json(json::array_t(out.begin(), out.end()));
}

}  // namespace

json calendar_page(const FleetPicture& p) {
  const auto from =
      std::chrono::floor<std::chrono::hours>(p.now) - std::chrono::days(1);  // so that today is whole, and the page seldom changes
  const auto zones = guard::zones_of(p.all<api::ChangeBudget>(), p.now);
  json out{{"schedules", json::array()}, {"hidden", p.hidden}};
  for (const auto& budget : p.all<api::ChangeBudget>())
    for (const auto& schedule : budget->spec.schedules) {
      auto row = described_json(schedule);
      auto periods = periods_of(schedule, guard::zone_of(schedule, zones), from, row);
      if (periods.size() >= max_periods)  // they must reach beyond the present
        periods = periods_of(schedule, guard::zone_of(schedule, zones), from + std::chrono::days(1), row);
      row.update({{"budget", budget->metadata.name.view()},
                  {"cut", periods.size() >= max_periods},
                  {"periods", std::move(periods)},
                  {"holds", changes_under(p, *budget, schedule)}});
      out["schedules"].push_back(std::move(row));
    }
  return out;
}

}  // namespace endstate::console
