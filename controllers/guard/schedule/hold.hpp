// Which of a budget's schedules keep an operation from starting. Pure.
#pragma once
#include <functional>

#include "controllers/guard/schedule/schedule.hpp"

namespace endstate::guard {

struct ScheduleHold {
  std::string_view reason;
  std::string message;
  std::optional<reconcile::WallTime> until{};  // when to look again; nullopt: not within a year
};
std::optional<ScheduleHold> schedule_hold(const v1alpha1::ChangeBudgetSpec& budget, std::string_view operation,
                                          const std::function<ScheduleState(const v1alpha1::BudgetSchedule&)>& state_of);

}  // namespace endstate::guard
