#include "controllers/guard/schedule/hold.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/guard.hpp"

namespace endstate::guard {

std::optional<ScheduleHold> schedule_hold(const v1alpha1::ChangeBudgetSpec& budget, std::string_view operation,
                                          const std::function<ScheduleState(const v1alpha1::BudgetSchedule&)>& state_of) {
  namespace reason = v1alpha1::reason;
  const v1alpha1::BudgetSchedule* opens = nullptr;  // the Allow schedule for the operation that becomes active first
  std::optional<reconcile::WallTime> opens_at;
  bool is_allowed = false;
  for (const auto& s : budget.schedules) {
    if (std::ranges::none_of(s.operations, [&](auto one) { return reconcile::name_of(one) == operation; })) continue;
    const auto state = state_of(s);
    if (!state.error.empty())
      return ScheduleHold{reason::schedule_invalid,
                          "schedule " + s.name.str() + ": " + state.error + "; it holds what it names until it is corrected"};
    if (s.type == v1alpha1::ScheduleType::deny) {
      if (!state.on) continue;
      const auto until = state.until ? "until " + reconcile::format_rfc3339(*state.until) : "for more than a year";
      return ScheduleHold{reason::schedule_closed, "schedule " + s.name.str() + " is on " + until, state.until};
    }
    is_allowed = is_allowed || state.on;
    if (opens != nullptr && (!state.until || (opens_at && *opens_at <= *state.until))) continue;
    opens = &s;
    opens_at = state.until;
  }
  if (opens == nullptr || is_allowed) return std::nullopt;
  const auto next =
      opens_at ? opens->name.str() + " is the next, at " + reconcile::format_rfc3339(*opens_at) : "none will be within a year";
  return ScheduleHold{reason::schedule_closed, "no schedule of type Allow is on; " + next, opens_at};
}

}  // namespace endstate::guard
