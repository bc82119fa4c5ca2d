// Decides what Helm does next for an add-on. Each step follows from Helm's records (release_records.hpp), so another process can go on
// wherever one has stopped. Pure.
//
// Helm removes what its former revision had and the next one lacks. So where manifests come before or after a chart, a revision that
// stands in for them carries them into the release, or out of it. The same leaves Namespaces, CRDs and volumes out of an uninstallation.
#pragma once
#include "controllers/cluster/addons/pass.hpp"

namespace endstate::addons {

void install_chart(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status);
// For manifests that follow a chart. status.release is gone when endstate may apply them.
void leave_release(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status);
// Returns whether the release is gone. Objects may be left.
bool uninstall_release(AddonPass& pass, api::AddonStatus& status);

}  // namespace endstate::addons
