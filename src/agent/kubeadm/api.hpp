// Calls of the API server and of etcd, with the keys that kubeadm has left on the node.
#pragma once
#include "src/agent/kubeadm/node.hpp"

namespace endstate::agent::kubeadm {

struct ApiAccess {
  std::string server, client_pem;
  bool is_local = false;  // its certificate isn't for that address
};
Result<ApiAccess> access_by(const KubeadmNode& node, const std::string& kubeconfig);

// Fails with Code::not_found or Code::exists for these answers.
Result<std::string> call_api(KubeadmNode& node, const ApiAccess& access, const std::string& method, const std::string& path,
                             const std::string& body = {});

Result<void> leave_etcd(KubeadmNode& node, const ApiAccess& access, const std::string& peer_url);  // etcd_members.hpp

// The kubernetesVersion in the ConfigMap kubeadm-config, with its "v".
Result<std::string> cluster_version(KubeadmNode& node, const ApiAccess& access);
Result<void> set_cluster_version(KubeadmNode& node, const ApiAccess& access, const std::string& version);

}  // namespace endstate::agent::kubeadm
