// The cluster loop stops and starts a control plane as the phase of its restore says (controllers/restore/plan.hpp).
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/common/marks.hpp"

namespace endstate::cluster {
namespace {

using v1alpha1::RestorePhase;

// Until the nodes are back, the controller manager would evict the pods of those that are merely late.
bool runs_in(RestorePhase phase, ControlPlanePart part) {
  if (phase == RestorePhase::releasing || phase == RestorePhase::resuming) return true;
  const bool serves = phase == RestorePhase::starting || phase == RestorePhase::awaiting_nodes;
  return serves && (part == ControlPlanePart::etcd || part == ControlPlanePart::api_server);
}

reconcile::Action scale_for_restore(ControlPlanePart part, const reconcile::Workload& w, std::int64_t replicas) {
  const auto& kind =
      part == ControlPlanePart::etcd ? reconcile::kind_of<reconcile::StatefulSet> : reconcile::kind_of<reconcile::Deployment>;
  auto action = reconcile::write::patch(kind, w.metadata, reconcile::MergePatch().set({"spec", "replicas"}, replicas),
                                        replicas == 0 ? "a restore replaces etcd's data" : "a restore lets it run again");
  action.guarded = replicas == 0;
  action.mark = std::string(restart_mark) + w.metadata.name.str();
  return action;
}

}  // namespace

void follow_restore(const HostedInput& in, HostedPlan& out) {
  const auto& restore = *in.facts.restore;
  const auto phase = restore.status.phase;
  out.control_plane = {reconcile::ConditionStatus::false_, v1alpha1::reason::restoring,
                       "ClusterRestore " + restore.metadata.name.str() + " is in the phase " + std::string(reconcile::name_of(phase))};
  if (in.paused) return;
  const auto site = site_of(in.cluster);
  for (const auto part : all_parts) {
    const auto* there = find_workload(in.facts, site, part);
    const auto wanted = !runs_in(phase, part) ? 0 : part == ControlPlanePart::etcd ? restore.status.members : out.status.replicas;
    if (!there || replicas_in(*there) == wanted) continue;
    out.actions.push_back(scale_for_restore(part, *there, wanted));
    if (wanted > 0) continue;
    out.permit = reconcile::PermitRequest{.cluster = in.cluster.metadata.key(),
                                          .operation = v1alpha1::operation::control_plane_rollback,
                                          .subject = in.cluster.metadata.key(),
                                          .subject_uid = in.cluster.metadata.uid,
                                          .revision = "restore/" + restore.metadata.uid.str(),
                                          .attempt = phase >= RestorePhase::stopping_again ? 1 : 0};
  }
}

}  // namespace endstate::cluster
