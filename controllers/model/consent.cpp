#include "controllers/model/consent.hpp"

#include <algorithm>
#include <string>
#include <tuple>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/model/history.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/base/strings.hpp"

namespace endstate {
namespace {

using v1alpha1::Machine, v1alpha1::MachineSet, v1alpha1::OperationType;

const reconcile::Condition* pause_shown_by(const MachineSet& set) {
  const auto* c = reconcile::find_condition(set.status.conditions, v1alpha1::condition::paused);
  return c && c->status == reconcile::ConditionStatus::true_ ? c : nullptr;
}

// Of two words that contradict each other, the later one holds: a deletion, an abort, or an edit of one Machine during a pause.
bool is_asked_for_in_pause(const MachineSet& set, const Machine& m, OperationType operation, std::string_view revision) {
  const bool aborted = set.status.rollout && set.status.rollout->aborted_in_pause.value_or(false);
  if (operation == OperationType::create && v1alpha1::type(set.spec.rollout) != v1alpha1::RolloutType::recreate) return false;
  if (operation != OperationType::delete_) return m.status.revision == revision || (aborted && set.status.current_revision == revision);
  const auto* pause = pause_shown_by(set);
  return m.metadata.annotations.has(v1alpha1::annotation::force_delete) || (aborted && is_rejected_in(set, revision)) ||
         (pause && m.metadata.deletion_timestamp && *m.metadata.deletion_timestamp >= pause->last_transition_time);
}

// A machine that was lost in this very update may be the cause of the rollout's pause, and must be able to end it.
bool waits_with_rollout(const MachineSet& set, const Machine& m, std::string_view revision) {
  const auto& rollout = set.status.rollout;
  const auto& last = m.status.last_operation;
  return rollout->phase == v1alpha1::RolloutPhase::paused && rollout->lost > 0 && rollout->revision == revision &&
         !(last && last->revision == revision);
}

const v1alpha1::BlockedBy* hold_by_channel(const MachineSet& set) {
  const auto& rollout = set.status.rollout;
  return rollout && rollout->blocked_by && rollout->blocked_by->kind == "ReleaseChannel" ? &*rollout->blocked_by : nullptr;
}

bool is_rolled_out_to(const MachineSet& set, const Machine& m) {
  return was_in_service(m) && !(set.status.current_revision == m.metadata.labels.get(v1alpha1::label::revision));
}

bool lacks_number(const Machine& m) {
  const reconcile::Text slot(channel::numbered_slot);
  const auto has = std::ranges::find(m.status.packages, slot, &v1alpha1::MachinePackageStatus::name);
  return has != m.status.packages.end() && has->actual && !(has->actual->name == v1alpha1::version_in(m.spec.packages, slot));
}

}  // namespace

bool is_rejected_in(const MachineSet& set, std::string_view revision) {
  return std::ranges::any_of(set.status.rejected_revisions, [&](const auto& r) { return r.revision == revision; });
}

bool is_abort_pending(const MachineSet& set, std::string_view revision) {
  const auto value = set.metadata.annotations.get(v1alpha1::annotation::reject);
  return !value.empty() && value.substr(0, value.find_first_of("/@")) == revision &&
         !(set.status.handled.reject == reconcile::cut(value, 253)) && !(set.status.current_revision == revision);
}

bool has_unseen_word(const MachineSet& set) {
  return set.status.rollout && (set.status.observed_generation != set.metadata.generation || (pause_shown_by(set) && !is_paused(set)));
}

std::int64_t allowed_unavailable(const v1alpha1::Rollout& rollout, std::int64_t replicas) {
  const auto value = v1alpha1::max_unavailable(rollout);
  return value.value == 0 ? 0 : std::max<std::int64_t>(1, v1alpha1::scaled(value, replicas, false));
}

std::optional<v1alpha1::BlockedBy> withheld_by_set(const MachineSet& set, const Machine& machine, OperationType operation) {
  const auto revision = machine.metadata.labels.get(v1alpha1::label::revision);
  const auto because = [&](std::string_view reason, const std::string& what) {
    return v1alpha1::BlockedBy{.kind = "MachineSet",
                               .name = set.metadata.name,
                               .reason = reason,
                               .message = reconcile::Text("MachineSet " + set.metadata.name.str() + " " + what)};
  };
  if (is_paused(set) && !is_asked_for_in_pause(set, machine, operation, revision)) return because(v1alpha1::reason::paused, "is paused");
  const auto& status = set.status;
  if (operation == OperationType::delete_ || revision.empty() || machine.status.revision == revision) return std::nullopt;
  if (is_abort_pending(set, revision) || (is_rejected_in(set, revision) && !(status.current_revision == revision)))
    return because(v1alpha1::reason::revision_rejected, "has rejected revision " + std::string(revision));
  if (operation != OperationType::update || !status.rollout || status.update_revision.empty()) return std::nullopt;
  if (!(status.update_revision == revision) && !(status.current_revision == revision))
    return because(v1alpha1::reason::waiting_for_set, "doesn't roll revision " + std::string(revision) + " out any more");
  if (machine.status.operation) return std::nullopt;  // limits say what may begin
  if (has_unseen_word(set)) return because(v1alpha1::reason::waiting_for_set, "was edited, and its limits are being applied");
  if (const auto* hold = hold_by_channel(set); hold && status.update_revision == revision)
    return because(hold->reason.view(), "waits: " + hold->message.str());
  if (waits_with_rollout(set, machine, revision)) return because(v1alpha1::reason::machines_lost, "has paused its rollout for lost hosts");
  return std::nullopt;
}

std::optional<v1alpha1::BlockedBy> withheld_by_channel(const v1alpha1::Cluster& cluster, const v1alpha1::ReleaseChannel* channel,
                                                       const MachineSet& set, const Machine& machine) {
  const auto* turn = channel::turn_of(cluster);
  if (turn == nullptr) return std::nullopt;
  if (is_rolled_out_to(set, machine) && lacks_number(machine))
    if (const auto why = channel::why_number_held(cluster, channel, set))
      return v1alpha1::BlockedBy{.kind = "ReleaseChannel", .name = turn->name, .reason = why->reason, .message = why->message};
  const bool is_undone = channel != nullptr && channel::is_undone(*channel, turn->release);
  const auto held = is_undone || is_rolled_out_to(set, machine) ? channel::why_held(cluster, channel) : std::nullopt;
  if (!held && (channel == nullptr || !channel::goes_back(cluster))) return std::nullopt;
  for (const auto& slot : set.spec.template_.spec.packages) {
    const auto given = v1alpha1::version_in(turn->release.packages, slot.name),
               wanted = v1alpha1::version_in(machine.spec.packages, slot.name);
    if (!is_from_channel(slot) || given.empty() || wanted.empty() || (wanted == given) != held.has_value()) continue;
    if (held && wanted == v1alpha1::version_in(turn->previous.packages, slot.name)) continue;  // that release didn't bring it
    const auto has = std::ranges::find(machine.status.packages, slot.name, &v1alpha1::MachinePackageStatus::name);
    if (has != machine.status.packages.end() && has->actual && has->actual->name == wanted) continue;
    if (held && !is_undone)
      return v1alpha1::BlockedBy{.kind = "ReleaseChannel", .name = turn->name, .reason = held->reason, .message = held->message};
    return v1alpha1::BlockedBy{.kind = "ReleaseChannel",
                               .name = turn->name,
                               .reason = v1alpha1::reason::release_undone,
                               .message = reconcile::Text("ReleaseChannel " + turn->name.str() + " takes " + wanted.str() + " back")};
  }
  return std::nullopt;
}

bool deletes_on_way_back(const MachineSet& set, const Machine& machine) {
  const auto revision = machine.metadata.labels.get(v1alpha1::label::revision);
  const auto& rollout = set.status.rollout;
  return v1alpha1::type(set.spec.rollout) == v1alpha1::RolloutType::recreate && rollout &&
         rollout->phase == v1alpha1::RolloutPhase::rolling_back && !(set.status.current_revision == revision);
}

bool is_created_on_way_back(const Machine& machine) {
  const auto to = machine.metadata.annotations.get(v1alpha1::annotation::rollback_to);
  return !to.empty() && to == machine.metadata.labels.get(v1alpha1::label::revision);
}

bool consent_changed(const MachineSet& before, const MachineSet& after) {
  const auto rollout_of = [](const MachineSet& set) {
    const auto& r = set.status.rollout;
    return r ? std::tuple(true, r->phase == v1alpha1::RolloutPhase::paused && r->lost > 0, r->aborted_in_pause.value_or(false))
             : std::tuple(false, false, false);
  };
  const auto abort_of = [](const MachineSet& set) { return set.metadata.annotations.get(v1alpha1::annotation::reject); };
  const auto &a = before.status, &b = after.status;
  return is_paused(before) != is_paused(after) || !pause_shown_by(before) != !pause_shown_by(after) ||
         has_unseen_word(before) != has_unseen_word(after) || rollout_of(before) != rollout_of(after) ||
         !hold_by_channel(before) != !hold_by_channel(after) || abort_of(before) != abort_of(after) ||
         !(a.handled.reject == b.handled.reject) || !(a.update_revision == b.update_revision) ||
         !(a.current_revision == b.current_revision) || !(a.rejected_revisions == b.rejected_revisions);
}

}  // namespace endstate
