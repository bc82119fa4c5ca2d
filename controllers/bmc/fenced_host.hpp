// What several loops ask and say about a host that a repair has switched off. Pure.
#pragma once
#include <string>
#include <string_view>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/base/strings.hpp"

namespace endstate {

// Returns whether its BMC has read twice that the power is off.
inline bool is_fenced(const v1alpha1::Host& host) {
  const auto& bmc = host.status.bmc;
  return bmc && bmc->power == v1alpha1::PowerState::off && bmc->off_again_time != reconcile::WallTime{};
}

// Returns whether an operation has asked for a change of the power and didn't get to its end, and nothing will switch the host on.
inline bool may_be_left_off(const v1alpha1::Host& host) {
  const auto& bmc = host.status.bmc;
  return bmc && bmc->requests.value_or(0) > 0 && bmc->result != v1alpha1::BmcResult::done && bmc->on_due_time == reconcile::WallTime{};
}

// Returns the message of the condition Wiped=False, for a host that is taken from `machine` while its agent is silent, or reports
// that something is `left`.
inline std::string not_wiped_message(const v1alpha1::Host& host, std::string_view machine, std::string_view left = {}) {
  if (!left.empty())
    return "freed from Machine " + std::string(machine) + ", but not wiped: " + std::string(reconcile::cut(left, 700)) +
           ". Remove the cause, or run kubectl endstate reset for this host and enrol it again";
  const auto& bmc = host.status.bmc;
  std::string remedy = "bring the agent back";
  if (is_fenced(host))
    remedy = "a repair has switched it off, so switch it on";
  else if (may_be_left_off(host) || (bmc && bmc->power == v1alpha1::PowerState::off))
    remedy = "a repair may have switched it off, so switch it on and " + remedy;
  return "freed from Machine " + std::string(machine) + " without its agent's word that it was wiped: " + remedy +
         ", or wipe the host by hand, delete its HostAssignment and set status.phase to Ready";
}

}  // namespace endstate
