// The one definition of a Cluster's effective spec. A decoded Cluster has it as its spec, so nothing else needs to call it. Pure.
//
// A field has the value that the Cluster gives it, else that of its class, else the one that endstate has chosen. Flags are merged by their
// names, and so are add-ons, feature gates and packages. The last two layers are in status.resolved, which controllers/topology/ writes.
#pragma once
#include "apis/v1alpha1/cluster.hpp"

namespace endstate::v1alpha1 {

ClusterSpec effective_spec(const ClusterSpec& written, const Resolved& resolved);
// Gives a pool what it leaves out.
void fill_in_pool(PoolSettings& pool, PoolSettings defaults);

// Returns whether a spec leaves its version to the channel, for the control plane and the pools.
inline bool takes_version_from_channel(const ClusterSpec& written) {
  if (written.package_version) return written.package_version->from_channel.value_or(false);
  return written.channel_ref && written.kubernetes_version.empty();
}
// Returns whether the spec of a Hosted control plane is a short one. A new one then gets the default class, and chosen values.
inline bool is_short(const ClusterSpec& written) {
  return written.control_plane.type == ControlPlaneType::hosted &&
         (!written.kubernetes_version.empty() || written.class_ref || !written.package_version);
}
// The edit that names a class may have moved settings into it. So all of that edit waits until the class is in force.
inline bool awaits_class(const ClusterSpec& written, const Resolved& resolved) {
  return written.class_ref && !(written.class_ref->name == resolved.cluster_class);
}
// Returns whether the Cluster has, or is to get, status.resolved.
bool needs_resolving(const Cluster& cluster);
// Returns whether the effective spec is that of the Cluster's present generation.
bool is_resolved(const Cluster& cluster);

Text set_name_of(const Cluster& cluster, const WorkerPool& pool);

}  // namespace endstate::v1alpha1
