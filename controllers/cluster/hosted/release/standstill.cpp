#include "controllers/cluster/hosted/release/standstill.hpp"

#include <algorithm>

#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/common/marks.hpp"

namespace endstate::cluster {
namespace {

constexpr std::string_view stopped_note = "endstate.dev/stopped-by-pause";  // what a user has paused isn't resumed

reconcile::Action standstill_patch(ControlPlanePart part, const reconcile::Workload& w, bool stop) {
  const bool etcd = part == ControlPlanePart::etcd;
  reconcile::MergePatch changes;
  changes.set({"metadata", "annotations", std::string(stopped_note)},
              stop ? reconcile::Value(std::string_view("true")) : reconcile::Value());
  // A StatefulSet replaces its last member first, and leaves those below the partition as they are.
  const auto partition = stop ? std::max<std::int64_t>(replicas_in(w) - w.status.updated_replicas, 0) : 0;
  if (etcd)
    changes.set({"spec", "updateStrategy", "rollingUpdate", "partition"}, partition);
  else
    changes.set({"spec", "paused"}, stop ? reconcile::Value(true) : reconcile::Value());
  auto action = reconcile::write::patch(etcd ? reconcile::kind_of<reconcile::StatefulSet> : reconcile::kind_of<reconcile::Deployment>,
                                        w.metadata, std::move(changes), stop ? "its Cluster is paused" : "its pods may be replaced again");
  action.mark = std::string(standstill_mark) + w.metadata.name.str();
  return action;
}

}  // namespace

std::optional<reconcile::Action> stop_replacing(ControlPlanePart part, const reconcile::Workload& w) {
  const auto& s = w.status;
  // A member is missing for a moment while it is replaced, so a StatefulSet is judged by its revisions.
  const bool old_pods = part == ControlPlanePart::etcd ? s.current_revision != s.update_revision : s.replicas > s.updated_replicas;
  if (s.observed_generation < w.metadata.generation || w.metadata.deleting() || old_pods == w.metadata.annotations.has(stopped_note))
    return std::nullopt;
  return standstill_patch(part, w, old_pods);  // after a rollback there may be nothing left to stop
}

std::optional<reconcile::Action> go_on_replacing(ControlPlanePart part, const reconcile::Workload& w) {
  if (!w.metadata.annotations.has(stopped_note)) return std::nullopt;
  return standstill_patch(part, w, false);
}

}  // namespace endstate::cluster
