#include "controllers/cluster/upgrade_gates.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/model/rehearsal.hpp"

namespace endstate::cluster {
namespace {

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

}  // namespace

std::optional<ClosedGate> closed_gate(const v1alpha1::Cluster& cluster, const backup::BackupCover& cover, const GatedUpgrade& upgrade,
                                      WallTime now, v1alpha1::ControlPlaneStatus& status) {
  if (upgrade.skew) return ClosedGate{UpgradeGate::skew, upgrade.skew};
  if (upgrade.awaits_snapshot) {
    if (upgrade.awaits_snapshot()) return ClosedGate{UpgradeGate::copy};
  } else if (upgrade.needs_copy) {
    if (auto problem = awaited_backup(cluster, cover, upgrade); problem || !upgrade.is_recorded)
      return ClosedGate{UpgradeGate::copy, problem};
  }
  if (!upgrade.is_new_minor) return std::nullopt;
  const auto gate = rehearsal::pass_rehearsal(cluster, upgrade.version, now, status);
  if (gate.is_open) return std::nullopt;
  if (gate.finding.empty()) return ClosedGate{UpgradeGate::rehearsal};
  return ClosedGate{UpgradeGate::rehearsal,
                    HostedProblem{v1alpha1::reason::rehearsal_failed, "Cluster", cluster.metadata.name.str(), gate.finding}};
}

}  // namespace endstate::cluster
