// Holds the upgrade of a control plane that has no snapshots to fall back on, until a backup has its etcd. Pure.
#pragma once
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

struct GatedUpgrade {
  std::string version;  // for people
  std::string package;  // as the annotation skip-snapshot names it
  bool is_one_way = false;
};
// Returns why the upgrade must wait, or nullopt. The problem is serious unless it ends by itself. The upgrade must be in the stored
// history already, since that calls for its backup. Without a BackupTarget, only an upgrade that can't be undone waits.
std::optional<HostedProblem> awaited_backup(const v1alpha1::Cluster& cluster, const backup::BackupCover& cover,
                                            const GatedUpgrade& upgrade);

}  // namespace endstate::cluster
