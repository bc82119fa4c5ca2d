// Judges the custom resources of AddonVersions by the rules of kstatus (sigs.k8s.io/cli-utils), as Flux and Helm 4 do. Pure.
#pragma once
#include "controllers/cluster/addons/snapshot.hpp"
#include "controllers/cluster/addons/workloads.hpp"

namespace endstate::addons {

// Returns why an object of any kind isn't current, or "". One without a status is.
std::string why_not_current(const reconcile::ObjectMeta& meta, std::string_view status_json);

// Adds faults and queries to the report of the workloads. `changed` is the last time at which one of them was written.
void judge_custom_resources(const AddonsSnapshot& s, const std::vector<api::AddonStatus>& addons, reconcile::MonoTime changed,
                            WorkloadsReport& report);

}  // namespace endstate::addons
