// The only code of this folder that changes the node.
#pragma once
#include "src/agent/kubeadm/changes.hpp"

namespace endstate::agent::kubeadm {

Result<void> carry_out(KubeadmNode& node, const Change& change);

}  // namespace endstate::agent::kubeadm
