// The packages that a MachineSet gets from its Cluster's version. Pure.
#pragma once
#include "controllers/topology/pass.hpp"

namespace endstate::topology {

using Slots = std::vector<api::TemplateSlot>;

// Returns the slots of the version for a pool. `set` is null for a new one. Nullopt: they aren't known yet, and the pass says why.
std::optional<Slots> version_slots(TopologyPass& p, const api::MachineSet* set);
Slots present_version_slots(const TopologySnapshot& s, const api::MachineSet& set);  // those that it has
// Returns the slots with the catalog's packages and kubeadm's programs of the accepted number. Others stay. Nullopt: as above.
std::optional<Slots> moved_slots(TopologyPass& p, const api::MachineSet& set, Slots slots);

// Returns the stored versions, without those of the catalog that lack an architecture of the Cluster's Hosts.
StoredControlPlanes fitting_versions(const TopologyPass& p);
// A control plane that emulates an older minor version can go back to that, as long as the workers stay as they are.
bool is_emulating(const TopologyPass& p);
// Returns whether the control plane has the accepted number, so that workers may get it.
bool may_workers_follow(const TopologyPass& p);
// Returns whether the number in force is that of a release which its channel holds.
bool is_held_by_channel(const TopologyPass& p);
// Returns the kubelet in the slots, or null.
const api::MachinePackageVersion* kubelet_in(const TopologySnapshot& s, const Slots& slots);
bool has_number(const api::MachinePackageVersion& package, const Text& number);
bool is_of_kubeadm(const api::MachinePackageVersion* package);  // false for null
bool is_rolled_out(const api::MachineSet& set);

// Creates a package version, whose name says its content, unless it exists or is being created.
void create_package(TopologyPass& p, const api::MachinePackageVersion& package);

}  // namespace endstate::topology
