// What the agent on a node of kubeadm is given: by the package kubeadm-settings, and by the plugin for a restore. Pure.
#pragma once
#include <string>

#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1::kubeadm {

inline constexpr std::string_view settings_file = "/etc/endstate/kubeadm/settings", keys_file = "/etc/endstate/kubeadm/keys",
                                  patches_folder = "/etc/endstate/kubeadm/patches";
// Where the plugin copies a backup's snapshot.
inline constexpr std::string_view snapshot_file = "/var/lib/endstate-kubeadm/etcd.db";

// A Cluster's own settings are one of kubeadm's patches for each component. It sets the container's args, repeats them in an annotation,
// and may mount the API server's files. The agent copies those from where the package has them, because they must outlive it.
inline constexpr std::string_view own_settings_slot = "control-plane-settings";
inline constexpr std::string_view own_patch_suffix = "_endstate+strategic.json", own_args_note = "endstate.dev/args";
inline constexpr std::string_view given_server_files = "/etc/endstate/kubeadm/api-server", server_files = "/etc/kubernetes/endstate",
                                  server_files_volume = "endstate-settings";

struct NodeSettings {
  std::string path{};            // in which programs are looked up
  std::string ignored_checks{};  // of kubeadm's preflight
  // Only a member has the rest.
  std::string endpoint{}, port{}, name{}, address{};
  std::string taints{};          // in JSON: those with which its Node registers
  std::string shared_address{};  // which the members hold in turn
  friend bool operator==(const NodeSettings&, const NodeSettings&) = default;
};
// The file has a line NAME='VALUE' for each, because the hooks of stored packages read it with a shell.
struct SettingName {
  std::string_view name;
  std::string NodeSettings::*value;
  bool is_of_member = true;
};
inline constexpr SettingName setting_names[] = {{"PATH", &NodeSettings::path, false},  {"ignored", &NodeSettings::ignored_checks, false},
                                                {"endpoint", &NodeSettings::endpoint}, {"port", &NodeSettings::port},
                                                {"name", &NodeSettings::name},         {"address", &NodeSettings::address},
                                                {"taints", &NodeSettings::taints},     {"shared", &NodeSettings::shared_address}};
NodeSettings settings_in(std::string_view text);

struct RestoreRequest {
  Text run, image, peers;
  std::int64_t bump = 0;
  Text backup, revived, settings, name, address, keys, cluster_config, kubelet_config;
  Labels patches;
};
consteval auto describe(const RestoreRequest*) {
  using S = RestoreRequest;
  return object("RestoreRequest is the input of the agent's steps that restore a member. From backup on, it is for an empty server.",
                field<&S::run>("run", "run names this attempt. Members of different ones don't accept each other."),
                field<&S::image>("image", "image has etcdutl."),
                field<&S::peers>("peers", "peers lists NAME=URL of all members that are restored, with commas."),
                field<&S::bump>("bump", "bump is by how much the revision rises, so that all watchers list again."),
                field<&S::backup>("backup", "backup is the backup's name."),
                field<&S::revived>("revived", "revived is the time of the revival, written like a backup's name."),
                field<&S::settings>("settings", "settings is the members' file of settings."),
                field<&S::name>("name", "name is that of the server's Node."), field<&S::address>("address", "address is the server's."),
                field<&S::keys>("keys", "keys lists the files that all members have."),
                field<&S::cluster_config>("clusterConfig", "clusterConfig is kubeadm's ClusterConfiguration."),
                field<&S::kubelet_config>("kubeletConfig", "kubeletConfig is the KubeletConfiguration."),
                field<&S::patches>("patches", "patches has kubeadm's patches by their file names."));
}

}  // namespace endstate::v1alpha1::kubeadm
