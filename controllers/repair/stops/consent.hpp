// Whether a person has said that a Machine must not be repaired now. An order may wait for hours, and the repair loop takes it back only
// when it has seen the new word. So the machine loop asks the same questions just before it begins. Pure.
#pragma once
#include <optional>
#include <vector>

#include "controllers/repair/snapshot.hpp"

namespace endstate::repair {

// The Machine or its set is paused, it has the annotation skip-remediation, or its Host is in maintenance. `host` and `set` may be null.
std::optional<api::BlockedBy> stopped_by_user(const api::Machine& machine, const api::Host* host, const api::MachineSet* set);

// The policy of the Repair is gone, doesn't select the Machine any more, is paused, or only observes. `policies` are all of the namespace.
std::optional<api::BlockedBy> stopped_by_policy(const api::Repair& repair, const api::Machine& machine,
                                                const std::vector<Ref<api::RepairPolicy>>& policies);

// Returns RepairOrder::policies. Only the repair loop can count what a limit needs, so after each edit it must allow the order again.
Text hash_of_policies(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies);

}  // namespace endstate::repair
