#include "controllers/cluster/hosted/past/omitted.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/places.hpp"
#include "controllers/cluster/hosted/children/child_workloads.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"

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

void keep_snapshots(const HostedInput& in, Site& site) {
  const auto& etcd = in.cluster.status.control_plane.etcd;
  for (auto i = site.snapshots.keep; i < most_places; ++i) {
    const auto place = snapshot_place(i);
    const bool listed = etcd && std::any_of(etcd->snapshots.begin(), etcd->snapshots.end(), [&](const auto& s) { return s.name == place; });
    if (listed || find_job(in.facts, site.child("etcd-" + place))) site.snapshots.keep = i + 1;
  }
}

// The size decides etcd's quota. Members that run with another quota already aren't restarted for it.
void keep_size(const reconcile::Workload& etcd, Site& site) {
  const auto size = in_spec(etcd, "/volumeClaimTemplates/0/spec/resources/requests/storage");
  if (size.is_string() && flag_of(etcd, "--quota-backend-bytes") == std::to_string(etcd_quota(size.get<std::string>())))
    site.storage_size = size.get<std::string>();
}

}  // namespace

std::int64_t replicas_in(const reconcile::Workload& workload) {
  const auto replicas = in_spec(workload, "/replicas");
  return replicas.is_number_integer() ? replicas.get<std::int64_t>() : 0;
}

void keep_omitted(const HostedInput& in, Site& site) {
  const auto& plane = in.cluster.spec.control_plane;
  const auto spec = plane.etcd.value_or(v1alpha1::Etcd{});
  if (!plane.replicas) site.replicas = std::max(site.replicas, replicas_so_far(in, site));
  if (!spec.snapshots || !spec.snapshots->keep) keep_snapshots(in, site);
  const auto* etcd = find_workload(in.facts, site, ControlPlanePart::etcd);
  if (!etcd) return;
  if (spec.storage.size.empty()) keep_size(*etcd, site);
  site.etcd_token = flag_of(*etcd, "--initial-cluster-token").value_or("");
}

}  // namespace endstate::cluster
