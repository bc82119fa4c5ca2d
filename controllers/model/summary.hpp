// The conditions Ready, Reconciling and Stalled of an object that is in just one of these states, as kstatus reads them. Pure.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/common.hpp"
#include "apis/v1alpha1/reasons/common.hpp"

namespace endstate {

enum class ObjectStanding : std::uint8_t { ready, working, stalled };
struct StandingLine {
  ObjectStanding standing{};
  std::string_view reason;
  std::string message;
};

inline void set_summary(std::vector<reconcile::Condition>& conditions, const reconcile::ObjectMeta& meta, const StandingLine& line,
                        reconcile::WallTime now) {
  const auto set = [&](std::string_view type, ObjectStanding when, std::string_view reason, bool explains) {
    reconcile::set_condition(conditions,
                             {.type = type,
                              .status = line.standing == when ? reconcile::ConditionStatus::true_ : reconcile::ConditionStatus::false_,
                              .reason = reason,
                              .message = explains ? reconcile::Text(line.message) : reconcile::Text(),
                              .observed_generation = meta.generation},
                             now);
  };
  const bool is_stalled = line.standing == ObjectStanding::stalled;
  set(v1alpha1::condition::ready, ObjectStanding::ready, line.reason, true);
  set(v1alpha1::condition::reconciling, ObjectStanding::working, line.reason, line.standing == ObjectStanding::working);
  set(v1alpha1::condition::stalled, ObjectStanding::stalled, is_stalled ? line.reason : v1alpha1::reason::not_stalled, is_stalled);
}

}  // namespace endstate
