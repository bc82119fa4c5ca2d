// What several loops ask of Repairs, answered in one place.
#pragma once
#include <string_view>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/common/indexes.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate {

// The owner of a Machine's lock while an order of a Repair is carried out. The revision of the lock is then the id of the order.
inline constexpr std::string_view repair_owner = "repair";
inline bool is_repair(const v1alpha1::Operation& lock) { return lock.owner == repair_owner; }

// Value: "<namespace>/<uid>" of what is repaired. Only Repairs that aren't over are listed.
inline constexpr reconcile::Index open_repairs =
    reconcile::index<v1alpha1::Repair>("open-subject", [](const v1alpha1::Repair& r, auto& emit) {
      if (!is_final(r.status.phase)) emit(path(r.metadata.name_space, r.spec.subject.uid));
    });
// Value: "<namespace>/<cluster name>".
inline constexpr reconcile::Index repairs_by_cluster = reconcile::index<v1alpha1::Repair>(
    "cluster", [](const v1alpha1::Repair& r, auto& emit) { emit(path(r.metadata.name_space, r.spec.cluster_name)); });

// Returns whether the Repair waits until its Machine is replaced. The new Machine needs a free Host.
inline bool is_replacing(const v1alpha1::Repair& r) {
  return !is_final(r.status.phase) && r.status.order && r.status.order->step == v1alpha1::RepairStepType::replace;
}
// Value: the namespace of such a Repair. All Clusters of a namespace share its free Hosts.
inline constexpr reconcile::Index replacements =
    reconcile::index<v1alpha1::Repair>("replacement", [](const v1alpha1::Repair& r, auto& emit) {
      if (is_replacing(r)) emit(r.metadata.name_space.view());
    });

// Returns the open Repair of that Machine, or null. If there are several, it is the first by name: all loops choose the same one.
inline reconcile::Ref<v1alpha1::Repair> open_repair_of(const reconcile::View& view, const v1alpha1::Machine& m) {
  const auto all = view.by_index<v1alpha1::Repair>("", open_repairs, path(m.metadata.name_space, v1alpha1::identity_of(m.metadata)), 1);
  return all.empty() ? reconcile::Ref<v1alpha1::Repair>() : all.front();
}

}  // namespace endstate
