#include "controllers/cluster/hosted/past/omitted.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/places.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/past/volume_notes.hpp"
#include "controllers/model/cluster_size.hpp"

namespace endstate::cluster {
namespace {

nlohmann::json in_spec(const reconcile::Workload& workload, const char* path) {
  const auto spec = nlohmann::json::parse(workload.spec.raw.view(), nullptr, false);
  const nlohmann::json::json_pointer at(path);
  return spec.is_object() && spec.contains(at) ? spec[at] : nlohmann::json();
}

// The status comes first, so that a Deployment that was scaled by hand is scaled back.
std::int64_t replicas_so_far(const HostedInput& in, const Site& site) {
  if (const auto recorded = in.cluster.status.control_plane.replicas; recorded > 0) return recorded;
  const auto* servers = find_workload(in.facts, site, ControlPlanePart::api_server);
  return servers ? replicas_in(*servers) : 0;
}

// Without Site::sized_for the size decides etcd's quota. Members that run with another quota already aren't restarted for it.
void keep_size(const reconcile::Workload& etcd, Site& site) {
  const auto size = in_spec(etcd, "/volumeClaimTemplates/0/spec/resources/requests/storage");
  if (!size.is_string()) return;
  if (site.sized_for > 0 || flag_of(etcd, "--quota-backend-bytes") == std::to_string(former_etcd_quota(size.get<std::string>())))
    site.storage_size = size.get<std::string>();
}

// The volumes decide. If the spec names none, they grow with a quota that the package or the Cluster sets.
std::int64_t database_of_new(const HostedInput& in, const Site& site) {
  const auto& spec = in.cluster.spec;
  const auto usual = sizing::database_in(bytes_in(site.storage_size));
  if (spec.control_plane.etcd && !spec.control_plane.etcd->storage.size.empty()) return usual;
  auto quota = usual;
  if (const auto package = in.facts.packages.find(spec.package_version.value_or(v1alpha1::PackageVersionRef{}).name.view());
      package != in.facts.packages.end())
    quota = quota_in(package->second->spec.components.etcd.args, quota);
  if (spec.control_plane.components) quota = quota_in(spec.control_plane.components->etcd.args, quota);
  return std::max(usual, quota);
}

// A volume that exists isn't made to grow, which its StorageClass may not allow.
void derive_sizes(const HostedInput& in, const v1alpha1::Etcd& spec, Site& site) {
  if (const auto* etcd = find_workload(in.facts, site, ControlPlanePart::etcd); etcd && site.sized_for == 0)
    site.sized_for = noted_size(etcd->metadata);
  if (site.sized_for == 0) site.sized_for = read_notes(lasting_volumes(in.facts, site)).sized_for;
  if (site.sized_for == 0 && is_new(in)) site.sized_for = database_of_new(in, site);
  if (site.sized_for == 0) return;
  if (spec.storage.size.empty()) site.storage_size = in_gibibytes(sizing::member_volume(site.sized_for));
  if (spec.snapshots && !spec.snapshots->size.empty()) return;
  const auto* claim = find_child(in.facts, reconcile::kind_of<reconcile::PersistentVolumeClaim>, site.child("etcd-snapshots"));
  site.snapshots.size = claim ? requested_storage(claim->spec) : in_gibibytes(sizing::snapshot_volume(site.sized_for, site.snapshots.keep));
}

}  // namespace

std::int64_t replicas_in(const reconcile::Workload& workload) {
  const auto replicas = in_spec(workload, "/replicas");
  return replicas.is_number_integer() ? replicas.get<std::int64_t>() : 0;
}

bool is_new(const HostedInput& in) {
  const auto site = site_of(in.cluster);
  return !site.created && in.facts.workloads.empty() && lasting_volumes(in.facts, site).empty();
}

void keep_snapshots(const HostedInput& in, Site& site) {
  const auto& etcd = in.cluster.status.control_plane.etcd;
  for (auto i = site.snapshots.keep; i < most_places; ++i) {
    const auto place = snapshot_place(i);
    const bool listed = etcd && std::any_of(etcd->snapshots.begin(), etcd->snapshots.end(), [&](const auto& s) { return s.name == place; });
    if (listed || find_job(in.facts, site.child("etcd-" + place))) site.snapshots.keep = i + 1;
  }
}

void keep_omitted(const HostedInput& in, Site& site) {
  const auto& plane = in.cluster.spec.control_plane;
  const auto spec = plane.etcd.value_or(v1alpha1::Etcd{});
  if (!plane.replicas) site.replicas = std::max(site.replicas, replicas_so_far(in, site));
  if (!spec.snapshots || !spec.snapshots->keep) keep_snapshots(in, site);
  derive_sizes(in, spec, site);
  const auto* etcd = find_workload(in.facts, site, ControlPlanePart::etcd);
  if (!etcd) return;
  if (spec.storage.size.empty()) keep_size(*etcd, site);
  site.etcd_token = flag_of(*etcd, "--initial-cluster-token").value_or("");
}

}  // namespace endstate::cluster
