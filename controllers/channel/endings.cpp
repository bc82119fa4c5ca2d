// When the turn of a Cluster ends, and how.
#include <algorithm>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/channel/pass.hpp"
#include "controllers/channel/progress.hpp"

namespace endstate::channel {
namespace {

using api::SubscriberState, api::TurnResult;

// No deadline counts the time for which the channel was paused, or the release had failed.
WallTime resumed_at(const ChannelPass& p, const Subscriber& c) {
  const auto* paused = reconcile::find_condition(p.channel.status.conditions, api::condition::paused);
  if (paused != nullptr && paused->status == api::ConditionStatus::true_) return p.s.now;
  const auto attempt_began = c.has(p.release()) ? p.status.history.back().start_time : WallTime{};
  return std::max(attempt_began, paused != nullptr ? paused->last_transition_time : WallTime{});
}

void follow_change(ChannelPass& p, Subscriber& c) {
  const auto state = goes_back(*c.cluster) ? SubscriberState::rolling_back : SubscriberState::updating;
  if (const auto held = why_held(*c.cluster, &p.channel)) return c.say(SubscriberState::waiting, held->reason, held->message);
  auto progress = progress_in(c);
  const auto deadline = api::progress_deadline(*c.wave);
  const auto left = deadline - c.since(std::max(progress.last, resumed_at(p, c)), p.s.now);
  if (!progress.excused && left.count() <= 0)
    return c.end_turn(
        TurnResult::failed,
        "no progress for " + reconcile::format_duration(deadline) + (progress.message.empty() ? "" : ": " + progress.message.str()),
        p.s.now);
  if (!progress.excused) reconcile::look_again(p.again, left);
  c.say(state, std::move(progress.reason), std::move(progress.message));
}

void end_turn_of(ChannelPass& p, Subscriber& c) {
  const auto& turn = *c.turn();
  if (const auto why = c.reached ? std::string() : failure_in(c); !why.empty()) return c.end_turn(TurnResult::failed, why, p.s.now);
  // A rollback goes on by itself when the Cluster is back. Anything else must wait for a place in its wave again.
  if (c.sight == SubscriberSight::lost && !turn.rollback.value_or(false))
    return c.end_turn(TurnResult::skipped, "it was out of sight", p.s.now);
  if (c.sight != SubscriberSight::seen) return;
  if (!c.reached) return follow_change(p, c);
  if (is_soaking(p, c)) {
    const auto left = soak_left(p, c);
    if (left.count() > 0) reconcile::look_again(p.again, left);
    if (left.count() > 0 || !c.wave->checks.empty()) return c.say(SubscriberState::soaking, api::reason::soaking);
  }
  // The versions of a failed release may be tried again, and must soak then.
  const auto* record = turn.rollback.value_or(false) ? nullptr : last_record_of(p.status.history, turn.release);
  if (record != nullptr && has_failed(*record)) return;
  const bool stays = turn.control_plane == api::ControlPlaneOrder::stays;
  c.end_turn(TurnResult::complete,
             stays ? "the control plane stays at " + control_plane_heading(*c.cluster).str() + ": it can't go down" : std::string(),
             p.s.now);
}

}  // namespace

bool is_soaking(const ChannelPass& p, const Subscriber& c) {
  return c.is_in_turn() && c.reached && p.is_on_trial() && c.has(p.release()) && !p.has_ended(*c.wave);
}

std::chrono::seconds soak_left(const ChannelPass& p, const Subscriber& c) { return api::soak(*c.wave) - c.since(c.reached_time, p.s.now); }

void end_turns(ChannelPass& p) {
  for (auto& c : p.subscribers)
    if (c.wave != nullptr && c.is_in_turn()) end_turn_of(p, c);
}

}  // namespace endstate::channel
