// What the status of a BackupTarget says about a subject, for the backup loop, the cluster loop, the metrics and the plugin. Pure.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/backup.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "reconcile/kube/kind.hpp"

namespace endstate::backup {

// Returns whether the target backs up this Cluster's etcd, or will once that has run.
bool selects(const v1alpha1::BackupTarget& target, const v1alpha1::Cluster& cluster);
// Returns whether endstate runs the Cluster's etcd, and its owner hasn't declared that it needs no backups.
bool needs_backups(const v1alpha1::Cluster& cluster);
// What to do about a Cluster that needs backups and has none, for people.
std::string how_to_get_backups(const v1alpha1::Cluster& cluster);
// Returns whether the target takes backups of this Cluster's etcd. One that never ran has nothing to lose.
bool takes_etcd(const v1alpha1::BackupTarget& target, const v1alpha1::Cluster& cluster);
const v1alpha1::BackupSubject* find_subject(const v1alpha1::BackupTarget& target, std::string_view name);  // null: there is none

// Return BackupSubject::mark. `clusters` are all that exist.
std::string mark_of_cluster(const v1alpha1::BackupTarget& target, const v1alpha1::Cluster& cluster);
std::string mark_of_state(const v1alpha1::BackupTarget& target, const std::vector<reconcile::Ref<v1alpha1::Cluster>>& clusters);

// Returns when the subject has missed a backup or a drill, and the next one too.
reconcile::WallTime overdue_at(const v1alpha1::BackupTarget& target, const v1alpha1::BackupSubject& subject);

// The content of the condition BackupProven.
struct ProofLine {
  bool holds = false;
  std::string_view reason;
  std::string message;
};
ProofLine proof_of(const v1alpha1::BackupTarget& target, const v1alpha1::BackupSubject& subject, reconcile::WallTime now);

// What all targets together do for one Cluster.
struct BackupCover {
  std::optional<ProofLine> proof{};             // the worst one; nullopt: there is no target
  std::optional<reconcile::WallTime> ends{};    // when that changes by itself
  bool takes_etcd = false;                      // a target selects it
  std::string lacking{};                        // a target that has no backup of its present keys and release; empty: none
  bool is_failing = false;                      // and that is paused, has failed or takes too long
  std::optional<reconcile::WallTime> oldest{};  // of its backups
  std::string newest{}, newest_in{};            // the name of its newest backup, and of that one's target; empty: it has none
};
BackupCover cover_of(const std::vector<reconcile::Ref<v1alpha1::BackupTarget>>& targets, const v1alpha1::Cluster& cluster,
                     reconcile::WallTime now);
// Returns the Cluster's condition BackupProven, or nullopt if it has no backups and needs none.
std::optional<ProofLine> proof_of(const v1alpha1::Cluster& cluster, const BackupCover& cover);

}  // namespace endstate::backup
