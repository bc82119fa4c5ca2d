#include "controllers/restore/checks.hpp"

#include <algorithm>

#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/model/versions.hpp"

namespace endstate::restore {

std::string target_of(const RestoreSnapshot& s) {
  const auto& named = s.restore->spec.target_name;
  if (named.empty()) return s.targets.size() == 1 ? s.targets.front() : std::string();
  return std::ranges::count(s.targets, named.str()) > 0 ? named.str() : std::string();
}

const v1alpha1::EtcdSnapshot* named_snapshot(const RestoreSnapshot& s) {
  if (const auto& etcd = s.cluster->status.control_plane.etcd)
    for (const auto& one : etcd->snapshots)
      if (one.name == s.restore->spec.snapshot) return &one;
  return nullptr;
}

std::string why_refused(const RestoreSnapshot& s) {
  const auto& spec = s.restore->spec;
  if (s.cluster->spec.control_plane.type == v1alpha1::ControlPlaneType::machines)
    return "a control plane on machines is restored by `kubectl endstate restore cluster --ssh`";
  if (s.cluster->spec.control_plane.type != v1alpha1::ControlPlaneType::hosted)
    return "endstate doesn't run the etcd of an External Cluster";
  if (!s.hosted_on) return "this operator doesn't run Hosted control planes";
  if (s.cluster->status.control_plane.package_version.empty()) return "the Cluster's control plane isn't created yet";
  if (s.running && s.running->metadata.uid != s.restore->metadata.uid)
    return "ClusterRestore " + s.running->metadata.name.str() + " is restoring this Cluster already";
  if (!spec.backup.empty() && target_of(s).empty())
    return !spec.target_name.empty() ? "there is no BackupTarget " + spec.target_name.str()
           : s.targets.empty()       ? "there is no BackupTarget"
                                     : "there are several BackupTargets: name one in targetName";
  if (spec.snapshot.empty()) return {};
  const auto* snapshot = named_snapshot(s);
  if (!snapshot) return "status.controlPlane.etcd.snapshots of the Cluster has no " + spec.snapshot.str();
  if (snapshot->time > s.restore->metadata.creation_timestamp ||
      (s.restore->status.data_time != reconcile::WallTime{} && snapshot->time != s.restore->status.data_time))
    return spec.snapshot.str() + " has just been replaced by a newer one";
  return {};
}

std::string what_is_missing(const RestoreSnapshot& s) {
  const auto site = cluster::site_of(*s.cluster);
  for (const auto part : cluster::all_parts)
    if (!cluster::find_workload(s.facts, site, part)) return site.child(suffix(part)) + " doesn't exist";
  for (std::int64_t i = 0; i < site.members; ++i)
    if (std::ranges::none_of(s.facts.volumes, [&](const auto& v) { return v->metadata.name == "data-" + site.member(i); }))
      return "the claim data-" + site.member(i) + " doesn't exist";
  const auto* writer =
      s.restore->spec.snapshot.empty() ? nullptr : cluster::find_job(s.facts, site.child("etcd-" + s.restore->spec.snapshot.str()));
  return writer && cluster::state_of(*writer) == cluster::JobState::running ? "a Job is writing this snapshot" : "";
}

// An API server reads what the minor version before it has written, but nothing of a later one.
std::string why_unreadable(const RestoreSnapshot& s, std::string_view written_by) {
  const auto* servers = cluster::find_workload(s.facts, cluster::site_of(*s.cluster), cluster::ControlPlanePart::api_server);
  const auto package = s.facts.packages.find(servers->metadata.annotations.get(v1alpha1::annotation::package_version));
  if (package == s.facts.packages.end()) return {};
  const auto theirs = cluster::minor_of(written_by), ours = cluster::minor_of(package->second->spec.kubernetes_version.view());
  if (!theirs || !ours || (theirs->major == ours->major && theirs->minor <= ours->minor && theirs->minor + 1 >= ours->minor)) return {};
  return "Kubernetes " + text(*theirs) + " has written this data, and the cluster's API server is " + text(*ours) +
         ": it can read that of its own minor version and of the one before";
}

// The restored Leases are at most a little younger than the data. A kubelet renews its own every 10 s.
NodesBack count_nodes(const std::vector<reconcile::WallTime>& leases, const v1alpha1::ClusterRestore& restore) {
  const reconcile::WallTime checked{std::chrono::microseconds(restore.status.revision)};
  NodesBack out;
  for (const auto renewed : leases) {
    if (renewed >= restore.status.data_time - std::chrono::minutes(2)) ++out.expected;
    if (renewed > checked) ++out.back;
  }
  return out;
}

}  // namespace endstate::restore
