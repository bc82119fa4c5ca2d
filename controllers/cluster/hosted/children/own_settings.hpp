// How a Cluster's own flags, feature gates and resources are added to the components of its package version. Pure.
#pragma once
#include <string>

#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::cluster {

// Annotation of a workload: its own_part() as JSON. One that never had any settings lacks it.
inline constexpr std::string_view own_settings_note = "endstate.dev/settings";

// In the id of a Cluster's settings, this stands between the id of the API server's files (server_files.hpp) and a hash of the rest.
inline constexpr std::string_view of_components = "components-";
// Returns the id of those files, or "" if there are none.
inline std::string files_in(const std::string& id) {
  const auto at = id.find(of_components);
  return at == std::string::npos ? id : id.substr(0, at == 0 ? 0 : at - 1);
}

v1alpha1::ComponentSettings& settings_in(v1alpha1::ClusterComponents& all, ControlPlanePart part);
// Returns what concerns one part, with the feature gates as a flag.
v1alpha1::ComponentSettings own_part(v1alpha1::ClusterComponents all, ControlPlanePart part);
v1alpha1::ComponentSettings noted_settings(const reconcile::ObjectMeta& workload);

std::vector<reconcile::Text> with_own_args(std::vector<reconcile::Text> args, const std::vector<reconcile::Text>& own);
// A request or a limit that isn't the Cluster's own gives way where the request would exceed the limit.
v1alpha1::ComponentResources with_own_resources(v1alpha1::ComponentResources usual, const v1alpha1::ComponentResources& own);

// Returns why these settings can't be used, or "".
std::string fault_in(const v1alpha1::ClusterComponents& all);

}  // namespace endstate::cluster
