// Edits one of a Host's maintenances and leaves the others alone, and says when work on the host may begin. Pure.
#pragma once
#include <algorithm>

#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/patch.hpp"

namespace endstate {

// Adds the maintenance, or replaces the one that has its reason. The patch needs the Host's resourceVersion.
inline void put_maintenance(reconcile::MergePatch& patch, const v1alpha1::Host& host, v1alpha1::Maintenance wanted) {
  auto further = host.spec.maintenances;
  const auto& first = host.spec.maintenance;
  if (const auto at = std::ranges::find(further, wanted.reason, &v1alpha1::Maintenance::reason); at != further.end()) {
    *at = std::move(wanted);
  } else if (first && !(first->reason == wanted.reason)) {
    further.push_back(std::move(wanted));
  } else {
    patch.set({"spec", "maintenance"}, std::move(wanted));
    return;
  }
  patch.set({"spec", "maintenances"}, std::move(further));
}

// No other maintenance moves up into spec.maintenance, because a manifest may own that field, and would remove it.
inline void remove_maintenance(reconcile::MergePatch& patch, const v1alpha1::Host& host, const v1alpha1::Maintenance& ended) {
  if (host.spec.maintenance && *host.spec.maintenance == ended) patch.remove({"spec", "maintenance"});
  auto further = host.spec.maintenances;
  if (std::erase(further, ended) == 0) return;
  patch.set({"spec", "maintenances"}, further.empty() ? reconcile::Value() : reconcile::Value(std::move(further)));
}

// Returns whether people may switch the Machine's host off. A status from before the Host's last edit proves nothing: the operator may not
// be running.
inline bool is_ready_for_work(const v1alpha1::Machine& machine, const v1alpha1::Host& host) {
  return reconcile::is_true(machine.status.conditions, v1alpha1::condition::maintenance) &&
         machine.status.host_generation >= host.metadata.generation;
}

}  // namespace endstate
