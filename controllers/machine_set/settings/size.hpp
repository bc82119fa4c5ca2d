// How many machines a set should have if spec.replicas is left out, as users of an autoscaler do: as many as it had.
#pragma once
#include <optional>

#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

// Returns spec.replicas, else the number in the status, else that of the machines. A new set has the autoscaler's minimum, or 1.
std::int64_t replicas_of(const MachineSetSnapshot& s);

bool is_autoscaled(const api::MachineSet& set);

// Writes a number that was left out into the spec, as a default would be written: without it the API server can't answer for the scale
// subresource. A set of one machine that nothing scales is left alone.
std::optional<reconcile::Action> fill_in_replicas(const MachineSetSnapshot& s);

}  // namespace endstate::machine_set
