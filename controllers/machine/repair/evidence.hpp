// What must be certain before a machine is touched for its Repair, be it by an order or by an isolation. Private to this folder.
#pragma once
#include <chrono>
#include <optional>
#include <string>

#include "controllers/machine/pass.hpp"

namespace endstate::machine {

inline constexpr std::chrono::seconds grant_comes{10};  // by a later grant nothing begins: the machine may be well by now

// Returns whether the machine has a sign of its Repair. If they have gone, the Repair takes back soon what it wants
// (controllers/repair/workflow.hpp). An alert that can't be confirmed now doesn't count. One that a user has asked for needs no sign, and
// after a step has touched the machine, a gate that isn't True counts like one.
bool is_still_ill(const Pass& p);
// Returns whether it is certainly not so: no alert of the Repair is left that can't be confirmed.
bool has_recovered(const Pass& p);

// Returns what a person has said against the repair (controllers/repair/stops/consent.hpp), whether the repair loop has seen that or not.
std::optional<std::string> why_stopped(const Pass& p);
// Returns whether the machine is still ill, nobody has said stop, and the policies are those that have allowed its order.
bool may_begin(Pass& p);

// Returns whether the caches have the newest state of all that the Repair depends on. If that isn't known, this pass asks. If they are
// older, or that can't be found out, the status says so.
bool has_newest_evidence(Pass& p);

}  // namespace endstate::machine
