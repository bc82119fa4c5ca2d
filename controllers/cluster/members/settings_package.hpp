// The package that gives the members of a control plane their Cluster's flags, feature gates, authentication, audit and keys. Pure.
//
// It has a patch of kubeadm for each component, so joins and upgrades keep the settings. The agent applies them to a running member.
#pragma once
#include <string>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/pki/file_requests.hpp"

namespace endstate::cluster {

// Without settings the package has no files. Only the webhook's kubeconfig (hosted/children/server_files.hpp) and the keys of encryption
// come from Secrets, because the agent hides each word of a Secret in its reports. `encryption_file` is a config_file, or empty.
v1alpha1::MachinePackageVersion member_settings_package(std::string_view cluster, const v1alpha1::ClusterComponents& components,
                                                        const ServerSettingsRequest& files, const std::string& encryption_file = {});
std::string_view encryption_file_in(const v1alpha1::MachinePackageVersion& package);

// Returns whether nothing was ever written with its keys.
bool is_unused(const EncryptionState& state);
// Returns whether the Cluster no longer wants an encryption that hasn't begun. Members that can't take the keys then needn't.
bool is_called_off(const v1alpha1::Cluster& cluster, const EncryptionState& state);

// Returns why members can't have these settings, or "".
std::string fault_for_members(const v1alpha1::ClusterComponents& components, const ServerSettingsRequest& files);

}  // namespace endstate::cluster
