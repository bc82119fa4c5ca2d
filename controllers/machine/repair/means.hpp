// By which means an order of a Repair is carried out, and whether there are any. The machine loop acts by this (orders.cpp), and
// `kubectl endstate` previews it. Pure.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "apis/v1alpha1/repair.hpp"

namespace endstate::machine {

// How far a machine can be reached.
struct Contact {
  bool agent_silent = false;
  v1alpha1::ConditionStatus node_ready{};  // Unknown: the Node can't be reached
};

// Returns whether the host's BMC carries out the order, and not its agent or the machine loop.
inline bool needs_bmc(const v1alpha1::RepairOrder& order, const Contact& contact, const v1alpha1::Host& host) {
  using Step = v1alpha1::RepairStepType;
  if (order.step == Step::reinstall) return !host.spec.installer_ref;
  if (order.step == Step::reboot) return contact.agent_silent;
  // On a Node that can't be reached, pods never end. A Node that is only left by its agent is drained as always.
  return order.step == Step::evict && order.after == v1alpha1::AfterEviction::out_of_service && contact.agent_silent &&
         contact.node_ready == v1alpha1::ConditionStatus::unknown;
}

struct OrderRefusal {
  std::string_view reason;
  std::string message;
};

// Returns why nobody can carry out the order, or nullopt if somebody can. Then it ends at once, and the Repair goes on.
inline std::optional<OrderRefusal> refusal_of(const v1alpha1::RepairOrder& order, const Contact& contact, const v1alpha1::Host& host) {
  using Step = v1alpha1::RepairStepType;
  if (needs_bmc(order, contact, host) && !host.spec.bmc)
    return OrderRefusal{v1alpha1::reason::no_bmc, "only its BMC could do it, and Host " + host.metadata.name.str() + " has no spec.bmc"};
  if (contact.agent_silent && (order.step == Step::restart_service || order.step == Step::recover_package))
    return OrderRefusal{v1alpha1::reason::agent_silent, "only its agent could do it, and that is silent"};
  return std::nullopt;
}

}  // namespace endstate::machine
