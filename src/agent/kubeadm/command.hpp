// The agent's commands for nodes of kubeadm. Both return the exit code.
#pragma once
#include "src/agent/kubeadm/node.hpp"

namespace endstate::agent::kubeadm {

// endstate-agent --kubeadm STEP [ARGUMENT]. One runs at a time. The steps of a restore read a RestoreRequest from the standard input, and
// answer as the plugin's scripts do (src/kubectl/ssh/remote.hpp).
int step_command(const Words& words);

// endstate-agent --leave-etcd PEER-URL API-SERVER PEM-FILE, which the hooks of stored packages call.
int leave_etcd_command(const Words& words);

}  // namespace endstate::agent::kubeadm
