#include "controllers/model/turn.hpp"

#include <algorithm>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/common/minor.hpp"
#include "controllers/model/history.hpp"

namespace endstate::channel {

bool follows(const api::Cluster& cluster) {
  return cluster.spec.package_version && cluster.spec.package_version->from_channel.value_or(false);
}
bool follows(const api::MachineSet& set) {
  return std::ranges::any_of(set.spec.template_.spec.packages, [](const auto& slot) { return is_from_channel(slot); });
}

const api::ChannelTurn* turn_of(const api::Cluster& cluster) {
  const auto& turn = cluster.status.channel;
  const auto& ref = cluster.spec.channel_ref;
  return turn && ref && turn->name == ref->name && turn->start_time != WallTime{} ? &*turn : nullptr;
}

bool goes_back(const api::Cluster& cluster) {
  const auto* turn = turn_of(cluster);
  return turn != nullptr && turn->rollback.value_or(false) && turn->result == api::TurnResult::none;
}

std::string release_text(const api::ReleaseContent& release) {
  return release.id.empty() ? "the versions from before the first release" : "release " + release.id.str();
}

std::optional<ChannelProblem> why_held(const api::Cluster& cluster, const api::ReleaseChannel* channel) {
  const auto& turn = *turn_of(cluster);
  const auto because = [&](std::string_view reason, const std::string& what) {
    return ChannelProblem{reason, "ReleaseChannel " + turn.name.str() + " " + what};
  };
  if (channel != nullptr && is_undone(*channel, turn.release))
    return because(api::reason::release_undone, "rolls " + release_text(turn.release) + " back");
  if (turn.result == api::TurnResult::complete || turn.rollback.value_or(false)) return std::nullopt;
  if (turn.result == api::TurnResult::failed)
    return because(api::reason::cluster_failed,
                   "counts " + release_text(turn.release) + " as failed in this Cluster: " + turn.message.str());
  if (turn.result == api::TurnResult::skipped)
    return because(api::reason::waiting_for_channel, "skipped the Cluster while it was unreachable, and hasn't begun to update it again");
  if (channel == nullptr) return because(api::reason::channel_not_found, "doesn't exist");
  if (is_paused(*channel)) return because(api::reason::paused, "is paused");
  const auto* record = last_record_of(channel->status.history, turn.release);
  if (record != nullptr && has_failed(*record)) return because(api::reason::release_failed, "has stopped " + release_text(turn.release));
  if (last_completion_of(channel->status.history, turn.release) == nullptr &&
      !same_versions(content_of(channel->spec.release), turn.release))
    return because(api::reason::waiting_for_channel, "has replaced " + release_text(turn.release) + " by a later one");
  return std::nullopt;
}

std::vector<api::PackageSlot> packages_of(const api::MachineSet& set) {
  std::vector<api::PackageSlot> out;
  for (const auto& slot : set.spec.template_.spec.packages) {
    const bool is_told = is_from_channel(slot) && set.status.channel;
    auto version = is_told ? api::version_in(set.status.channel->packages, slot.name) : slot.version_ref.name;
    if (!version.empty()) out.push_back({slot.name, {std::move(version)}});
  }
  return out;
}

bool has_packages(const api::MachineSet& set, const api::ReleaseContent& release) {
  const auto& has = set.status.channel;
  return set.metadata.deleting() || std::ranges::all_of(set.spec.template_.spec.packages, [&](const api::TemplateSlot& slot) {
           const auto wanted = std::ranges::find(release.packages, slot.name, &api::PackageSlot::name);
           if (!is_from_channel(slot) || wanted == release.packages.end()) return true;
           return has && has->reached && std::ranges::count(has->packages, *wanted) > 0;
         });
}

bool stays_in_turn(const api::Cluster& cluster, const api::MachineSet& set) {
  const auto* turn = turn_of(cluster);
  return turn != nullptr && turn->control_plane == api::ControlPlaneOrder::stays &&
         member_set_of(cluster.spec.control_plane) == set.metadata.name;
}

bool has_turn(const api::Cluster& cluster, const api::MachineSet& set) {
  return has_packages(set, turn_of(cluster)->release) || stays_in_turn(cluster, set);
}

// A release of the Cluster's own settings is none of the channel's.
bool has_control_plane(const api::Cluster& cluster) {
  const auto& turn = *turn_of(cluster);
  if (!follows(cluster) || turn.release.control_plane.empty() || turn.control_plane == api::ControlPlaneOrder::stays) return true;
  const auto& plane = cluster.status.control_plane;
  return plane.package_version == turn.release.control_plane &&
         (std::ranges::all_of(plane.upgrade_plan, [](const auto& step) { return step.state == api::PlanStepState::done; }) ||
          std::ranges::all_of(plane.upgrade_plan, [](const auto& step) { return step.from == step.to; }));
}

bool has_class(const api::Cluster& cluster) {
  const auto& given = turn_of(cluster)->cluster_class;
  if (!given || !takes_class(cluster)) return true;
  const auto& rollout = cluster.status.class_rollout;
  if (!rollout) return given->name.empty();
  const auto& resolved = cluster.status.resolved;
  return resolved && resolved->cluster_class == given->name && rollout->name == given->name &&
         rollout->result == api::ClassResult::complete;
}

bool takes_number(const api::Cluster& cluster, std::span<const api::MachineSet* const> sets) {
  if (cluster.spec.control_plane.type == api::ControlPlaneType::hosted || !cluster.spec.kubernetes_version.empty()) return false;
  bool has_kubeadm = false;
  for (const auto* set : sets)
    for (const auto& slot : set->spec.template_.spec.packages) {
      if (slot.name != api::kubeadm::package) continue;
      if (is_from_channel(slot)) return false;
      has_kubeadm = true;
    }
  return has_kubeadm;
}

Text given_number(const api::Cluster& cluster) {
  const auto* turn = turn_of(cluster);
  return turn != nullptr && turn->kubernetes_version && cluster.spec.kubernetes_version.empty() ? turn->kubernetes_version->name : Text();
}

bool has_number(const api::Cluster& cluster) {
  const auto number = given_number(cluster);
  const auto& resolved = cluster.status.resolved;
  return number.empty() || (resolved && resolved->kubernetes_version == number && resolved->progress.empty() && !resolved->problem);
}

bool keeps_undone_number(const api::Cluster& cluster) {
  const auto number = given_number(cluster);
  if (number.empty()) return false;
  const auto& turn = *turn_of(cluster);
  const auto& asked = turn.release.kubernetes_version.empty() ? turn.kubernetes_version->former : turn.release.kubernetes_version;
  return turn.rollback.value_or(false) && !asked.empty() && cluster::minor_of(asked) < cluster::minor_of(number);
}

bool gets_number(const api::Cluster& cluster, const api::MachineSet& set) {
  return !given_number(cluster).empty() && std::ranges::any_of(set.spec.template_.spec.packages, [](const auto& slot) {
    return slot.name == numbered_slot && !is_from_channel(slot);
  });
}

bool is_edited_for_number(const api::Cluster& cluster, const api::MachineSet& set) {
  const auto number = given_number(cluster);
  const auto pool = set.metadata.labels.get(api::label::pool);
  if (pool.empty()) return number == set.metadata.annotations.get(api::annotation::followed_version);
  const auto& resolved = cluster.status.resolved;
  return resolved && resolved->kubernetes_version == number &&
         std::ranges::any_of(resolved->written_pools, [&](const Text& one) { return one == pool; });
}

// In a rollback the workers are edited after the members, and have the undone version in their templates until then.
std::optional<ChannelProblem> why_number_held(const api::Cluster& cluster, const api::ReleaseChannel* channel, const api::MachineSet& set) {
  if (!gets_number(cluster, set)) return std::nullopt;
  if (auto held = why_held(cluster, channel)) return held;
  if (keeps_undone_number(cluster) && member_set_of(cluster.spec.control_plane) != set.metadata.name)
    return ChannelProblem{api::reason::release_undone, "ReleaseChannel " + turn_of(cluster)->name.str() + " has taken " +
                                                           given_number(cluster).str() +
                                                           " back: no further worker gets it until the next release"};
  if (!goes_back(cluster) || is_edited_for_number(cluster, set)) return std::nullopt;
  return ChannelProblem{api::reason::release_undone, "ReleaseChannel " + turn_of(cluster)->name.str() + " takes the Cluster back to " +
                                                         given_number(cluster).str() + ", which the set hasn't been given yet"};
}

Text control_plane_heading(const api::Cluster& cluster) {
  const auto& status = cluster.status;
  const auto& steps = status.control_plane.upgrade_plan;
  const auto has_begun = [](const api::UpgradeStep& step) { return step.start_time != WallTime{}; };
  if (!steps.empty() && status.control_plane.rejected_package_version.empty() &&
      (std::ranges::any_of(steps, has_begun) || !status.operations.empty()))
    return steps.back().to;
  if (!status.control_plane.package_version.empty() || status.history.empty()) return status.control_plane.package_version;
  return status.history.back().package_version;  // it is being created
}

Text wanted_control_plane(const api::Cluster& cluster, const api::ReleaseChannel* channel, const std::vector<Ref<api::MachineSet>>& sets) {
  const auto* turn = turn_of(cluster);
  if (turn == nullptr || turn->release.control_plane.empty() || turn->control_plane == api::ControlPlaneOrder::stays ||
      why_held(cluster, channel))
    return control_plane_heading(cluster);
  const bool waits = turn->control_plane == api::ControlPlaneOrder::last && turn->result != api::TurnResult::complete &&
                     !std::ranges::all_of(sets, [&](const auto& set) { return has_packages(*set, turn->release); });
  return waits ? control_plane_heading(cluster) : turn->release.control_plane;
}

std::vector<api::PackageSlot> wanted_addons(const api::Cluster& cluster, const api::ReleaseChannel* channel) {
  const auto* turn = turn_of(cluster);
  if (turn == nullptr || why_held(cluster, channel)) return {};
  const bool waits = turn->control_plane == api::ControlPlaneOrder::first && !turn->rollback.value_or(false) && !has_control_plane(cluster);
  return waits ? std::vector<api::PackageSlot>() : turn->release.addons;
}

Ref<api::ReleaseChannel> channel_of(const reconcile::View& view, const api::Cluster& cluster) {
  return cluster.spec.channel_ref ? view.get<api::ReleaseChannel>("", {}, cluster.spec.channel_ref->name) : nullptr;
}

bool has_turn_changed(const api::Cluster& before, const api::Cluster& after) {
  const auto subscribed = [](const api::Cluster& c) {
    const auto* found = reconcile::find_condition(c.status.conditions, api::condition::subscribed);
    return found != nullptr ? found->message : Text();
  };
  const auto edited = [](const api::Cluster& c) {
    const auto& resolved = c.status.resolved;
    return resolved && !given_number(c).empty() ? std::optional(std::pair(resolved->kubernetes_version, resolved->written_pools))
                                                : std::nullopt;
  };
  const auto &a = before.status.control_plane, &b = after.status.control_plane;
  return before.spec.channel_ref != after.spec.channel_ref || before.spec.package_version != after.spec.package_version ||
         before.status.channel != after.status.channel || !(a.package_version == b.package_version) || a.upgrade_plan != b.upgrade_plan ||
         !(subscribed(before) == subscribed(after)) || edited(before) != edited(after);
}

std::vector<Ref<api::Cluster>> clusters_to_wake(const reconcile::View& view, const api::ReleaseChannel* before,
                                                const api::ReleaseChannel* after) {
  if (before != nullptr && after != nullptr && is_paused(*before) == is_paused(*after) && before->spec.release == after->spec.release &&
      before->status.observed_generation == after->status.observed_generation &&
      std::ranges::equal(before->status.history, after->status.history, {}, &api::ReleaseRecord::result, &api::ReleaseRecord::result))
    return {};
  auto clusters = view.by_index<api::Cluster>("", clusters_by_channel, (after != nullptr ? after : before)->metadata.name);
  std::erase_if(clusters, [](const auto& c) { return turn_of(*c) == nullptr; });
  return clusters;
}

}  // namespace endstate::channel
