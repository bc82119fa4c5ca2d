// Puts an edit of a Cluster's spec.addons into force, by copying it to status.controlPlane.addons, which the add-ons' loop follows. A part
// of the cluster loop's plan. Pure.
//
// An edit can replace or delete the pods of every node, and no release's permit covers it. So it needs the permit ControlPlaneUpdate, and
// is stored together with that operation's lock (controllers/cluster/operations.hpp). A cluster that is being created needs none.
//
// The catalog's add-ons are added to the list with their versions (controllers/model/catalog_addons.hpp).
//
// If the add-ons' loop reports that an AddonVersion has failed, the last good one is put back, with the permit ControlPlaneRollback. The
// failed one stays rejected for as long as it is wanted.
#pragma once
#include <string_view>

#include "controllers/cluster/snapshot.hpp"

namespace endstate::addons {

inline constexpr std::string_view settings_component = "addons";  // of the permit and the lock

bool settings_in_force(const v1alpha1::Cluster& cluster);  // another order of the list is no edit
bool is_rolling_out(const v1alpha1::Cluster& cluster);     // an AddonVersion that is in force has no result yet

struct SettingsPlan {
  std::vector<v1alpha1::ClusterAddon> addons{};  // in force; with a permit, only after that is granted
  std::vector<v1alpha1::AddonRollout> rollouts{};
  std::string rejection{}, unconfirmed{};  // for the condition Stalled
  bool blames_settings = false;            // a rejection is about what the Cluster or its class says
};
// Adds its permit to `plan`. If that requests another one already, the edit waits for a later pass. `status` is the one to be written.
SettingsPlan plan_settings(const cluster::ClusterSnapshot& s, const v1alpha1::ControlPlaneStatus& status, reconcile::Plan& plan);

}  // namespace endstate::addons
