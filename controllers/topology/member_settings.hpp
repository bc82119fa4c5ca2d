// Finds the package with a Cluster's own settings for the set of its members, and keeps the Secrets that it refers to. Pure.
#pragma once
#include "controllers/topology/slots.hpp"

namespace endstate::topology {

// Annotation of the set: the package of settings that all members had last. It is missing until they all have the slot.
inline constexpr std::string_view rolled_out_settings = "endstate.dev/rolled-out-settings";

// Returns the slots that the set should have next, or nullopt while the settings are unknown or can't be used.
//
// A package that is removed takes nothing back. So the slot first comes without settings, to which a member can return, and then stays.
std::optional<Slots> slots_with_settings(TopologyPass& p, const api::MachineSet& members);
std::string_view settings_among(const Slots& slots);  // the package's name, or ""

}  // namespace endstate::topology
