// Reads a Cluster's own settings for their release (release/settings_release.hpp), and keeps the Secrets with the API server's files
// (children/server_files.hpp). Settings that can't be read or used change nothing. Pure; a part of plan_hosted.
#pragma once
#include "controllers/cluster/hosted/hosted_pass.hpp"

namespace endstate::cluster {

// Returns nullopt while they can't be read or used.
std::optional<OwnSettings> read_own_settings(HostedPass& pass);
// Returns what the workloads have. A part that is missing counts as having what the spec says.
OwnSettings running_settings(const HostedInput& in, const Site& site);
// Returns the workload of a part with this package, and with the settings that the release gives it now.
ChildObject released_workload(const HostedPass& pass, ControlPlanePart part, const v1alpha1::ClusterPackageVersion& package);
bool has_released_settings(const HostedPass& pass, ControlPlanePart part);
v1alpha1::Components with_released_args(const HostedPass& pass, v1alpha1::Components package);

}  // namespace endstate::cluster
