// Admits the change of an add-on that has AddonVersions, whether Helm or endstate carries it out. Pure.
//
// A change that deletes the owner of a claim, or all pods of the add-on, waits until the Cluster confirms these objects. A rollback waits
// for nobody: it leaves the owners of claims where they are.
//
// Pods read ConfigMaps and Secrets when they start. So a workload whose template stays the same while one of these changes is restarted.
#pragma once
#include "controllers/cluster/addons/pass.hpp"

namespace endstate::addons {

bool is_admitted(const api::AddonStatus& status);

// Returns whether the rollout may change something. That is from the pass on which finds the admission in the stored status. `before`
// has the objects of the former version; absent: unknown.
bool admit(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status, WantedObjects after, std::optional<WantedObjects> before);
// For the takeover of a Helm release, whose values would return to the defaults of its chart.
bool may_drop_values(AddonPass& pass, api::AddonStatus& status, const std::vector<std::string>& keys);
bool admit_removal(AddonPass& pass, api::AddonStatus& status);

// To be called when the objects are applied. The add-on is Pending until all restarts have begun.
void restart_readers(AddonPass& pass, api::AddonStatus& status);

}  // namespace endstate::addons
