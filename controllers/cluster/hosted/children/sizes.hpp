// The quota of etcd and the memory limits of a control plane, which follow from one size of its database (Site::sized_for). Pure.
#pragma once
#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::cluster {

// Annotation of etcd's StatefulSet and of its claims: Site::sized_for.
inline constexpr std::string_view sized_for_note = "endstate.dev/sized-for-bytes";
std::int64_t noted_size(const reconcile::ObjectMeta& meta);  // 0: it has none

std::int64_t bytes_in(std::string_view quantity);  // 0 if it is none
std::string in_gibibytes(std::int64_t bytes);      // rounded up, like "20Gi"
std::string in_mebibytes(std::int64_t bytes);      // the same

// Returns the quota that endstate gives to etcd, in bytes. 0: etcd's default.
std::int64_t etcd_quota(const Site& site);
// That of a control plane without Site::sized_for: four fifths of its volume.
std::int64_t former_etcd_quota(std::string_view volume);
// Returns the last --quota-backend-bytes of these flags, or `otherwise`.
std::int64_t quota_in(const std::vector<reconcile::Text>& flags, std::int64_t otherwise);

// Adds a memory limit to a container of that part, unless it has one or the site has no sized_for. Without a request Kubernetes would
// reserve the whole limit, so `usual_request` is added, too.
v1alpha1::ComponentResources with_memory_limit(v1alpha1::ComponentResources given, const Site& site, ControlPlanePart part,
                                               std::string_view usual_request);

}  // namespace endstate::cluster
