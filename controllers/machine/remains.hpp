// Removes what a Machine that is gone has left in its cluster (MachineRemains), and marks a Host that still has to be wiped of it.
#pragma once
#include <cstdint>

#include "controllers/machine/input.hpp"

namespace endstate::machine {

// Writes into the Host's status whether its agent has reported the wipe. Everything that this loop writes there is a merge patch, because
// an apply would remove the fields that an earlier apply with another purpose had set.
reconcile::Action host_phase(const api::Host& host, api::HostPhase phase, Condition wiped, std::uint8_t stage);
bool is_marked(const api::Host& host);            // as not wiped
bool keeps_local_volumes(const api::Host& host);  // it is marked for these, which no agent wipes

// Returns which local volume the node has or may have by this listing, in words, or "" if it has none.
std::string local_volume_in(const reconcile::Fact& listing, const reconcile::ObjectMeta& node, const Text& cluster);
bool is_worth_asking_again(const reconcile::Fact& listing);  // it has failed, and not for lack of a right
reconcile::Action mark_local_volumes(const api::Host& host, const std::string& found, WallTime now);

// Returns whether it is a member of a control plane that was given up, and whose Node is still there. A member that joins takes a lost one
// out of etcd only if that Node is gone.
bool keeps_vote(const MachineRemains& r);

// Returns whether a restore has brought the assignment back, and the host has been wiped of that machine since.
bool is_long_gone(const MachineRemains& r);

}  // namespace endstate::machine
