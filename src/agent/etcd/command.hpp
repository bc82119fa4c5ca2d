// endstate-agent --leave-etcd, which kubeadm's hooks call (manifests/kubeadm/steps.sh).
#pragma once
#include <string>

namespace endstate::agent {

// `credentials` is a file with the certificate and the key of an administrator of `server`. Returns the exit code.
int leave_etcd_command(const std::string& own_peer_url, const std::string& server, const std::string& credentials);

}  // namespace endstate::agent
