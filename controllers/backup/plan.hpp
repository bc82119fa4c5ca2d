// plan decides which backups and drills of a BackupTarget are due, and records what their Jobs report. Pure.
//
// A Job is deleted only when the stored status has its result. A backup is due after its interval, and whenever its subject's mark changes.
#pragma once
#include <map>
#include <set>

#include "controllers/backup/static_pods.hpp"
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::backup {

inline constexpr std::size_t backups_at_once = 3;
inline constexpr std::chrono::seconds backup_retry{120}, drill_retry{600};

struct BackupSnapshot {
  reconcile::Ref<v1alpha1::BackupTarget> target;
  JobOptions options{};
  std::vector<reconcile::Ref<v1alpha1::Cluster>> clusters{};           // all
  std::map<std::string, ReadyMember> members{};                        // by subject; absent: none is ready
  std::set<std::string> restoring{};                                   // subjects; nothing of them is backed up or deleted meanwhile
  cluster::HostedFacts facts{};                                        // the packages, and the Jobs and pods in endstate-system
  std::string refused{};                                               // why the API server didn't create a Job in the last pass
  std::map<std::string, reconcile::Result<StaticPods>> static_pods{};  // by subject: the answers to the last pass's queries
  reconcile::WallTime now{};
};

struct BackupPlan {
  reconcile::Plan plan;
  v1alpha1::BackupTargetStatus status;
};
BackupPlan plan_in_full(const BackupSnapshot& snapshot);

}  // namespace endstate::backup
