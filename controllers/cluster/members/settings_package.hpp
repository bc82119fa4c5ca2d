// The package that gives the members of a control plane their Cluster's flags, feature gates, authentication and audit. Pure.
//
// It has a patch of kubeadm for each component, so joins and upgrades keep the settings. The agent applies them to a running member.
#pragma once
#include <string>

#include "apis/v1alpha1/component_settings.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/pki/file_requests.hpp"

namespace endstate::cluster {

// Without settings the package has no files. Only the webhook's kubeconfig comes from a Secret (hosted/children/server_files.hpp), because
// the agent hides each word of a Secret in its reports.
v1alpha1::MachinePackageVersion member_settings_package(std::string_view cluster, const v1alpha1::ClusterComponents& components,
                                                        const ServerSettingsRequest& files);
// Returns why members can't have these settings, or "".
std::string fault_for_members(const v1alpha1::ClusterComponents& components, const ServerSettingsRequest& files);

}  // namespace endstate::cluster
