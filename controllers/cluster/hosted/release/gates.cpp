#include "controllers/cluster/hosted/release/gates.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/upgrade_gates.hpp"
#include "controllers/common/image_tag.hpp"
#include "controllers/model/etcd_versions.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;

bool is_recorded_release(const HostedPass& pass) {
  const auto& history = pass.in.cluster.status.history;
  return !history.empty() && history.back().result == api::ReleaseResult::none && history.back().package_version == pass.release.wanted;
}

bool is_new_minor(const VersionFacts& from, const VersionFacts& to) {
  return to.kubernetes > from.kubernetes || behaves_as(to) > behaves_as(from);
}

// Returns true if the release must wait for a snapshot. If it changes etcd or the API server, it needs one that was started for it, and
// another one for each further minor version. It also waits for its backups, unless they fail: a snapshot is enough to go back.
bool awaits_snapshot(HostedPass& pass, std::string_view hop) {
  const auto& in = pass.in;
  const auto& release = pass.release;
  if (in.cluster.metadata.annotations.get(api::annotation::skip_snapshot) == release.wanted) return false;
  const auto from = in.facts.packages.find(release.current), to = in.facts.packages.find(hop);
  if (from == in.facts.packages.end() || to == in.facts.packages.end()) return false;
  const auto &a = from->second->spec.components, &b = to->second->spec.components;
  if (a.etcd == b.etcd && a.kube_api_server == b.kube_api_server) return false;
  pass.snapshot_since = is_recorded_release(pass) ? in.cluster.status.history.back().start_time : in.now;
  for (const auto& step : release.steps)
    if (step.state == api::PlanStepState::done) pass.snapshot_since = std::max(pass.snapshot_since, step.start_time);
  const auto& etcd = pass.out.status.etcd;
  if (etcd && std::any_of(etcd->snapshots.begin(), etcd->snapshots.end(), [&](const auto& s) { return s.time >= pass.snapshot_since; }))
    return !in.facts.backups.lacking.empty() && !in.facts.backups.is_failing;
  pass.snapshot_before = hop;
  return true;
}

std::optional<HostedProblem> etcd_skew(const HostedPass& pass, const std::string& hop) {
  const auto* from = pass.etcd_package();
  const auto to = pass.in.facts.packages.find(hop);
  if (from == nullptr || to == pass.in.facts.packages.end()) return std::nullopt;
  const auto why = why_no_etcd_step(tag_of_image(from->spec.components.etcd.image), tag_of_image(to->second->spec.components.etcd.image));
  if (why.empty()) return std::nullopt;
  return HostedProblem{api::reason::version_skew, "ClusterPackageVersion", hop, "the upgrade to " + hop + " waits: " + why};
}

}  // namespace

bool waits_at_gates(HostedPass& pass, const std::string& hop) {
  const auto& versions = pass.release.versions;
  const auto from = versions.find(pass.release.current), to = versions.find(hop);
  if (from == versions.end() || to == versions.end()) return false;
  GatedUpgrade upgrade{.version = hop,
                       .package = pass.release.wanted,
                       .skew = etcd_skew(pass, hop),
                       .is_recorded = is_recorded_release(pass),
                       .is_new_minor = is_new_minor(from->second, to->second)};
  upgrade.needs_copy = upgrade.is_one_way = upgrade.is_new_minor || (from->second.etcd && to->second.etcd > from->second.etcd);
  if (pass.site.snapshots.enabled) upgrade.awaits_snapshot = [&] { return awaits_snapshot(pass, hop); };
  const auto closed = closed_gate(pass.in.cluster, pass.in.facts.backups, upgrade, pass.in.now, pass.out.status);
  if (!closed) return false;
  if (const auto& p = closed->problem; p && p->serious) pass.problem(p->reason, p->kind, p->name, p->message, false);
  if (closed->gate == UpgradeGate::rehearsal) pass.look_again_after(std::chrono::seconds(10));
  return true;
}

}  // namespace endstate::cluster
