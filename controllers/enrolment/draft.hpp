// EnrolmentDraft is the plan for a Host's credentials while it is made. The parts of the plan share it by reference and add to it, one
// after the other.
#pragma once
#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "reconcile/plan/plan.hpp"

namespace endstate::enrolment {

struct EnrolmentDraft {
  reconcile::Plan plan;

  void act(reconcile::Action action) { plan.actions.push_back(std::move(action)); }
  void again(std::chrono::nanoseconds wait) {  // looks at the Host again after this time; the soonest wins
    reconcile::look_again(plan.again, std::max(std::chrono::ceil<std::chrono::milliseconds>(wait), std::chrono::milliseconds(1000)));
  }
  void emit(bool warning, std::string_view reason, std::string_view action, const std::string& note) {  // an event about the Host
    plan.events.push_back({.warning = warning, .reason = reason, .action = action, .note = note, .regarding = {}});
  }
};

}  // namespace endstate::enrolment
