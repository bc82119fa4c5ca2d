// Makes the MachineSet of a pool. Pure.
#pragma once
#include "apis/v1alpha1/effective_spec.hpp"

namespace endstate::topology {

inline constexpr std::string_view kubelet_settings_slot = "kubelet-settings";

// What a pool whose set endstate has made gets unless it or its class says otherwise. A change here would roll all such pools.
v1alpha1::PoolSettings usual_pool_settings();

// A drop-in file for the catalog's kubelet. Its name is a hash of the settings.
v1alpha1::MachinePackageVersion kubelet_settings_package(const v1alpha1::KubeletSettings& settings);

// Returns whether endstate has made the set, and hasn't taken it over.
bool is_made_for_pool(const v1alpha1::MachineSet& set);
// Returns the set of a pool that has none yet, without packages.
v1alpha1::MachineSet new_set_of(const v1alpha1::Cluster& cluster, const v1alpha1::WorkerPool& pool);
// Returns `present` as the pool wants it. `slots` are those of the version. Slots keep their order, and new ones go before the kubelet.
// Only a new version of the agent goes first.
v1alpha1::MachineSetSpec set_spec_of(const v1alpha1::WorkerPool& pool, std::vector<v1alpha1::TemplateSlot> slots,
                                     v1alpha1::MachineSetSpec present);
// Returns the first field in which the machines would change, or "".
std::string change_of_machines(const v1alpha1::MachineTemplateSpec& from, const v1alpha1::MachineTemplateSpec& to);

reconcile::OwnerReference owner_of_pools(const v1alpha1::Cluster& cluster);

}  // namespace endstate::topology
