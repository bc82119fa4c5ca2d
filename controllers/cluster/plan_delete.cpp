#include "controllers/cluster/plan_delete.hpp"

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/common/machine_state.hpp"

namespace endstate::cluster {
namespace {

using reconcile::Action, reconcile::ConditionStatus;

template <class T>
Action remove(const T& object, std::string why) {
  return reconcile::write::remove(reconcile::kind_of<T>, object.metadata, std::move(why));
}

Action remove_finalizer(const api::Cluster& c) {
  return reconcile::write::remove_finalizer(reconcile::kind_of<api::Cluster>, c.metadata, api::finalizer::cluster, "nothing of it is left");
}

std::string left_text(const ClusterSnapshot& s) {
  return std::to_string(s.sets.size()) + " MachineSets and " + std::to_string(s.machines.size()) + " Machines";
}

// Explains what happens to the Machines if the API server can't be reached (controllers/machine/plan_delete.cpp).
std::string unseen_text(const ClusterSnapshot& s) {
  if (s.machines.empty() || s.connection.reachable == ConditionStatus::true_ || connection_of(*s.cluster).empty()) return {};
  return "; its API server can't be seen: Machines that are being deleted go 15 min after this Cluster was, at once if it or they are "
         "annotated endstate.dev/force-delete, and their Hosts are marked NotWiped";
}

bool is_protected(const reconcile::ObjectMeta& meta) {
  return meta.annotations.get(api::annotation::delete_protection) == api::protection::always;
}

// Deletes the MachineSets first: they delete their Machines a few at a time, and would replace Machines that were deleted here.
ClusterDeletionPlan cascade(const ClusterSnapshot& s) {
  ClusterDeletionPlan out;
  std::size_t kept = 0;
  const auto take = [&](const auto& object, std::string why) {
    if (object.metadata.deleting()) return;
    if (is_protected(object.metadata))
      ++kept;
    else if (out.actions.size() < max_actions)
      out.actions.push_back(remove(object, std::move(why)));
  };
  for (const auto& set : s.sets) take(*set, "it goes with its Cluster");
  if (s.sets.empty())
    for (const auto& m : s.machines) take(*m, "its Cluster is deleted, and annotated Cascading");
  out.stalled = kept > 0 && out.actions.empty();
  out.reason = out.stalled ? api::reason::delete_protected : api::reason::deleting;
  out.message = left_text(s) + " are still being deleted" + unseen_text(s);
  if (kept > 0) out.message += "; " + std::to_string(kept) + " carry the annotation endstate.dev/delete-protection: Always: take it off";
  return out;
}

// Deletes the control plane of a Hosted cluster, which no machine uses any more.
ClusterDeletionPlan control_plane(const ClusterSnapshot& s) {
  auto teardown = plan_teardown({.cluster = *s.cluster, .facts = s.hosted, .paused = false, .now = s.now});
  if (teardown.left.empty())
    return {.actions = {remove_finalizer(*s.cluster)}, .done = true, .reason = api::reason::deleting, .message = {}};
  ClusterDeletionPlan out{.actions = std::move(teardown.actions), .reason = api::reason::deleting, .message = std::move(teardown.left)};
  out.permit = std::move(teardown.permit);
  out.waits = true;
  return out;
}

}  // namespace

ClusterDeletionPlan plan_delete(const ClusterSnapshot& s) {
  const auto& cluster = *s.cluster;
  const auto protection = cluster.metadata.annotations.get(api::annotation::delete_protection);
  if (protection == api::protection::always)
    return {.actions = {},
            .reason = api::reason::delete_protected,
            .message = "the annotation endstate.dev/delete-protection: Always keeps it: take the annotation off to let it go",
            .stalled = true};
  const bool hosted = cluster.spec.control_plane.type == api::ControlPlaneType::hosted;
  if (s.sets.empty() && s.machines.empty() && hosted) return control_plane(s);
  if (s.sets.empty() && s.machines.empty())
    return {.actions = {remove_finalizer(cluster)}, .done = true, .reason = api::reason::deleting, .message = {}};
  const auto is_empty_pool = [](const auto& set) { return set->metadata.labels.has(api::label::pool) && api::replicas(*set) == 0; };
  const bool has_only_empty_pools = s.machines.empty() && std::ranges::all_of(s.sets, is_empty_pool);
  if (protection == api::protection::cascading || has_only_empty_pools) return cascade(s);
  ClusterDeletionPlan out;
  out.reason = api::reason::machines_remain;
  out.message = left_text(s) +
                " still belong to it: delete them, or annotate it endstate.dev/delete-protection: Cascading to delete them with it" +
                unseen_text(s);
  // If all of them are already being deleted, no user has to act.
  for (const auto& set : s.sets) out.stalled = out.stalled || !set->metadata.deleting();
  for (const auto& m : s.machines) out.stalled = out.stalled || !m->metadata.deleting();
  return out;
}

}  // namespace endstate::cluster
