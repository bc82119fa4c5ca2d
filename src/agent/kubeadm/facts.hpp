// All that the plans know of a node.
#pragma once
#include <map>
#include <set>

#include "src/agent/kubeadm/node.hpp"
#include "src/agent/kubeadm/paths.hpp"
#include "src/agent/kubeadm/static_pod.hpp"
#include "src/common/shared_files.hpp"

namespace endstate::agent::kubeadm {

using Files = std::map<std::string, std::string>;  // by their names

// What the steps have begun and ended. Each entry is a file that is written before the change that it announces. The hooks of stored
// packages read and write the same files, so a node can go back and forth between those and the agent.
struct MemberJournal {
  std::string version;                   // of kubeadm, as far as the node is upgraded
  Files manifests;                       // as kubeadm has left them
  std::set<std::string> saved_kubelets;  // the versions whose files are kept for the way back
  bool is_upgrading = false;
  std::string runs_upgrade_to;  // kubeadm hasn't ended
  bool is_joining = false, has_first_config = false, is_renewing = false;
  std::optional<std::string> left{};  // another member has said that this one is out of etcd; it names the data's folder
};

struct NodeFacts {
  given::NodeSettings settings;
  std::optional<std::vector<SharedFile>> shared_files;
  MemberJournal journal;
  Files manifests, stopped;                    // of the four components
  std::set<std::string> edited_after_upgrade;  // the manifests that are newer than all that the last run of kubeadm upgrade has left
  Files own_patches, rendered;                 // by the manifests' names; the second are those of a dry run
  Files given_server_files, server_files;
  std::optional<std::string>
      kubeadm_encryption;  // the API server's file without the Cluster's settings; empty: none; nullopt: it is missing
  bool has_kubelet_conf = false;
  std::string ca;
  std::string data_folder;
  bool has_data = false, has_usual_data = false;  // the second: in the usual folder
  std::uint64_t data_bytes = 0, free_bytes = 0;   // the second: where kubeadm copies them
  Words in_data, in_pki, in_etcd_pki, in_manifests, in_kubelet, in_pods, in_copies, in_revival;

  std::optional<std::string> manifest(const std::string& name) const;  // running or stopped
  StaticPod pod(const std::string& name) const { return StaticPod(manifest(name).value_or("")); }
  bool is_member() const { return manifest(api_server_file).has_value(); }
  bool has_joined() const { return has_kubelet_conf && !journal.is_joining; }
  bool founds_cluster() const { return journal.has_first_config && !has_joined(); }
  std::string member_folder() const { return in(data_folder, "member"); }
};

Result<NodeFacts> observe(const KubeadmNode& node);

}  // namespace endstate::agent::kubeadm
