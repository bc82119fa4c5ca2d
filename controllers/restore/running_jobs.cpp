#include "controllers/restore/running_jobs.hpp"

#include "controllers/backup/pods.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/restore/checks.hpp"

namespace endstate::restore {

RestoreOrder RestoreJobs::order() const {
  RestoreOrder out{.options = s_.options, .restore = *s_.restore, .site = site_.value(), .target = target_of(s_)};
  const auto* etcd = cluster::find_workload(s_.facts, out.site, cluster::ControlPlanePart::etcd);
  const auto package =
      etcd ? s_.facts.packages.find(etcd->metadata.annotations.get(v1alpha1::annotation::package_version)) : s_.facts.packages.end();
  if (package != s_.facts.packages.end()) out.etcdutl_image = backup::etcdutl_image(s_.options, package->second->spec.components);
  if (const auto* pod = ready_source()) out.source_address = pod->status.pod_ip.str();
  return out;
}

const reconcile::Job* RestoreJobs::keep(const std::string& name) {
  wanted_.insert(name);
  return cluster::find_job(s_.facts, name);
}

const reconcile::Pod* RestoreJobs::ready_source() const {
  const auto* job = cluster::find_job(s_.facts, source_job_name(*s_.restore));
  const auto* pod = job ? cluster::pod_of(s_.facts, *job) : nullptr;
  const bool serves = pod && !pod->status.container_statuses.empty() && pod->status.container_statuses.front().ready.value_or(false);
  return serves ? pod : nullptr;
}

VolumeProgress RestoreJobs::on_each_volume(VolumeWork work, bool retries) {
  VolumeProgress out;
  for (std::int64_t i = 0; i < s_.restore->status.members; ++i) {
    const auto* job = keep(volume_job_name(*s_.restore, work, i));
    if (!job) plan_.actions.push_back(cluster::create_job(volume_job(order(), work, i), "a restore works on this member's volume"));
    if (job && cluster::state_of(*job) == cluster::JobState::complete) continue;
    out.done = false;
    if (!job) continue;
    const bool failed = cluster::state_of(*job) == cluster::JobState::failed;
    if (const auto trouble = backup::trouble_of(s_.facts, *job).error; !trouble.empty() && !out.failed)
      out.trouble = site_.value().member(i) + ": " + trouble;
    out.failed = out.failed || failed;
    if (failed && retries && s_.now >= cluster::ended_at(*job) + job_retry) drop(job->metadata.name.str());
  }
  return out;
}

// Even the pod of a finished Job keeps its claim from being deleted.
bool RestoreJobs::remove_others(bool changes_phase) {
  bool any = false;
  const auto id = id_of(*s_.restore);
  for (const auto& job : s_.facts.jobs) {
    if (job->metadata.labels.get(restore_label) != id) continue;
    any = true;
    if (!changes_phase && !wanted_.contains(job->metadata.name.str()) && !job->metadata.deleting())
      plan_.actions.push_back(cluster::remove_job(*job, "the restore doesn't need it any more"));
  }
  return any;
}

}  // namespace endstate::restore
