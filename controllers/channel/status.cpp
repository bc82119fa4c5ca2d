// The channel's status: the counts of each wave, the Clusters that people should know of, and the conditions.
#include <algorithm>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/channel/pass.hpp"

namespace endstate::channel {
namespace {

namespace reason = api::reason;
using api::ChannelPhase, api::ChannelResult, api::SubscriberState, api::TurnResult, api::WaveGate, api::WavePhase;

// The parts before have named the Clusters that are changing or held.
void complete_state(const ChannelPass& p, Subscriber& c) {
  const auto* turn = c.turn();
  if (turn != nullptr && turn->result == TurnResult::failed) return c.say(SubscriberState::failed, reason::cluster_failed, turn->message);
  if (c.state == SubscriberState::blocked && c.sight == SubscriberSight::seen) return;
  if (c.is_on_way_back() && !c.run.behind.empty() && c.sight == SubscriberSight::seen)
    return c.say(SubscriberState::blocked, reason::not_taken_back, c.run.behind);
  const bool must_leave = p.keeps_failed_release(c);
  if (p.has_completed(c) && !must_leave) return c.say(SubscriberState::up_to_date);
  if (c.sight != SubscriberSight::seen)
    return c.say(SubscriberState::out_of_sight, reason::waiting_for_connection,
                 c.is_on_way_back() && c.is_in_turn() ? "it is unreachable, and is rolled back when it can be reached"
                 : c.sight == SubscriberSight::lost   ? "it is skipped, and is updated when it is back"
                                                      : "its wave waits for it for a while");
  if (c.next && c.next->result == TurnResult::complete) c.say(SubscriberState::waiting);
  if (!must_leave || c.state != SubscriberState::waiting) return;
  if (turn->rollback.value_or(false) && turn->result == TurnResult::complete)
    c.say(SubscriberState::blocked, reason::one_way, turn->message);
  else if (!turn->rollback.value_or(false) && is_empty(turn->previous))
    c.say(SubscriberState::blocked, reason::release_failed, "it had no versions before to which it could go back");
}

WavePhase phase_of(const ChannelPass& p, const api::Wave& wave, const api::WaveStatus& counts) {
  const auto& record = p.status.history.back();
  if (has_failed(record) && record.failed_wave == wave.name) return WavePhase::failed;
  if (p.has_ended(wave)) return WavePhase::complete;
  if (p.status.wave == wave.name && p.wait && p.wait->reason != reason::empty_wave && p.wait->reason != reason::progressing)
    return WavePhase::waiting_for_approval;
  const auto* own = p.record_of(wave);
  if (own == nullptr || own->start_time == WallTime{}) return WavePhase::pending;
  const bool all_have_it = counts.soaking + counts.updated + counts.failed + counts.skipped >= counts.clusters;
  return counts.soaking > 0 && all_have_it ? WavePhase::soaking : WavePhase::progressing;
}

void add_next_gate(const ChannelPass& p, const api::Wave& wave, api::WaveStatus& out) {
  if (!p.is_on_trial() || p.has_ended(wave)) return;
  const auto* own = p.record_of(wave);
  const bool is_before = has_gate(wave, WaveGate::before) && (own == nullptr || own->approved_before == WallTime{});
  if (!is_before && !has_gate(wave, WaveGate::after)) return;
  out.gate = is_before ? WaveGate::before : WaveGate::after;
  for (const auto* a : approvals_of(p, wave, *out.gate, api::ApprovalDecision::approve)) out.approved_by.push_back(a->spec.approved_by);
}

api::WaveStatus status_of(ChannelPass& p, const WaveState& wave) {
  api::WaveStatus out{.name = wave.spec->name, .clusters = std::ssize(wave.clusters)};
  for (auto* c : wave.clusters) {
    complete_state(p, *c);
    out.updating += c->busy && c->is_in_turn() ? 1 : 0;
    out.updated += c->state == SubscriberState::up_to_date ? 1 : 0;
    out.failed += c->state == SubscriberState::failed ? 1 : 0;
    out.skipped +=
        c->state == SubscriberState::left_out || (c->state == SubscriberState::out_of_sight && c->sight == SubscriberSight::lost) ? 1 : 0;
    p.status.updated += c->has(p.release()) && c->run.reached && !(c->is_on_way_back() && !c->run.behind.empty()) ? 1 : 0;
    if (!is_soaking(p, *c) || c->sight != SubscriberSight::seen) continue;
    ++out.soaking;
    const auto left = soak_left(p, *c);
    if (left.count() > 0) out.soak_end_time = std::max<WallTime>(out.soak_end_time, p.s.now + left);
  }
  out.phase = phase_of(p, *wave.spec, out);
  add_next_gate(p, *wave.spec, out);
  return out;
}

// Clusters that may not subscribe come last: their owners could make any number of them.
std::vector<api::SubscriberNote> notes_of(const ChannelPass& p) {
  std::vector<const Subscriber*> all;
  for (const auto& c : p.subscribers)
    if (c.state < SubscriberState::waiting) all.push_back(&c);
  std::ranges::stable_sort(all, {}, [](const Subscriber* c) { return std::pair(c->state, c->reason == reason::not_permitted); });
  all.resize(std::min(all.size(), api::max_subscriber_notes));
  std::vector<api::SubscriberNote> out;
  out.reserve(all.size());
  for (const auto* c : all) out.push_back(c->note());
  return out;
}

struct Verdict {
  ChannelPhase phase{};
  enum class Is : std::uint8_t { ready, working, stalled, resting } is{};
  Text reason;
  std::string message;
};

Verdict about(const Subscriber& c, ChannelPhase phase, Verdict::Is is) {
  return {phase, is, c.reason, "Cluster " + c.cluster->metadata.key().str() + ": " + c.message.str()};
}

const Subscriber* first_in(const std::vector<Subscriber*>& clusters, SubscriberState state) {
  const auto at = std::ranges::find(clusters, state, &Subscriber::state);
  return at == clusters.end() ? nullptr : *at;
}

// Returns the Cluster that isn't back yet and is worst off, or null. One that needs a person comes before one that a person has paused.
const Subscriber* slowest_on_way_back(const ChannelPass& p) {
  const auto rank = [](const Subscriber* c) { return std::tuple(c->state, c->reason == reason::paused, c->message.empty()); };
  const Subscriber* out = nullptr;
  for (const auto& c : p.subscribers) {
    const bool lingers = c.wave != nullptr && c.is_on_way_back() && (c.turn()->result != TurnResult::complete || !c.run.behind.empty());
    if (lingers && (out == nullptr || rank(&c) < rank(out))) out = &c;
  }
  return out;
}

std::string words_about(const Subscriber* c) {
  return c == nullptr || c->message.empty() ? "" : "; Cluster " + c->cluster->metadata.key().str() + ": " + c->message.str();
}

// A way back is over when every Cluster is back, whatever its record says.
Verdict verdict_on_way_back(const ChannelPass& p, const Subscriber& last) {
  const bool is_held = last.state <= SubscriberState::out_of_sight;
  const bool needs_person = last.state <= SubscriberState::blocked && !(last.reason == reason::paused);
  return {ChannelPhase::progressing, needs_person ? Verdict::Is::stalled : Verdict::Is::working,
          is_held ? last.reason : Text(reason::progressing),
          std::to_string(p.status.updated) + " of " + std::to_string(p.status.subscribers) + " clusters are back at " +
              release_text(p.release()) + words_about(&last)};
}

std::string exceptions_to_rollback(const ChannelPass& p) {
  const auto stays = [&](const Subscriber& c) { return c.wave != nullptr && p.keeps_failed_release(c); };
  const auto first = std::ranges::find_if(p.subscribers, stays);
  if (first == p.subscribers.end()) return {};
  const auto others = std::ranges::count_if(p.subscribers, stays) - 1;
  return ", except in Cluster " + first->cluster->metadata.key().str() + (first->message.empty() ? "" : " (" + first->message.str() + ")") +
         (others > 0 ? " and " + std::to_string(others) + " more" : "");
}

Verdict verdict_on_failure(const ChannelPass& p) {
  const auto& record = p.status.history.back();
  const bool is_rejected = !record.approvals.empty() && record.approvals.back().decision == api::ApprovalDecision::reject;
  const bool was_undone = record.failed_wave.empty();
  const auto why = is_rejected ? reason::release_rejected : was_undone ? reason::release_undone : reason::release_failed;
  const auto what = release_text(record.release) +
                    (was_undone ? " isn't released: " : " has failed in wave " + record.failed_wave.str() + ": ") + record.message.str();
  const std::string next = "Revert the edit, release other versions, or raise release.attempt to " + std::to_string(record.attempt + 1);
  if (record.result == ChannelResult::rolled_back)
    return {ChannelPhase::rolled_back, Verdict::Is::stalled, why, what + ". It is rolled back" + exceptions_to_rollback(p) + ". " + next};
  if (record.action == api::ChannelFailureAction::pause)
    return {ChannelPhase::failed, Verdict::Is::stalled, why, what + ". onFailure says Pause, so no Cluster goes back. " + next};
  if (is_paused(p.channel))
    return {ChannelPhase::failed, Verdict::Is::stalled, why,
            what + ". No Cluster goes back while the channel is paused: kubectl endstate release resume " + p.s.name.str()};
  const auto* last = slowest_on_way_back(p);
  return {ChannelPhase::rolling_back, Verdict::Is::working, reason::rolling_back, what + ". It is being rolled back" + words_about(last)};
}

Verdict verdict_on_completion(const ChannelPass& p) {
  constexpr auto phase = ChannelPhase::complete;
  if (p.stop) return {phase, Verdict::Is::stalled, p.stop->reason, p.stop->message};
  if (const auto* last = slowest_on_way_back(p)) return verdict_on_way_back(p, *last);
  for (const auto state : {SubscriberState::failed, SubscriberState::blocked})
    for (const auto& wave : p.waves)
      for (const auto* c : wave.clusters)
        if (c->state == state && !(c->reason == reason::paused)) return about(*c, phase, Verdict::Is::stalled);
  return {phase, Verdict::Is::ready, reason::release_complete,
          std::to_string(p.status.updated) + " of " + std::to_string(p.status.subscribers) + " clusters run " + release_text(p.release())};
}

Verdict verdict_on_wave(const ChannelPass& p) {
  constexpr auto phase = ChannelPhase::progressing;
  if (is_paused(p.channel))
    return {ChannelPhase::paused, Verdict::Is::resting, reason::paused,
            "spec.paused or the annotation endstate.dev/paused says so: kubectl endstate release resume " + p.s.name.str()};
  if (p.stop) return {phase, Verdict::Is::stalled, p.stop->reason, p.stop->message};
  if (p.wait) return {phase, p.wait_needs_person ? Verdict::Is::stalled : Verdict::Is::working, p.wait->reason, p.wait->message};
  if (const auto* last = p.is_on_trial() ? nullptr : slowest_on_way_back(p)) return verdict_on_way_back(p, *last);
  const auto at =
      static_cast<std::size_t>(std::ranges::find(p.status.waves, p.status.wave, &api::WaveStatus::name) - p.status.waves.begin());
  const auto& counts = p.status.waves[at];
  const auto what = "wave " + counts.name.str() + ": " + std::to_string(counts.updated + counts.soaking) + " of " +
                    std::to_string(counts.clusters) + " clusters have " + release_text(p.release());
  if (counts.updating == 0) {
    if (const auto* c = first_in(p.waves[at].clusters, SubscriberState::blocked))
      return about(*c, phase,
                   c->reason == reason::paused || c->reason == reason::unwell_with_release ? Verdict::Is::working : Verdict::Is::stalled);
    if (const auto* c = first_in(p.waves[at].clusters, SubscriberState::out_of_sight); c != nullptr && counts.soaking == 0)
      return about(*c, phase, Verdict::Is::working);
  }
  if (counts.phase != WavePhase::soaking) return {phase, Verdict::Is::working, reason::progressing, what};
  return {phase, Verdict::Is::working, reason::soaking,
          what + (counts.soak_end_time == WallTime{} ? ", and are being checked"
                                                     : ", and soak until " + reconcile::format_rfc3339(counts.soak_end_time))};
}

}  // namespace

void describe_channel(ChannelPass& p) {
  auto& status = p.status;
  status.observed_generation = p.channel.metadata.generation;
  status.release_hash = p.s.release_hash;
  status.subscribers = status.updated = 0;
  status.waves.clear();
  for (const auto& wave : p.waves) {
    status.waves.push_back(status_of(p, wave));
    status.subscribers += status.waves.back().clusters;
  }
  status.clusters = notes_of(p);
  const auto verdict = p.is_in_flight() ? verdict_on_wave(p) : has_failed(p.record()) ? verdict_on_failure(p) : verdict_on_completion(p);
  status.phase = verdict.phase;
  const auto set = [&](std::string_view type, bool holds, const Text& why, const std::string& message) {
    reconcile::set_condition(status.conditions,
                             {.type = type,
                              .status = holds ? api::ConditionStatus::true_ : api::ConditionStatus::false_,
                              .reason = why,
                              .message = message,
                              .last_transition_time = p.s.now,
                              .observed_generation = status.observed_generation},
                             p.s.now);
  };
  const auto* before = reconcile::find_condition(p.channel.status.conditions, api::condition::ready);
  const bool works = verdict.is == Verdict::Is::working, is_stalled = verdict.is == Verdict::Is::stalled;
  const bool calls = (is_stalled && !has_failed(p.record())) || verdict.reason == reason::waiting_for_approval;
  if (calls && (before == nullptr || !(before->reason == verdict.reason)))
    p.note(is_stalled, verdict.reason, status.wave.str(), verdict.message);
  set(api::condition::ready, verdict.is == Verdict::Is::ready, verdict.reason, verdict.message);
  set(api::condition::reconciling, works, verdict.reason, works ? verdict.message : "");
  set(api::condition::stalled, is_stalled, is_stalled ? verdict.reason : Text(reason::not_stalled), is_stalled ? verdict.message : "");
  set(api::condition::paused, is_paused(p.channel), is_paused(p.channel) ? reason::paused : reason::progressing, "");
}

}  // namespace endstate::channel
