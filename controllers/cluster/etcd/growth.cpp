#include "controllers/cluster/etcd/growth.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "controllers/cluster/etcd/members.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/past/volume_notes.hpp"

namespace endstate::cluster {
namespace {

v1alpha1::Etcd etcd_in(const v1alpha1::Cluster& cluster) { return cluster.spec.control_plane.etcd.value_or(v1alpha1::Etcd{}); }

}  // namespace

void count_members(const HostedInput& in, Site& site) {
  if (!site.created) return;
  const auto& status = in.cluster.status.control_plane;
  const bool is_recorded = status.etcd && status.etcd->replicas;
  const auto notes = read_notes(lasting_volumes(in.facts, site));
  if (notes.members > site.members || (notes.members > 0 && !is_recorded)) {
    site.members = notes.members;
    site.joining = std::clamp<std::int64_t>(notes.joining, 0, notes.members - 1);
  }
  const auto written = etcd_in(in.cluster).replicas;  // the default asks for no growth
  if (written <= site.members || status.etcd_replicas || site.joining > 0) return;
  if (in.paused && service_address(in.facts, site.member(*written - 1)).empty()) return;  // a pause creates no Service
  site.prepared = *written - site.members;
}

void record_members(const HostedInput& in, const Site& site, v1alpha1::ControlPlaneStatus& status) {
  if (!site.created) return;
  auto& etcd = status.etcd ? *status.etcd : status.etcd.emplace();
  etcd.replicas = site.members;
  etcd.joining = site.joining > 0 ? std::optional(site.joining) : std::nullopt;
  const auto wanted = v1alpha1::replicas(etcd_in(in.cluster));
  const bool differs = wanted < site.members || (wanted > site.members && status.etcd_replicas);
  status.etcd_replicas = differs ? std::optional(site.members) : std::nullopt;
}

ChildObject with_prepared_pods(ChildObject etcd, const Site& site) {
  auto spec = nlohmann::ordered_json::parse(etcd.spec.raw.view());
  spec["replicas"] = site.named_members();
  etcd.spec.raw = spec.dump();
  return etcd;
}

ChildObject with_room_for_evictions(ChildObject child, const HostedInput& in, const Site& site) {
  if (site.joining == 0 || child.kind != &reconcile::kind_of<reconcile::PodDisruptionBudget> || child.metadata.name != site.child("etcd"))
    return child;
  nlohmann::ordered_json left_out{{"key", "statefulset.kubernetes.io/pod-name"}, {"operator", "NotIn"}};
  for (std::int64_t i = 0; i < site.members; ++i)
    if (const auto* pod = member_pod(site, in.facts, i); pod != nullptr && !is_ready(*pod) && (i >= site.voters() || has_lacked_data(*pod)))
      left_out["values"].push_back(site.member(i));
  if (!left_out.contains("values")) return child;
  auto spec = nlohmann::ordered_json::parse(child.spec.raw.view());
  spec["selector"]["matchExpressions"].push_back(left_out);
  child.spec.raw = spec.dump();
  return child;
}

void begin_joining(const HostedInput& in, const Site& site, v1alpha1::EtcdStatus& status) {
  if (in.facts.restore) return;
  for (std::int64_t i = 0; i < site.named_members(); ++i) {
    const auto* pod = member_pod(site, in.facts, i);
    // A prepared pod is ready if it has joined, and the meta cluster was then restored to an earlier time.
    if (pod == nullptr || !(is_ready(*pod) || (i >= site.members && lacks_data(*pod)))) return;
  }
  status.replicas = site.named_members();
  status.joining = site.prepared;
  status.growth_time = in.now;
}

std::string growth_text(const HostedInput& in, const Site& site) {
  const auto voters = std::to_string(site.voters());
  if (site.voters() < site.named_members()) return "etcd grows to " + std::to_string(site.named_members()) + " members, and has " + voters;
  if (in.cluster.status.control_plane.etcd_replicas && etcd_in(in.cluster).replicas > site.members)
    return "etcd was taken over with fewer members than the spec has: for more, set etcd.replicas to " + voters + ", and then raise it";
  return {};
}

}  // namespace endstate::cluster
