#include "controllers/channel/progress.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/catalog_addons.hpp"

namespace endstate::channel {
namespace {

namespace reason = api::reason;
using reconcile::find_condition, reconcile::is_true;

const api::Condition* stall_of(const std::vector<api::Condition>& conditions) {
  return is_true(conditions, api::condition::stalled) ? find_condition(conditions, api::condition::stalled) : nullptr;
}

bool is_planned(const Text& why) {
  constexpr std::string_view planned[] = {reason::schedule_closed,       reason::window_full,    reason::step_pause,
                                          reason::waiting_for_promotion, reason::analyzing,      reason::analysis_inconclusive,
                                          reason::partition_reached,     reason::in_maintenance, reason::drain_held};
  return std::ranges::count(planned, why.view()) > 0;
}

// A release of a control plane has deadlines of its own, so only what keeps it from beginning or going on counts here.
TurnProgress progress_of_control_plane(const api::Cluster& cluster) {
  const auto& status = cluster.status;
  const auto& turn = *turn_of(cluster);
  TurnProgress out{
      .last = turn.start_time, .reason = reason::progressing, .message = "the control plane gets " + turn.release.control_plane.str()};
  if (const auto& by = status.blocked_by) {
    out = {.last = std::max(out.last, by->since),
           .excused = is_planned(by->reason),
           .reason = by->reason,
           .message = "the control plane: " + by->message.str()};
  } else {
    out.excused = !status.control_plane.package_version.empty();
  }
  return out;
}

void add_progress_of(const api::MachineSet& set, TurnProgress& out) {
  const auto& status = set.status;
  if (!status.rollout) return;
  const auto& rollout = *status.rollout;
  const auto *stalled = stall_of(status.conditions), *rolling = find_condition(status.conditions, api::condition::rolling_out);
  const auto why = rollout.blocked_by ? rollout.blocked_by->reason : rolling != nullptr ? rolling->reason : Text();
  const bool waits_for_schedule = why == reason::preflight_failed && stalled == nullptr;
  out.excused = out.excused || is_planned(why) || waits_for_schedule || is_true(status.conditions, api::condition::paused);
  out.last = std::max({out.last, rollout.last_progress_time, rollout.blocked_by ? rollout.blocked_by->since : WallTime{}});
  if (!out.reason.empty() && !rollout.blocked_by && stalled == nullptr) return;
  out.reason = stalled != nullptr ? stalled->reason : why;
  const auto& words = stalled != nullptr ? stalled->message : rollout.blocked_by ? rollout.blocked_by->message : rollout.message;
  out.message = "MachineSet " + set.metadata.name.str() + (words.empty() ? "" : ": " + words.str());
}

// A rollout that is counted has a deadline of its own.
void add_progress_of(const api::Cluster& cluster, const api::PackageSlot& addon, TurnProgress& out) {
  const auto* status = addons::entry_named(cluster.status.addons, addon.name);
  const bool has_begun = status != nullptr && status->rollout && status->rollout->version == addon.version_ref.name;
  const auto* by = !has_begun && cluster.status.blocked_by ? &*cluster.status.blocked_by : nullptr;
  if (by != nullptr) out.last = std::max(out.last, by->since);
  out.excused = out.excused || (by != nullptr && is_planned(by->reason)) ||
                (has_begun && status->rollout->result == api::AddonResult::none && status->rollout->progress_time != WallTime{});
  if (!out.reason.empty()) return;
  const auto why = by != nullptr ? by->message : has_begun ? status->health.problem : Text();
  out.reason = by != nullptr ? by->reason : Text(reason::progressing);
  out.message = "add-on " + addon.name.str() + " gets " + addon.version_ref.name.str() + (why.empty() ? "" : ": " + why.str());
}

std::string failure_of_class(const api::Cluster& cluster, const api::ChannelTurn& turn) {
  const auto& status = cluster.status;
  if (!turn.cluster_class || !takes_class(cluster) || !status.resolved || turn.cluster_class->name.empty()) return {};
  const auto& name = turn.cluster_class->name;
  if (status.resolved->failed_class == name && status.resolved->problem && !has_class(cluster))
    return status.resolved->problem->message.str();
  const auto& rollout = status.class_rollout;
  if (!rollout || !(rollout->name == name) || rollout->result != api::ClassResult::failed || rollout->time < turn.start_time) return {};
  const auto* stalled = stall_of(status.conditions);
  return "ClusterClass " + name.str() + " has failed" + (stalled != nullptr ? ": " + stalled->message.str() : "");
}

// Says whether the turn has brought the version that was rejected. A user's own values say nothing about the release.
bool is_given_by_turn(const api::Cluster& cluster, const api::AddonRollout& rollout) {
  const auto& release = turn_of(cluster)->release;
  const auto version = version_of(*rollout.rejected);
  if (addons::follows_channel(cluster, rollout.name)) return version == api::version_in(release.addons, rollout.name);
  return addons::blames_catalog(rollout) && follows(cluster) && addons::package_of(cluster) == release.control_plane;
}

// Says whether the set's present rollout brings versions of the turn. A user's own edit says nothing about the release.
bool rolls_turn_out(const api::Cluster& cluster, const api::MachineSet& set) {
  const auto& turn = *turn_of(cluster);
  const auto& status = set.status;
  if (!has_number(cluster)) {
    const auto last =
        std::ranges::find(status.history.rbegin(), status.history.rend(), status.update_revision, &api::ChangeRecord::revision);
    if (last != status.history.rend() && last->field_manager == editor_of(turn) && gets_number(cluster, set)) return true;
  }
  const auto is_of_turn = [&](const api::PackageSlot& slot) {  // else its status is about the turn before
    const auto wanted = api::version_in(turn.release.packages, slot.name);
    return wanted.empty() || wanted == slot.version_ref.name;
  };
  return !has_turn(cluster, set) && status.channel && std::ranges::all_of(status.channel->packages, is_of_turn);
}

// The control plane, the add-ons and the sets each have deadlines of their own for what a class or a number changes.
void add_progress_of_given(const Subscriber& c, const std::string& what, TurnProgress& out) {
  const auto& status = c.cluster->status;
  const auto& by = status.blocked_by;
  for (const auto* set : c.sets)
    if (!(set->status.current_revision == set->status.update_revision)) add_progress_of(*set, out);
  if (by) out.last = std::max(out.last, by->since);
  out.excused = out.excused || (by && is_planned(by->reason)) || !status.operations.empty();
  if (!out.reason.empty()) return;
  out.reason = by ? by->reason : Text(reason::progressing);
  out.message = "it gets " + what + (by ? ": " + by->message.str() : "");
}

}  // namespace

std::string failure_in(const Subscriber& c) {
  const auto& turn = *c.turn();
  const auto& status = c.cluster->status;
  if (!has_control_plane(*c.cluster) && !status.history.empty() && status.history.back().package_version == turn.release.control_plane) {
    const auto* stalled = stall_of(status.conditions);
    const bool has_stopped = stalled != nullptr && stalled->reason == reason::release_failed;
    if (has_stopped || status.control_plane.rejected_package_version == turn.release.control_plane)
      return "the control plane failed with " + turn.release.control_plane.str() + ": " + status.history.back().message.str();
  }
  if (auto why = failure_of_class(*c.cluster, turn); !why.empty()) return why;
  for (const auto& rollout : status.control_plane.addon_rollouts)
    if (rollout.rejected && rollout.rejected_time >= turn.start_time && is_given_by_turn(*c.cluster, rollout))
      return addons::rejection_text(rollout);
  for (const auto* set : c.sets) {
    if (!rolls_turn_out(*c.cluster, *set)) continue;
    for (const auto& rejected : set->status.rejected_revisions)
      if (rejected.revision == set->status.update_revision && rejected.time >= turn.start_time)
        return "MachineSet " + set->metadata.name.str() + " rejected it: " + rejected.message.str();
  }
  return {};
}

TurnProgress progress_in(const Subscriber& c) {
  const auto& turn = *c.turn();
  const auto has_them = [&](const auto* set) { return has_turn(*c.cluster, *set); };
  const bool is_last = turn.control_plane == api::ControlPlaneOrder::last;
  TurnProgress out{.last = c.run.reached_time};
  if (!has_control_plane(*c.cluster) && (!is_last || std::ranges::all_of(c.sets, has_them))) {
    out = progress_of_control_plane(*c.cluster);
    out.last = std::max(out.last, c.run.reached_time);
  } else {
    for (const auto* set : c.sets)
      if (!has_them(set)) add_progress_of(*set, out);
    if (const auto* addon = addons::lacking_addon(*c.cluster, turn.release.addons)) add_progress_of(*c.cluster, *addon, out);
    for (const auto& addon : c.cluster->status.addons)
      if (follows(*c.cluster) && addon.rollout && is_behind(addon, c.cluster->status.control_plane.package_version))
        add_progress_of(*c.cluster, {addon.name, {addon.rollout->version}}, out);
    if (!has_class(*c.cluster)) add_progress_of_given(c, "the class " + turn.cluster_class->name.str(), out);
    if (!has_number(*c.cluster)) add_progress_of_given(c, "Kubernetes " + turn.kubernetes_version->name.str(), out);
  }
  if (const auto pause = pause_in(c); !pause.empty())
    return {.last = out.last, .excused = true, .reason = reason::paused, .message = pause};
  out.excused = out.excused || is_true(c.cluster->status.conditions, api::condition::paused);
  return out;
}

}  // namespace endstate::channel
