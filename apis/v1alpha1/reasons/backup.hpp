// Conditions, reasons and annotations of backups and restores.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::condition {

inline constexpr std::string_view backup_proven = "BackupProven";  // backups are taken and restored in drills as often as they should

}  // namespace endstate::v1alpha1::condition

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view no_backup_target = "NoBackupTarget";
inline constexpr std::string_view backup_pending = "BackupPending";
inline constexpr std::string_view backup_overdue = "BackupOverdue";
inline constexpr std::string_view backup_failed = "BackupFailed";
inline constexpr std::string_view drill_failed = "DrillFailed";
inline constexpr std::string_view bucket_taken_over = "BucketTakenOver";
inline constexpr std::string_view rehearsal_failed = "RehearsalFailed";
inline constexpr std::string_view restoring = "Restoring";
inline constexpr std::string_view restore_failed = "RestoreFailed";
inline constexpr std::string_view restore_stuck = "RestoreStuck";

}  // namespace endstate::v1alpha1::reason

namespace endstate::v1alpha1::annotation {

// BackupTarget, Cluster: each new value asks for a backup of the state, and of that Cluster. BackupTarget: for a drill of each subject.
inline constexpr std::string_view backup_now = "endstate.dev/backup-now", drill_now = "endstate.dev/drill-now";
// BackupTarget: the address of the meta cluster's API server for its users, the uid of the meta cluster from which the target was
// restored, and when a private key last opened its backups.
inline constexpr std::string_view meta_server = "endstate.dev/meta-server", restored_from = "endstate.dev/restored-from",
                                  key_verified = "endstate.dev/key-verified";
// Cluster: "true" declares that it needs no backups by endstate, not even before an upgrade that can't be undone.
inline constexpr std::string_view no_backups = "endstate.dev/no-backups";
// ClusterRestore: the controller manager and the scheduler start, however few nodes are back.
inline constexpr std::string_view confirm_nodes = "endstate.dev/confirm-nodes";
// ClusterRestore that is being deleted: the former data comes back with its own revision, however low that is.
inline constexpr std::string_view keep_revision = "endstate.dev/keep-revision";
// Cluster: a new value "VERSION TIME" asks for a rehearsal; and the version that may be released without one. Both name it as
// status.controlPlane.rehearsal.version does.
inline constexpr std::string_view rehearse = "endstate.dev/rehearse", skip_rehearsal = "endstate.dev/skip-rehearsal";

}  // namespace endstate::v1alpha1::annotation
