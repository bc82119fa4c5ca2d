// Does to a snapshot what the API server and the other loops would do. For the preview, and for tests. Pure.
#pragma once
#include <vector>

#include "controllers/channel/plan.hpp"

namespace endstate::channel {

std::vector<Ref<api::MachineSet>> sets_in(const ChannelSnapshot& s, const reconcile::Key& cluster);
// Stores the writes and the status of a plan. Returns the Clusters whose turn has begun.
std::vector<reconcile::Key> carry_out(const ChannelPlan& plan, ChannelSnapshot& s);
// Gives the control plane and the sets of a Cluster the versions of its turn.
void reach_turn(const reconcile::Key& cluster, ChannelSnapshot& s);

}  // namespace endstate::channel
