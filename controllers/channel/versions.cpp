#include "controllers/channel/versions.hpp"

#include <algorithm>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/skew.hpp"

namespace endstate::channel {
namespace {

using cluster::VersionFacts;

// As controllers/cluster/hosted/release/ allows it: neither the minor version that the API server behaves as, nor that of etcd, goes down.
bool can_go(const VersionFacts& from, const VersionFacts& to) {
  return behaves_as(to) >= behaves_as(from) && (!from.etcd || !to.etcd || *to.etcd >= *from.etcd);
}

}  // namespace

std::optional<ChannelProblem> lack_of(const Subscriber& c, const api::ReleaseContent& release) {
  const auto lacks = [&](const std::string& what, const std::string& who) {
    return ChannelProblem{api::reason::not_in_release, release_text(release) + " has no " + what + ", and " + who +
                                                           " says fromChannel: name a version there, or release one"};
  };
  if (follows(*c.cluster) && release.control_plane.empty()) return lacks("controlPlane", "the Cluster's packageVersion");
  for (const auto* set : c.sets)
    for (const auto& slot : set->spec.template_.spec.packages)
      if (is_from_channel(slot) && api::version_in(release.packages, slot.name).empty())
        return lacks("package " + slot.name.str(), "MachineSet " + set->metadata.name.str());
  for (const auto& addon : c.cluster->spec.addons)
    if (is_from_channel(addon) && api::version_in(release.addons, addon.name).empty())
      return lacks("add-on " + addon.name.str(), "the Cluster");
  return std::nullopt;
}

VersionJudge::VersionJudge(const ChannelSnapshot& s) : s_(s) {
  for (const auto& version : s.control_planes) control_planes_[version->metadata.name.str()] = cluster::facts_of(version->spec);
}

const api::MachinePackageVersion* VersionJudge::package(const Text& name) const {
  const auto at = std::ranges::lower_bound(s_.packages, name.view(), {}, [](const auto& p) { return p->metadata.name.view(); });
  return at != s_.packages.end() && (*at)->metadata.name == name ? at->get() : nullptr;
}

const api::AddonVersion* VersionJudge::addon(const Text& name) const {
  const auto at = std::ranges::find_if(s_.addons, [&](const auto& version) { return version->metadata.name == name; });
  return at != s_.addons.end() ? at->get() : nullptr;
}

const VersionFacts* VersionJudge::control_plane(const Text& name) const {
  const auto at = control_planes_.find(name.view());
  return at != control_planes_.end() && at->second.kubernetes ? &at->second : nullptr;
}

// Returns the end of a sentence about the package, or nothing if it fits. What can't be compared is left to the set's pre-flight.
std::string VersionJudge::skew(const Text& package_name, const VersionFacts& server) const {
  const auto* p = package(package_name);
  if (p == nullptr || !cluster::has_skew_policy(*p)) return {};
  const auto minor = cluster::minor_of(p->spec.version);
  const auto found = minor ? skew_of(*minor, server) : cluster::Skew::fits;
  if (found == cluster::Skew::fits) return {};
  return package_name.str() + " (" + text(*minor) + ") would be " + (found == cluster::Skew::newer ? "newer" : "too much older") +
         " than the API server (" + text(*behaves_as(server)) + "), which works with " + text(cluster::oldest_kubelet(server)) + " to " +
         text(*behaves_as(server));
}

std::optional<ChannelProblem> VersionJudge::problem_of(const api::ReleaseContent& release) const {
  const auto missing = [&](const std::string& what) {
    return ChannelProblem{api::reason::package_not_found, what + " doesn't exist: create it, or edit the release"};
  };
  if (!release.control_plane.empty() && !control_planes_.contains(release.control_plane.view()))
    return missing("ClusterPackageVersion " + release.control_plane.str());
  if (!release.cluster_class.empty() && stored_version(s_.classes, release.cluster_class) == nullptr)
    return missing("ClusterClass " + release.cluster_class.str());
  for (const auto& slot : release.addons) {
    const auto* found = addon(slot.version_ref.name);
    if (found == nullptr || !(found->spec.addon_name == slot.name))
      return missing("AddonVersion " + slot.version_ref.name.str() + " of the add-on " + slot.name.str());
  }
  const auto* server = control_plane(release.control_plane);
  for (const auto& slot : release.packages) {
    if (package(slot.version_ref.name) == nullptr) return missing("MachinePackageVersion " + slot.version_ref.name.str());
    if (auto why = server != nullptr ? skew(slot.version_ref.name, *server) : std::string(); !why.empty())
      return ChannelProblem{api::reason::version_skew, "in " + release_text(release) + ", " + why};
  }
  return std::nullopt;
}

VersionJudge::Move VersionJudge::move_of(const Subscriber& c, const api::ReleaseContent& release) const {
  const auto known = [](std::string_view version) {
    return cluster::minor_of(version) ? std::optional(cluster::facts_of_version(version)) : std::nullopt;
  };
  const auto* members = members_among(c.sets, *c.cluster);
  if (members == nullptr) {
    Move out{follows(*c.cluster), control_plane_heading(*c.cluster).str(), release.control_plane.str()};
    if (const auto* from = control_plane(out.from_name)) out.from = *from;
    if (const auto* to = control_plane(out.to_name)) out.to = *to;
    return out;
  }
  const auto is_kubeadm = [](const api::TemplateSlot& slot) { return slot.name == api::kubeadm::package && is_from_channel(slot); };
  Move out{std::ranges::any_of(members->spec.template_.spec.packages, is_kubeadm), control_plane_of(*c.cluster).newest};
  if (const auto* kubeadm = package(api::version_in(release.packages, Text(api::kubeadm::package))))
    out.to_name = kubeadm->spec.version.str();
  if (!release.kubernetes_version.empty() && takes_number(*c.cluster, c.sets))
    out.follows = true, out.to_name = release.kubernetes_version.str();
  out.from = known(out.from_name);
  out.to = known(out.to_name);
  return out;
}

std::optional<api::ControlPlaneOrder> VersionJudge::order_of(const Subscriber& c, const api::ReleaseContent& release, bool rollback) const {
  const auto move = move_of(c, release);
  const auto &from = move.from, &to = move.to;
  if (!move.follows) return std::nullopt;
  if (!from || !to) return api::ControlPlaneOrder::first;
  if (!can_go(*from, *to)) return api::ControlPlaneOrder::stays;
  if (!follows(*c.cluster)) return api::ControlPlaneOrder::first;  // members go down only within a minor version
  const bool goes_up = cluster::older(from->full, to->full) || behaves_as(*from) < behaves_as(*to);
  return !goes_up && (rollback || cluster::older(to->full, from->full)) ? api::ControlPlaneOrder::last : api::ControlPlaneOrder::first;
}

// A control plane goes up first, so it must also fit the kubelets that run now.
std::optional<ChannelProblem> VersionJudge::skew_in(const Subscriber& c, const api::ReleaseContent& release, const Move& move,
                                                    bool changes_control_plane) const {
  const auto server = changes_control_plane ? move.to
                      : move.from           ? move.from
                                            : cluster::facts_of_version(control_plane_of(*c.cluster).oldest);
  if (!server || !server->kubernetes) return std::nullopt;
  const bool goes_up = move.from && server->kubernetes > move.from->kubernetes;
  for (const auto* set : c.sets)
    for (const auto& slot : set->spec.template_.spec.packages) {
      const bool is_told = is_from_channel(slot);
      if (!is_told && !changes_control_plane) continue;
      auto why = skew(is_told ? api::version_in(release.packages, slot.name) : slot.version_ref.name, *server);
      if (why.empty() && is_told && goes_up && set->status.channel)
        why = skew(api::version_in(set->status.channel->current_packages, slot.name), *server);
      if (!why.empty())
        return ChannelProblem{api::reason::version_skew,
                              "with " + release_text(release) + ", in MachineSet " + set->metadata.name.str() + " " + why};
    }
  return std::nullopt;
}

std::optional<ChannelProblem> VersionJudge::misfit(const Subscriber& c, const api::ReleaseContent& release, bool way_back,
                                                   bool may_be_one_way) const {
  if (auto lack = way_back ? std::nullopt : lack_of(c, release)) return lack;
  const auto move = move_of(c, release);
  const auto &from = move.from, &to = move.to;
  if (const auto server = control_plane_of(*c.cluster).oldest;
      !move.follows && would_change_number(c, release) && cluster::minor_of(release.kubernetes_version) > cluster::minor_of(server))
    return ChannelProblem{api::reason::version_skew, "endstate doesn't run the control plane, which is " + server + ": upgrade that first"};
  if (!move.follows) return skew_in(c, release, move, false);
  const bool stays = !to || move.from_name == move.to_name || (from && !can_go(*from, *to));
  if (way_back || !from || !to) return skew_in(c, release, move, !stays);
  if (!can_go(*from, *to))
    return ChannelProblem{api::reason::version_skew, "the control plane can't go down from " + move.from_name + " to " + move.to_name};
  // Only a Hosted control plane goes through the minor versions in between by itself.
  if (auto why = follows(*c.cluster) ? "" : why_no_step(control_plane_of(*c.cluster).oldest, move.from_name, *to->kubernetes); !why.empty())
    return ChannelProblem{api::reason::version_skew, std::move(why)};
  if (!may_be_one_way && !can_go(*to, *from))
    return ChannelProblem{api::reason::one_way, "the control plane couldn't go back from " + move.to_name + " to " + move.from_name +
                                                    ": set `release.oneWay: true` if you accept that"};
  return skew_in(c, release, move, !stays);
}

std::string VersionJudge::ahead_of(const api::ReleaseContent& running, const api::ReleaseContent& release) const {
  const auto *from = control_plane(running.control_plane), *to = control_plane(release.control_plane);
  if (from != nullptr && to != nullptr && cluster::older(to->full, from->full)) return running.control_plane.str();
  for (const auto& slot : running.packages) {
    const auto *has = package(slot.version_ref.name), *gets = package(api::version_in(release.packages, slot.name));
    if (has != nullptr && gets != nullptr && cluster::older(gets->spec.version, has->spec.version)) return slot.version_ref.name.str();
  }
  for (const auto& slot : running.addons) {
    const auto *has = addon(slot.version_ref.name), *gets = addon(api::version_in(release.addons, slot.name));
    if (has != nullptr && gets != nullptr && cluster::older(gets->spec.version, has->spec.version)) return slot.version_ref.name.str();
  }
  return {};
}

}  // namespace endstate::channel
