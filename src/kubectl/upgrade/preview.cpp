#include "src/kubectl/upgrade/preview.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/common/appliers.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/topology/slots.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using topology::TopologyPass, topology::TopologySnapshot;

// The pass refers to `written`.
TopologyPass pass_for(const TopologySnapshot& s, const api::ClusterSpec& written) {
  TopologyPass p{.s = s, .cluster = *s.cluster, .written = written, .next = {}};
  if (s.cluster->status.resolved) p.next = *s.cluster->status.resolved;
  p.next.problem.reset();
  p.next.progress = p.next.lacking = {};
  topology::resolve_version(p);
  return p;
}

// Returns why the flags can't choose the version, or "". The number stands for `found`.
std::string why_not_meant(const TopologyPass& p, const std::string& found) {
  const auto* running = stored_version(p.s.control_planes, p.cluster.status.control_plane.package_version);
  if (!p.is_hosted())
    return "its workers get " + found + " for this number, and only a Hosted Cluster can name another: leave out the catalog's flags";
  if (running == nullptr || is_of_catalog(*running)) return {};
  return "the control plane runs " + running->metadata.name.str() +
         ", which isn't the catalog's, and its own flags and add-ons would be lost: leave out the catalog's flags, or name the version "
         "that "
         "you want in packageVersion";
}

void judge_set(TopologyPass& p, const api::MachineSet& set, UpgradePreview& out) {
  const auto& number = p.written.kubernetes_version;
  const auto& slots = set.spec.template_.spec.packages;
  for (const auto& pool : p.cluster.spec.workers) {
    if (!(set_name_of(p.cluster, pool) == set.metadata.name)) continue;
    if (const auto* own = topology::kubelet_in(p.s, pool.packages); own != nullptr && !topology::has_number(*own, number))
      out.kept.push_back(set.metadata.name.str());
    return;
  }
  const auto* kubelet = topology::kubelet_in(p.s, slots);
  if (kubelet == nullptr || (!is_of_catalog(*kubelet) && !topology::is_of_kubeadm(kubelet))) {
    if (kubelet == nullptr ? api::replicas(set) > 0 : !topology::has_number(*kubelet, number)) out.kept.push_back(set.metadata.name.str());
    return;
  }
  if (const auto applier = applier_of(set.metadata); !applier.empty()) {
    if (!topology::has_number(*kubelet, number)) out.from_git.push_back(set.metadata.name.str());
    return;
  }
  const auto followed = set.metadata.annotations.get(api::annotation::followed_version);
  const bool counts_as_done =
      followed.empty() ? topology::has_number(*kubelet, number) : (p.is_hosted() ? p.next.package_version : number) == followed;
  const bool plane_moves = p.is_hosted() && !(p.next.package_version == p.cluster.status.control_plane.package_version);
  if (counts_as_done && (plane_moves || topology::moved_slots(p, set, slots) != slots)) out.behind.push_back(set.metadata.name.str());
}

}  // namespace

reconcile::Result<UpgradePreview> preview_upgrade(const TopologySnapshot& s, const std::string& number, const std::string& meant) {
  const auto refuse = [&](const std::string& why) {
    return reconcile::fail(reconcile::Code::invalid, "cluster/" + s.cluster->metadata.name.str() + " isn't upgraded: " + why);
  };
  if (channel::follows(*s.cluster) || std::ranges::any_of(s.sets, [](const auto& set) { return channel::follows(*set); }))
    return refuse("it says fromChannel: edit the release of its ReleaseChannel instead");
  auto written = written_spec(*s.cluster);
  written.kubernetes_version = number;
  const auto* named = written.package_version ? stored_version(s.control_planes, written.package_version->name) : nullptr;
  if (named == nullptr || !(named->spec.kubernetes_version == number)) written.package_version.reset();

  if (const auto first = pass_for(s, written); !first.next.problem && !meant.empty()) {
    const auto* version = stored_version(s.control_planes, first.next.package_version);
    if (version == nullptr || !(version->spec.kubernetes_version == number)) version = find_version(s.control_planes, number).version;
    const auto found = version != nullptr ? version->metadata.name.str() : "";
    if (const auto why = found != meant ? why_not_meant(first, found) : ""; !why.empty()) return refuse(why);
    if (found != meant) written.package_version = api::PackageVersionRef{meant};
  }
  auto p = pass_for(s, written);
  if (p.next.problem) return refuse(p.next.problem->message.str());
  topology::plan_workers(p);
  if (p.next.problem && p.next.problem->reason == api::reason::version_skew) return refuse(p.next.problem->message.str());
  UpgradePreview out{.named = written.package_version ? written.package_version->name.str() : "", .lacking = p.next.lacking.str()};
  if (p.is_hosted() && p.next.kubernetes_version == number) out.version = p.next.package_version.str();
  for (const auto& set : s.sets) judge_set(p, *set, out);
  return out;
}

MovedSets moved_sets(const TopologySnapshot& s, const std::string& number, const UpgradePreview& preview) {
  auto written = written_spec(*s.cluster);
  written.kubernetes_version = number;
  written.package_version.reset();
  if (!preview.named.empty()) written.package_version = api::PackageVersionRef{preview.named};
  const auto first = pass_for(s, written);
  auto upgraded = *s.cluster;
  upgraded.status.control_plane.package_version = first.next.package_version;
  TopologyPass p{.s = s, .cluster = upgraded, .written = written, .next = first.next};
  MovedSets out;
  for (const auto& set : s.sets) {
    if (set->metadata.labels.has(api::label::pool) || topology::is_emulating(p)) continue;
    const auto& present = set->spec.template_.spec.packages;
    if (auto slots = topology::moved_slots(p, *set, present); slots && *slots != present)
      out.sets.emplace_back(set->metadata.name.str(), reconcile::encode(*slots));
  }
  for (const auto& action : p.plan.actions) out.packages.push_back(encode_body(action));
  return out;
}

std::string work_left(const TopologySnapshot& s) {
  auto p = pass_for(s, written_spec(*s.cluster));
  topology::plan_workers(p);
  return p.next.progress.str();
}

}  // namespace endstate::kubectl
