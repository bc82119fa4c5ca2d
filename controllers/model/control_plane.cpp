#include "controllers/model/control_plane.hpp"

#include "apis/v1alpha1/kubeadm.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/model/versions.hpp"

namespace endstate {
namespace {

bool are_members_changing(const v1alpha1::Cluster& cluster, const v1alpha1::MachineSet& members) {
  using v1alpha1::RolloutPhase;
  const auto& rollout = members.status.rollout;
  if (members.status.observed_generation != members.metadata.generation) return true;
  if (rollout && rollout->phase != RolloutPhase::complete && rollout->phase != RolloutPhase::rolled_back) return true;
  const auto* turn = channel::turn_of(cluster);
  return turn != nullptr && turn->result == v1alpha1::TurnResult::none && !channel::has_turn(cluster, members);
}

}  // namespace

bool ControlPlaneState::is_between_minors() const { return cluster::minor_of(oldest) != cluster::minor_of(newest); }

std::string ControlPlaneState::summary() const {
  return (oldest.empty() ? "runs an unknown version" : "runs " + oldest) + (newest == oldest ? "" : " and " + newest) +
         (wanted.empty() ? "" : ", and is being upgraded to " + wanted);
}

ControlPlaneState control_plane_of(const v1alpha1::Cluster& cluster, const v1alpha1::MachineSet* members) {
  const auto& status = cluster.status;
  const auto& plane = status.control_plane;
  ControlPlaneState out{plane.version.str(), plane.version.str(), plane.wanted_version.str(),
                        status.phase == v1alpha1::ClusterPhase::updating};
  // The reported version is that of any one API server, and is read only now and then. But it also shows an upgrade by hand.
  if (const auto& all = plane.member_versions; !all.empty() && cluster::minor_of(plane.version) <= cluster::minor_of(all.back())) {
    out.oldest = all.front().str();
    out.newest = all.back().str();
  }
  if (const auto& named = cluster.spec.package_version; named && !named->name.empty() && named->name != plane.package_version) {
    out.has_failed = named->name == plane.rejected_package_version;
    out.is_changing = out.is_changing || status.observed_generation != cluster.metadata.generation;  // the status lacks an edit
  }
  if (members == nullptr) return out;
  const auto* last = status.history.empty() ? nullptr : &status.history.back();
  out.is_changing = !out.wanted.empty() || are_members_changing(cluster, *members);
  out.has_failed = is_rejected(*members) && last != nullptr && last->result != v1alpha1::ReleaseResult::complete &&
                   last->package_version == kubeadm_of(*members);
  return out;
}

MemberKubeadm kubeadm_of(const v1alpha1::Machine& machine) {
  MemberKubeadm out;
  for (const auto& package : machine.status.packages) {
    if (package.name != v1alpha1::kubeadm::package || !package.actual) continue;
    out.installed = package.actual->name;
    const bool is_assigned = package.desired && !package.desired->digest.empty();
    if (is_assigned && package.state != v1alpha1::PackageState::failed) out.coming = package.desired->name;
  }
  return out;
}

reconcile::Text kubeadm_of(const v1alpha1::MachineSet& set) {
  return v1alpha1::version_in(channel::packages_of(set), reconcile::Text(v1alpha1::kubeadm::package));
}

bool is_upgraded_by(const v1alpha1::Machine& machine, const reconcile::Text& kubeadm) {
  auto has = kubeadm_of(machine).installed;
  if (has.empty()) has = v1alpha1::version_in(machine.spec.packages, reconcile::Text(v1alpha1::kubeadm::package));
  return !kubeadm.empty() && has != kubeadm;
}

bool is_rejected(const v1alpha1::MachineSet& set) {
  return std::ranges::count(set.status.rejected_revisions, set.status.update_revision, &v1alpha1::RejectedRevision::revision) > 0;
}

reconcile::Text cleared_kubeadm(const v1alpha1::Cluster& cluster) {
  for (const auto& step : cluster.status.control_plane.upgrade_plan)
    if (step.component == members_step && step.state == v1alpha1::PlanStepState::running) return step.to;
  return {};
}

}  // namespace endstate
