// Reads kubeadm's ConfigMap kubeadm-config.
#pragma once
#include <string>

#include "reconcile/base/result.hpp"

namespace endstate::rehearsal {

// Returns its etcd.local.imageTag, or "" if it has none.
reconcile::Result<std::string> etcd_tag_in(const reconcile::Result<std::string>& kubeadm_config);

}  // namespace endstate::rehearsal
