// The freezes and windows of the coming two weeks, as the guard would judge them.
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/guard/plan.hpp"
#include "controllers/guard/schedule/hold.hpp"
#include "controllers/guard/zones/zones.hpp"
#include "src/console/pages/pages.hpp"

namespace endstate::console {
namespace {

constexpr std::chrono::days calendar_length{15};  // in every time zone, two weeks from midnight end within this
constexpr std::size_t max_periods = 100;          // of one schedule
constexpr std::size_t max_held = 50;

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

// Returns each operation that the budget's schedules hold now, with the time at which they all permit it.
json closed_operations(const api::ChangeBudget& budget, const std::vector<guard::ZoneFacts>& zones, WallTime now) {
  std::set<std::string_view> operations;
  for (const auto& schedule : budget.spec.schedules)
    for (const auto operation : schedule.operations)
      if (!guard::is_way_back(reconcile::name_of(operation))) operations.insert(reconcile::name_of(operation));
  auto out = json::array();
  for (const auto operation : operations) {
    std::optional at = now;
    const auto state_of = [&](const auto& schedule) { return guard::judge(schedule, guard::zone_of(schedule, zones), *at); };
    for (std::size_t tries = 0; at; ++tries) {
      const auto hold = guard::schedule_hold(budget.spec, operation, state_of);
      if (!hold) break;
      at = tries < max_periods ? hold->until : std::nullopt;
    }
    if (at != now)
      out.push_back({{"budget", budget.metadata.name.view()}, {"operation", operation}, {"until", time_json(at.value_or(WallTime{}))}});
  }
  return out;
}

// What says itself that it waits for a schedule: drains, repairs and changes of control planes and add-ons.
json held_by_schedules(const FleetPicture& p) {
  json out{{"count", 0}, {"first", json::array()}};
  std::size_t count = 0;
  const auto add = [&]<class T>(const T& object, const Text& message) {
    if (++count > max_held) return;
    out["first"].push_back({{"kind", reconcile::resource_of<T>.kind},
                            {"namespace", object.metadata.name_space.view()},
                            {"name", object.metadata.name.view()},
                            {"message", message.view()}});
  };
  each_list(p.objects, [&](const auto& list) {
    for (const auto& o : list)
      if constexpr (requires { o->status.blocked_by; })
        if (const auto& by = o->status.blocked_by; by && by->reason == api::reason::schedule_closed) add(*o, by->message);
  });
  out["count"] = count;
  return out;
}

}  // namespace

json calendar_page(const FleetPicture& p) {
  const auto from =
      std::chrono::floor<std::chrono::hours>(p.now) - std::chrono::days(1);  // so that today is whole, and the page seldom changes
  const auto zones = guard::zones_of(p.all<api::ChangeBudget>(), p.now);
  json out{{"schedules", json::array()}, {"closed", json::array()}, {"held", held_by_schedules(p)}, {"hidden", p.hidden}};
  for (const auto& budget : p.all<api::ChangeBudget>())
    for (auto& one : closed_operations(*budget, zones, p.now)) out["closed"].push_back(std::move(one));
  for (const auto& budget : p.all<api::ChangeBudget>())
    for (const auto& schedule : budget->spec.schedules) {
      auto row = described_json(schedule);
      auto periods = periods_of(schedule, guard::zone_of(schedule, zones), from, row);
      if (periods.size() >= max_periods)  // they must reach beyond the present
        periods = periods_of(schedule, guard::zone_of(schedule, zones), from + std::chrono::days(1), row);
      row["operations"] = json::array();
      for (const auto operation : schedule.operations)
        if (const auto name = reconcile::name_of(operation); !guard::is_way_back(name)) row["operations"].push_back(name);
      row.update({{"budget", budget->metadata.name.view()},
                  {"cut", periods.size() >= max_periods},
                  {"periods", std::move(periods)},
                  {"holds", changes_under(p, *budget, schedule)}});
      out["schedules"].push_back(std::move(row));
    }
  return out;
}

}  // namespace endstate::console
