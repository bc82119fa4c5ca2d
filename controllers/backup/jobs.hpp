// The Jobs that take a backup, and that restore one in a drill. They run in endstate-system, so no tenant sees the bucket's credentials.
// Pure.
#pragma once
#include "apis/v1alpha1/backup.hpp"
#include "controllers/backup/options.hpp"
#include "controllers/cluster/hosted/children/child.hpp"
#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::backup {

// Annotations of these Jobs: the subject with its identity, and the backup. They also have annotation::package_version.
inline constexpr std::string_view subject_note = "endstate.dev/backup-subject", identity_note = "endstate.dev/backup-identity",
                                  backup_note = "endstate.dev/backup";
// Those of a control plane on machines have its images instead.
inline constexpr std::string_view etcd_image_note = "endstate.dev/etcd-image", api_server_image_note = "endstate.dev/api-server-image";

std::string backup_job_name(const v1alpha1::BackupTarget& target, std::string_view subject);
std::string drill_job_name(const v1alpha1::BackupTarget& target);  // one at a time

struct JobOrder {
  const JobOptions& options;
  const v1alpha1::BackupTarget& target;
  const v1alpha1::BackupSubject& subject;
  std::string backup;
  const v1alpha1::Cluster* cluster = nullptr;                // null for the state
  const v1alpha1::ClusterPackageVersion* package = nullptr;  // the same
};
// A member of etcd that is ready.
struct ReadyMember {
  std::int64_t ordinal = 0;
  std::string address;
};

cluster::ChildObject backup_job(const JobOrder& order, const ReadyMember& member);
cluster::ChildObject drill_job(const JobOrder& order);

}  // namespace endstate::backup
