// Says how far the operator is with an add-on.
#pragma once
#include "apis/v1alpha1/cluster.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {

bool has_begun(const v1alpha1::AddonStatus* status, const v1alpha1::ClusterAddon& entry);
bool is_rejected(const v1alpha1::AddonRollout* rollout, const v1alpha1::ClusterAddon& entry);
// Returns why the status of the add-ons may be old, or "".
std::string why_addons_unseen(const v1alpha1::Cluster& cluster);
std::string why_addon_waits(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus* status);
// A failure ends the wait when the rollback has ended, too.
void look_at_addon(const v1alpha1::Cluster& cluster, const v1alpha1::ClusterAddon& wanted, Awaited& out, std::string& failure);

}  // namespace endstate::kubectl
