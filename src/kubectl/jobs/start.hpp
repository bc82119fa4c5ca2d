// Starts the Job of a copy of a cluster from the user's machine, as the operator would, and follows it.
#pragma once
#include <functional>

#include "apis/v1alpha1/backup.hpp"
#include "controllers/backup/copy.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

Result<backup::JobOptions> job_options(Client& client);  // of the installed operator

// Returns the images that read a Cluster's backups. `package` is null for a control plane on machines.
Result<v1alpha1::Components> components_for(const v1alpha1::Cluster& cluster, const v1alpha1::ClusterPackageVersion* package,
                                            const v1alpha1::BackupTarget& target);

Json job_manifest(const cluster::ChildObject& job);
Result<void> delete_job(Client& client, const std::string& name);  // with its pod

// Waits until the Job has ended, or `is_enough` says so of its running pod. Returns the report of the step `last`, if that has ended.
Result<backup::StepReport> await_job(Client& client, const std::string& name, std::string_view last, reconcile::MonoTime end,
                                     const std::function<bool(const reconcile::Pod&)>& is_enough = {});

}  // namespace endstate::kubectl
