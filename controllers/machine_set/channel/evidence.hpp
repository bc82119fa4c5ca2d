// What the machines of a set show about the versions from its channel, once their rollout has ended. Pure.
#pragma once
#include "controllers/machine_set/facts.hpp"

namespace endstate::machine_set {

// Sets `serving`, `behind` and `health`.
void add_evidence(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, api::ChannelPackages& status);

}  // namespace endstate::machine_set
