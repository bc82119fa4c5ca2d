// The steps of Jobs in endstate-system that work with a bucket (controllers/backup/jobs.hpp, controllers/restore/jobs.hpp).
#pragma once
#include <set>

#include "controllers/backup/report.hpp"
#include "src/kubectl/archive/archive.hpp"
#include "src/kubectl/args/backup_args.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

struct StepContext {
  Client& client;
  const BackupStepArgs& args;
  const v1alpha1::BackupTarget& target;
  const BackupBucket& bucket;
  std::string drill_key;  // the path of a file

  std::string name_space() const { return args.subject.substr(0, args.subject.find('/')); }
  std::string cluster() const { return args.subject.substr(args.subject.find('/') + 1); }
  bool is_state() const { return args.subject == v1alpha1::state_subject; }
};

// saving.cpp
Result<backup::StepReport> prepare_member_client(Client& client, const BackupStepArgs& args);  // the only step without a bucket
Result<backup::StepReport> prepare_snapshot(const StepContext& step);
Result<backup::StepReport> upload_backup(const StepContext& step);
// Writes the certificate of the Cluster's Secret with this suffix as "<as>.crt" and "<as>.key", and etcd's CA. The state has no such
// Secret, so it is issued here until the operator has made it again.
Result<void> write_etcd_keys(const StepContext& step, const std::string& suffix, const std::string& as);

// opening.cpp
Result<backup::StepReport> prepare_copy(const StepContext& step);   // leaves the snapshot, and the files of its API server
Result<backup::StepReport> prepare_drill(const StepContext& step);  // the same, if a restore could run; or it checks the state
Result<backup::StepReport> fetch_for_restore(const StepContext& step);
// Returns why a cluster can't take the archive, or "". `keys` are its present key Secrets. Pure.
std::string why_foreign(const OpenedArchive& archive, const Json& cluster, const std::vector<Json>& keys);
// Returns the names of the keys with which Kubernetes has encrypted the objects of a snapshot.
Result<std::set<std::string>> keys_in_use(const std::string& snapshot);

// readiness.cpp: fails if the Jobs that restore a snapshot of this size couldn't run beside a Hosted cluster.
Result<void> check_restore_jobs(const StepContext& step, std::int64_t bytes);

}  // namespace endstate::kubectl
