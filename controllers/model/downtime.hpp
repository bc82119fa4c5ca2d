// Tells a downtime that another tool has planned, such as a reboot by kured, from a fault. Pure.
#pragma once
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"

namespace endstate {

inline constexpr std::chrono::hours planned_longest{1};

// Somebody else had cordoned the Node before the fault began at `since`. After planned_longest it is a fault like any other.
inline bool is_planned_downtime(const v1alpha1::Machine& machine, reconcile::WallTime since, reconcile::WallTime now) {
  const auto* cordon = reconcile::find_condition(machine.status.conditions, v1alpha1::condition::cordoned);
  return cordon != nullptr && cordon->status == reconcile::ConditionStatus::true_ && cordon->last_transition_time <= since &&
         now - since < planned_longest;
}

}  // namespace endstate
