#include "controllers/cluster/hosted/release/backup_gate.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"

namespace endstate::cluster {

std::optional<HostedProblem> awaited_backup(const v1alpha1::Cluster& cluster, const backup::BackupCover& cover,
                                            const GatedUpgrade& upgrade) {
  namespace why = v1alpha1::reason;
  const auto& meta = cluster.metadata;
  if (meta.annotations.get(v1alpha1::annotation::skip_snapshot) == upgrade.package) return std::nullopt;
  const auto waits = "the upgrade to " + upgrade.version + " waits for a backup";
  if (!cover.takes_etcd) {
    if (!upgrade.is_one_way || !backup::needs_backups(cluster)) return std::nullopt;
    return HostedProblem{
        why::no_backup_target, "Cluster", meta.name.str(),
        waits + ", because it can't be undone, and no BackupTarget selects the Cluster: " + backup::how_to_get_backups(cluster)};
  }
  if (cover.lacking.empty()) return std::nullopt;
  const auto message = waits + " to BackupTarget " + cover.lacking;
  if (!cover.is_failing) return HostedProblem{why::backup_pending, "BackupTarget", cover.lacking, message, false};
  return HostedProblem{why::backup_failed, "BackupTarget", cover.lacking,
                       message + ", which has failed or is paused. To upgrade without one: kubectl annotate --overwrite -n " +
                           meta.name_space.str() + " cluster.endstate.dev " + meta.name.str() + " " +
                           std::string(v1alpha1::annotation::skip_snapshot) + "=" + upgrade.package};
}

}  // namespace endstate::cluster
