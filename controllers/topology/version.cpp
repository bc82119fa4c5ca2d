// Accepts or refuses a Cluster's kubernetesVersion, and finds the package version of a Hosted control plane for it.
#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/skew.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/topology/slots.hpp"

namespace endstate::topology {
namespace {

void refuse_number(TopologyPass& p, std::string_view reason, const std::string& why) {
  p.problem(reason, "Cluster", p.cluster.metadata.name, "kubernetesVersion " + p.written.kubernetes_version.str() + ": " + why);
}

// A control plane that emulates an older minor version can still go back to that.
std::string why_not_from(const api::ClusterPackageVersion& running, cluster::Minor to) {
  const auto from = cluster::facts_of(running.spec);
  if (from.kubernetes && to <= *from.kubernetes && to >= behaves_as(from)) return {};
  return cluster::why_no_step(from.full, from.full, to);
}

// Returns null, and says why, if there is none yet.
const api::ClusterPackageVersion* version_for_number(TopologyPass& p, const api::ClusterPackageVersion* running) {
  const auto& number = p.written.kubernetes_version;
  const auto named = p.written.package_version.value_or(api::PackageVersionRef()).name;
  const auto* of_name = stored_version(p.s.control_planes, named);
  if (of_name != nullptr && of_name->spec.kubernetes_version == number) return of_name;
  if (!named.empty() && !(named == p.next.named_package_version) && (of_name == nullptr || of_name != running)) {
    refuse_number(p, of_name == nullptr ? api::reason::package_not_found : api::reason::invalid_spec,
                  "packageVersion names " + named.str() +
                      (of_name == nullptr ? ", which doesn't exist" : ", which has " + of_name->spec.kubernetes_version.str()) +
                      ": correct one of them, or leave packageVersion out");
    return nullptr;
  }
  const auto* pinned = stored_version(p.s.control_planes, p.next.package_version);
  // Whoever takes the name of a private copy out of the spec wants the catalog's version again.
  const bool leaves_copy =
      named.empty() && pinned != nullptr && pinned->metadata.name == p.next.named_package_version && !is_of_catalog(*pinned);
  if (pinned != nullptr && p.next.kubernetes_version == number && !leaves_copy) return pinned;
  const auto found = find_version(fitting_versions(p), number, leaves_copy ? nullptr : running, p.cluster.status.history);
  if (!found.doubt.empty())
    refuse_number(p, api::reason::version_not_found, found.doubt + ": name the one that you want in packageVersion, too");
  else if (found.version == nullptr)
    p.lack(number.str());
  return found.version;
}

void resolve_hosted(TopologyPass& p, cluster::Minor wanted) {
  const auto& runs = p.is_plane_unknown() ? p.next.package_version : p.cluster.status.control_plane.package_version;
  const auto* running = stored_version(p.s.control_planes, runs);
  const bool is_accepted = p.next.kubernetes_version == p.written.kubernetes_version;
  const auto why = running != nullptr && !is_accepted ? why_not_from(*running, wanted) : "";
  if (!why.empty()) refuse_number(p, api::reason::version_skew, why);
  if (const auto* version = why.empty() ? version_for_number(p, running) : nullptr) {
    p.next.kubernetes_version = p.written.kubernetes_version;
    p.next.package_version = version->metadata.name;
    p.next.named_package_version = p.written.package_version.value_or(api::PackageVersionRef()).name;
    return;
  }
  if (p.next.package_version.empty()) p.next.package_version = channel::control_plane_heading(p.cluster);
  p.is_incomplete = p.is_incomplete || p.next.package_version.empty() || is_choosing(p.cluster);
}

// The packages are looked up only if a set needs them (slots.hpp). The former ones stay until then: an unknown number may be reverted.
void resolve_for_sets(TopologyPass& p, cluster::Minor wanted) {
  if (p.next.kubernetes_version == p.written.kubernetes_version) return;
  const auto plane = control_plane_of(p.cluster);
  const auto server = cluster::minor_of(plane.oldest);
  if (!server) return p.progress("the version of the control plane isn't known yet");
  const auto why = p.written.control_plane.machine_set_ref ? cluster::why_no_step(plane.oldest, plane.newest, wanted)
                   : wanted > *server ? "endstate doesn't run the control plane, which is still " + text(*server) + ": upgrade that first"
                                      : "";
  if (!why.empty()) return refuse_number(p, api::reason::version_skew, why);
  for (const auto& set : p.s.sets)
    if (set->spec.cluster_name == p.cluster.metadata.name && would_go_down(p, *set, p.written.kubernetes_version)) return;
  p.next.kubernetes_version = p.written.kubernetes_version;
}

// A new control plane chooses its values only when it knows its version, and the class that may come with that.
void await_channel(TopologyPass& p) {
  if (!is_choosing(p.cluster) || channel::turn_of(p.cluster) != nullptr) return;
  const auto* subscribed = reconcile::find_condition(p.cluster.status.conditions, api::condition::subscribed);
  const bool is_refused = subscribed != nullptr && subscribed->status == api::ConditionStatus::false_;
  const bool gets_class = p.s.channel && p.s.channel->spec.release.class_ref && channel::takes_class(p.cluster) && !is_refused;
  if (!channel::follows(p.cluster) && !gets_class) return;
  p.is_incomplete = true;
  const std::string waits = "no ReleaseChannel has given the Cluster a release yet";
  p.progress(waits);
  if (is_refused || !p.written.channel_ref)
    p.problem(api::reason::waiting_for_channel, "Cluster", p.cluster.metadata.name,
              waits + ": " + (is_refused ? subscribed->message.str() : "set spec.channelRef"));
}

}  // namespace

bool would_go_down(TopologyPass& p, const api::MachineSet& set, const Text& number) {
  const auto* kubelet = kubelet_in(p.s, set.spec.template_.spec.packages);
  if (p.is_hosted() || kubelet == nullptr || number.empty() || cluster::minor_of(kubelet->spec.version) <= cluster::minor_of(number))
    return false;
  // An upgrade may be taken back while machines still have the former minor version. For the members, the API servers decide that.
  const auto is_former = [&](const auto& in_set) {
    const auto* package = stored_version(p.s.packages, in_set.second);
    return (set.status.replicas == 0 || set.metadata.name == in_set.first) && package != nullptr &&
           package->spec.package_name == "kubelet" && cluster::minor_of(package->spec.version) == cluster::minor_of(number);
  };
  if (set.metadata.name == member_set_of(p.written.control_plane) || std::ranges::any_of(p.s.packages_in_rollouts, is_former)) return false;
  p.problem(api::reason::version_skew, "MachineSet", set.metadata.name,
            "kubernetesVersion " + number.str() + ": the kubelets of MachineSet " + set.metadata.name.str() + " can't go down from " +
                kubelet->spec.version.str());
  return true;
}

void resolve_version(TopologyPass& p) {
  const auto wanted = cluster::minor_of(p.written.kubernetes_version);
  if (!wanted)
    p.next.kubernetes_version = p.next.package_version = p.next.named_package_version = {};
  else if (p.is_hosted())
    resolve_hosted(p, *wanted);
  else
    resolve_for_sets(p, *wanted);
  await_channel(p);
}

}  // namespace endstate::topology
