// ClusterRestore takes a Hosted cluster's etcd back to a backup or a snapshot.
#pragma once
#include "apis/v1alpha1/backup.hpp"

namespace endstate::v1alpha1 {

struct ClusterRestoreSpec {
  Text cluster_name, backup{}, target_name{}, snapshot{};
  friend bool operator==(const ClusterRestoreSpec&, const ClusterRestoreSpec&) = default;
};
consteval auto describe(const ClusterRestoreSpec*) {
  using S = ClusterRestoreSpec;
  return object("ClusterRestoreSpec says which cluster is restored, and from what.",
                field<&S::cluster_name>("clusterName", "clusterName names a Hosted Cluster in the same namespace.", required_name),
                field<&S::backup>("backup", "backup names a backup of that Cluster, as `kubectl endstate backup list` shows it.",
                                  {.max_length = 15, .pattern = backup_name_pattern}),
                field<&S::target_name>("targetName", "targetName names the BackupTarget that has the backup. Defaults to the only one.",
                                       object_name),
                field<&S::snapshot>("snapshot", "snapshot names one of status.controlPlane.etcd.snapshots of the Cluster.",
                                    {.max_length = 16, .pattern = "^snapshot-[0-9]+$"}))
      .check("has(self.backup) != has(self.snapshot)", "name either a backup or a snapshot");
}

enum class RestorePhase : std::uint8_t {
  checking,
  filling,
  stopping,
  swapping,
  starting,
  awaiting_nodes,
  releasing,
  succeeded,
  failed,
  stopping_again,
  swapping_back,
  filling_again,
  swapping_again,
  resuming,
  cancelled
};
consteval auto describe(const RestorePhase*) {
  return names("RestorePhase says what a restore is doing.", "Checking", "Filling", "Stopping", "Swapping", "Starting", "AwaitingNodes",
               "Releasing", "Succeeded", "Failed", "StoppingAgain", "SwappingBack", "FillingAgain", "SwappingAgain", "Resuming",
               "Cancelled");
}

struct ClusterRestoreStatus {
  std::optional<std::int64_t> observed_generation;
  RestorePhase phase{};
  WallTime phase_time{}, data_time{};
  Text message{}, cluster_uid{};
  std::int64_t members = 0, revision = 0, source_revision = 0;
  std::optional<bool> cleaned{};
  std::vector<Condition> conditions{};
  std::optional<bool> served{};
  std::optional<std::int64_t> source_member{};
  friend bool operator==(const ClusterRestoreStatus&, const ClusterRestoreStatus&) = default;
};
consteval auto describe(const ClusterRestoreStatus*) {
  using S = ClusterRestoreStatus;
  return object(
      "ClusterRestoreStatus is the progress of a restore.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::phase>("phase",
                       "phase is what the restore is doing: Checking, Filling, Stopping, Swapping, Starting, AwaitingNodes, Releasing, "
                       "and then Succeeded. Failed: nothing was stopped. If it is deleted before Releasing: StoppingAgain, SwappingBack, "
                       "FillingAgain, SwappingAgain, Resuming, Cancelled."),
      field<&S::phase_time>("phaseTime", "phaseTime is when that phase began."),
      field<&S::data_time>("dataTime", "dataTime is the time to which the cluster returns."),
      field<&S::message>("message", "message is what the restore waits for, or why it has failed.", text(1024)),
      field<&S::cluster_uid>("clusterUID", "clusterUID is the UID of the Cluster. Another one of the same name isn't touched.", text(64)),
      field<&S::members>("members", "members is the number of etcd's members.", counter),
      field<&S::revision>("revision",
                          "revision is the revision with which etcd starts: a time in microseconds, so that it is above all that its "
                          "clients have seen.",
                          counter),
      field<&S::source_revision>("sourceRevision", "sourceRevision is etcd's revision in the backup or snapshot.", counter),
      field<&S::served>("served",
                        "served says whether clients may have seen the restored data before the restore was deleted. The former data "
                        "then gets a higher revision, too."),
      field<&S::source_member>("sourceMember", "sourceMember is the member of etcd whose former data all members then get.", counter),
      field<&S::cleaned>("cleaned",
                         "cleaned says whether the restore's files are gone from the members' volumes. After a success, the data that "
                         "was replaced stays there for a day."),
      field<&S::conditions>("conditions", "conditions lists the conditions of the restore: Ready, Reconciling and Stalled.",
                            condition_list));
}

struct ClusterRestore {
  ObjectMeta metadata;
  ClusterRestoreSpec spec;
  ClusterRestoreStatus status;
  friend bool operator==(const ClusterRestore&, const ClusterRestore&) = default;
};
consteval auto describe(const ClusterRestore*) {
  using T = ClusterRestore;
  return object(
      "ClusterRestore takes the etcd of a Hosted cluster back to a backup or a snapshot. If it is deleted before the phase Releasing, the "
      "cluster gets the data back that it had.",
      field<&T::metadata>("metadata", "metadata is the standard object metadata."),
      field<&T::spec>(
          "spec", "spec says what is restored. It can't be changed.",
          {.required = true, .cel = {{{"self == oldSelf", "a ClusterRestore can't change: delete it, and create another one"}}}}),
      field<&T::status>("status", "status is the progress of the restore. It is written by endstate."));
}
constexpr Resource resource(const ClusterRestore*) { return api("clusterrestores", "ClusterRestore", true); }
inline constexpr Column cluster_restore_columns[] = {
    {"Cluster", "string", ".spec.clusterName", "The Cluster that is restored."},
    {"Phase", "string", ".status.phase", "What the restore is doing."},
    {"Data", "date", ".status.dataTime", "The age of the data that it brings back."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the ClusterRestore was created."},
    {"Message", "string", ".status.message", "What it waits for, or why it has failed."},
    {"Reason", "string", ".status.conditions[?(@.type==\"Ready\")].reason", "The reason of the Ready condition.", 1},
};
constexpr Crd crd(const ClusterRestore*) {
  return {.singular = "clusterrestore", .short_name = "ecr", .category = category, .columns = cluster_restore_columns};
}

inline bool is_over(const ClusterRestore& r) {
  return r.status.phase == RestorePhase::succeeded || r.status.phase == RestorePhase::failed || r.status.phase == RestorePhase::cancelled;
}

}  // namespace endstate::v1alpha1
