#include "controllers/machine_set/cluster_facts.hpp"

#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/common/broken_glass.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/catalog_addons.hpp"

namespace endstate::machine_set {
namespace {

std::string why_not(const api::Cluster& c) {
  for (const auto type : {api::condition::control_plane_ready, api::condition::addons_ready})
    if (const auto* found = reconcile::find_condition(c.status.conditions, type); found && found->status != api::ConditionStatus::true_)
      return std::string(type) + " is not True: " + found->message.str();
  return "its control plane isn't there";
}

// While kube-proxy is being replaced on a node, its Services keep the endpoints of pods that a drain evicts.
bool are_addons_rolling(const api::Cluster& c, const reconcile::Sight& sight, WallTime now) {
  constexpr std::chrono::seconds until_applied{15}, longest_wait{900};
  const auto* available = reconcile::find_condition(c.status.conditions, api::condition::addons_available);
  if (available == nullptr || c.status.history.empty()) return false;
  const auto& release = c.status.history.back();
  if (release.from.empty() || release.end_time == WallTime{}) return false;
  const auto since = elapsed(release.end_time, now, blind_gaps(c, sight, now));
  if (since >= longest_wait) return false;
  // A drain would count against an add-on's new version.
  const auto is_tried = [&](const auto& a) {
    return a.package_version != c.status.control_plane.package_version && addons::is_being_tried(c, a);
  };
  if (std::ranges::any_of(c.status.addons, is_tried)) return true;
  if (available->status == api::ConditionStatus::true_) return since < until_applied;
  return available->last_transition_time >= release.start_time;
}

bool is_upgrading(const api::Cluster& c, const ControlPlaneState& plane, const reconcile::Sight& sight, WallTime now) {
  if (c.status.blocked_by && c.status.blocked_by->reason == api::reason::version_skew) return false;  // it waits for the kubelets
  return plane.is_changing || are_addons_rolling(c, sight, now);
}

bool is_forced(const api::Cluster& c) { return !c.metadata.annotations.get(api::annotation::force_delete).empty(); }

// A Cluster that is deleted by mistake can still be kept. One that stays out of sight couldn't be deleted unless its Machines are.
bool takes_machines_along(const api::Cluster& c, const reconcile::Sight& sight, WallTime now) {
  constexpr std::chrono::minutes comes_back{5};
  if (!c.metadata.deleting()) return false;
  return c.metadata.annotations.get(api::annotation::delete_protection) == api::protection::cascading || is_forced(c) ||
         (!sight.seen && now - std::max<WallTime>(sight.since, *c.metadata.deletion_timestamp) >= comes_back);
}

}  // namespace

ClusterFacts facts_of(const api::Cluster& cluster, const reconcile::Sight& sight, WallTime now, const api::MachineSet* members) {
  const auto plane = control_plane_of(cluster, members);
  ClusterFacts out{.found = true,
                   .deleting = cluster.metadata.deleting(),
                   .paused = is_paused(cluster),
                   .waits_for = takes_machines(cluster) ? std::string() : why_not(cluster),
                   .connection = connection_of(cluster),
                   .sight = sight,
                   .gaps = blind_gaps(cluster, sight, now),
                   .ready = api::ConditionStatus::unknown,
                   .why_not_ready = {},
                   .version = plane.oldest,
                   .break_glass = is_glass_broken(cluster, now),
                   .suspects = cluster.status.suspects,
                   .is_upgrading = is_upgrading(cluster, plane, sight, now),
                   .member_set = member_set_of(cluster.spec.control_plane),
                   .control_plane = plane,
                   .cleared_kubeadm = members != nullptr ? std::optional(cleared_kubeadm(cluster)) : std::nullopt,
                   .blocked_by = cluster.status.blocked_by,
                   .is_forced = is_forced(cluster),
                   .takes_machines_along = takes_machines_along(cluster, sight, now)};
  if (const auto* ready = reconcile::find_condition(cluster.status.conditions, api::condition::ready)) {
    out.ready = ready->status;
    if (ready->status != api::ConditionStatus::true_) out.why_not_ready = ready->message;
  }
  return out;
}

ClusterFacts facts_of(const api::Cluster& cluster, WallTime now) {
  reconcile::Sight sight{.seen = true};
  for (const auto& gap : cluster.status.blind)
    if (gap.end_time == WallTime{}) sight = {.seen = false, .since = gap.start_time, .why = "its API server doesn't answer endstate"};
  return facts_of(cluster, sight, now);
}

}  // namespace endstate::machine_set
