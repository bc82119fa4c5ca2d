// When the turn of a Cluster ends, and how.
#include <algorithm>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/channel/pass.hpp"
#include "controllers/channel/progress.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/control_plane.hpp"

namespace endstate::channel {
namespace {

using api::SubscriberState, api::TurnResult;

bool is_tried_in(const ChannelPass& p, const Subscriber& c) {
  return c.run.reached && p.is_on_trial() && c.has(p.release()) && !p.has_ended(*c.wave);
}

// No deadline counts the time for which the channel was paused, or the release had failed.
WallTime resumed_at(const ChannelPass& p, const Subscriber& c) {
  const auto* paused = reconcile::find_condition(p.channel.status.conditions, api::condition::paused);
  if (paused != nullptr && paused->status == api::ConditionStatus::true_) return p.s.now;
  const auto attempt_began = c.has(p.release()) ? p.status.history.back().start_time : WallTime{};
  return std::max(attempt_began, paused != nullptr ? paused->last_transition_time : WallTime{});
}

// Short gaps in the sight aren't recorded, as when one leader follows another. So a Cluster gets a minute to show how it is after each.
std::chrono::seconds left_of_deadline(const ChannelPass& p, const Subscriber& c, WallTime start) {
  const auto deadline = api::progress_deadline(*c.wave);
  const auto seen_for = std::chrono::floor<std::chrono::seconds>(p.s.now - p.s.seen_since);
  const auto left = deadline - c.since(std::max(start, resumed_at(p, c)), p.s.now);
  return std::max(left, std::min(deadline, std::chrono::seconds(60)) - seen_for);
}

void follow_change(ChannelPass& p, Subscriber& c) {
  if (const auto held = why_held(*c.cluster, &p.channel)) return c.say(SubscriberState::waiting, held->reason, held->message);
  auto progress = progress_in(c);
  const auto deadline = api::progress_deadline(*c.wave);
  const auto left = left_of_deadline(p, c, progress.last);
  if (!progress.excused && left.count() <= 0) {
    const auto why =
        "no progress for " + reconcile::format_duration(deadline) + (progress.message.empty() ? "" : ": " + progress.message.str());
    // A way back is never given up: it goes on when its cause is gone.
    return c.is_on_way_back() ? c.say(SubscriberState::blocked, api::reason::not_taken_back, why)
                              : c.end_turn(TurnResult::failed, why, p.s.now);
  }
  if (!progress.excused) reconcile::look_again(p.again, left);
  const auto back = progress.reason == api::reason::paused ? SubscriberState::blocked : SubscriberState::rolling_back;
  c.say(c.is_on_way_back() ? back : SubscriberState::updating, std::move(progress.reason), std::move(progress.message));
}

// The soak begins anew when the Cluster is well again. If that takes longer than the wave's deadline, it has failed.
void await_health(ChannelPass& p, Subscriber& c) {
  if (is_paused(*c.cluster)) return c.say(SubscriberState::blocked, api::reason::paused, pause_in(c));  // its machines report nothing
  const auto deadline = api::progress_deadline(*c.wave);
  const auto left = left_of_deadline(p, c, c.run.well_since);
  if (left.count() <= 0)
    return c.end_turn(TurnResult::failed, "unhealthy for " + reconcile::format_duration(deadline) + ": " + c.run.unwell, p.s.now);
  reconcile::look_again(p.again, left);
  c.say(SubscriberState::blocked, api::reason::unwell_with_release, c.run.unwell);
}

void end_turn_of(ChannelPass& p, Subscriber& c) {
  const auto& turn = *c.turn();
  if (const auto why = c.run.reached ? std::string() : failure_in(c); !why.empty()) return c.end_turn(TurnResult::failed, why, p.s.now);
  // A rollback goes on by itself when the Cluster is back. Anything else must wait for a place in its wave again.
  if (c.sight == SubscriberSight::lost && !turn.rollback.value_or(false))
    return c.end_turn(TurnResult::skipped, "it was unreachable", p.s.now);
  if (c.sight != SubscriberSight::seen) return;
  if (!c.run.reached) return follow_change(p, c);
  if (is_in_doubt(p, c)) return await_health(p, c);
  if (is_soaking(p, c)) {
    const auto left = soak_left(p, c);
    if (left.count() > 0) reconcile::look_again(p.again, left);
    if (left.count() > 0 || !c.wave->checks.empty()) return c.say(SubscriberState::soaking, api::reason::soaking);
  }
  // The versions of a failed release may be tried again, and must soak then.
  const auto* record = turn.rollback.value_or(false) ? nullptr : last_record_of(p.status.history, turn.release);
  if (record != nullptr && (is_condemned(*record) || (record->result == api::ChannelResult::superseded && !record->way_back))) return;
  const bool stays = turn.control_plane == api::ControlPlaneOrder::stays;
  if (const auto plane = control_plane_of(*c.cluster); stays && plane.is_between_minors())
    return c.end_turn(TurnResult::failed, "the control plane " + plane.summary() + ", and can't go down: finish its upgrade", p.s.now);
  const auto version = follows(*c.cluster) ? control_plane_heading(*c.cluster).str() : control_plane_of(*c.cluster).newest;
  c.end_turn(TurnResult::complete, stays ? "the control plane stays at " + version + ": it can't go down" : std::string(), p.s.now);
}

}  // namespace

bool is_soaking(const ChannelPass& p, const Subscriber& c) { return c.is_in_turn() && is_tried_in(p, c) && !is_in_doubt(p, c); }

bool is_in_doubt(const ChannelPass& p, const Subscriber& c) {
  return is_tried_in(p, c) && c.turn()->result != TurnResult::failed &&
         (!c.run.unwell.empty() || (c.is_in_turn() && is_paused(*c.cluster)));
}

std::chrono::seconds soak_left(const ChannelPass& p, const Subscriber& c) {
  return api::soak(*c.wave) - c.since(std::max(c.run.reached_time, c.run.well_since), p.s.now);
}

void end_turns(ChannelPass& p) {
  for (auto& c : p.subscribers) {
    if (c.wave == nullptr) continue;
    if (c.is_in_turn())
      end_turn_of(p, c);
    else if (c.sight == SubscriberSight::seen && is_in_doubt(p, c))
      await_health(p, c);
  }
}

}  // namespace endstate::channel
