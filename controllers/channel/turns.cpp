// Which Cluster gets which versions now. A Cluster is owed one of three things:
//
//   the release            if its wave is open
//   what it had before     if it has versions that were taken back, or that have failed and onFailure takes it back
//   the last complete one  if it has joined since, or has missed it
//
// Forward it needs a free place in its wave. Its way back waits for nothing: also a Cluster that is paused or out of sight gets that turn
// at once, so that it goes back by itself as soon as it can.
#include <algorithm>
#include <span>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/channel/given.hpp"
#include "controllers/channel/pass.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"

namespace endstate::channel {
namespace {

using api::ReleaseContent, api::SubscriberState, api::TurnResult;

struct Debt {
  enum class Kind : std::uint8_t { release, taking_back, catching_up } kind{};
  const ReleaseContent* versions = nullptr;  // null: nothing is owed
};

bool lacks_release(const ChannelPass& p, const Subscriber& c) {
  if (!c.has(p.release())) return true;
  const auto result = c.turn()->result;
  return result != TurnResult::none && !p.has_completed(c) && !p.has_failed_now(c);
}

// A turn that a later release has replaced stands still. Its machines may have versions from before it that were undone.
bool is_stuck_on_undone(const ChannelPass& p, const Subscriber& c, const api::ReleaseRecord& of_turn) {
  if (of_turn.result != api::ChannelResult::superseded || c.is_on_way_back() || c.run.reached) return false;
  const auto* running = last_record_of(p.status.history, running_in(c));
  return running != nullptr && running->undone.value_or(false);
}

// Returns null if the Cluster keeps the versions of its turn.
const ReleaseContent* versions_to_return_to(const ChannelPass& p, const Subscriber& c) {
  const auto* turn = c.turn();
  const auto& history = p.status.history;
  const auto* record = turn != nullptr ? last_record_of(history, turn->release) : nullptr;
  if (record == nullptr) return nullptr;
  const auto* good = last_complete(history);
  if (good != nullptr && !c.has(good->release) && is_stuck_on_undone(p, c, *record)) return &good->release;
  if (!is_condemned(*record) || !is_to_be_taken_back(*turn, *record)) return nullptr;
  if (good != nullptr && record->undone.value_or(false)) return &good->release;
  const bool has_nothing_to_return_to = is_empty(turn->previous) && !turn->cluster_class && !turn->kubernetes_version;
  return c.is_on_way_back() || has_nothing_to_return_to || same_versions(turn->previous, turn->release) ? nullptr : &turn->previous;
}

Debt debt_to(const ChannelPass& p, const WaveState& wave, const Subscriber& c) {
  if (wave.open && !p.stop) return {Debt::Kind::release, lacks_release(p, c) ? &p.release() : nullptr};
  if (const auto* versions = versions_to_return_to(p, c)) return {Debt::Kind::taking_back, versions};
  const auto* good = last_complete(p.status.history);
  if (good == nullptr || good == &p.status.history.back()) return {};
  const auto* turn = c.turn();
  const bool has_missed =
      turn == nullptr || (c.has(good->release) ? turn->result == TurnResult::skipped : turn->start_time < good->start_time);
  return {Debt::Kind::catching_up, has_missed && !c.has(p.release()) ? &good->release : nullptr};
}

// A Cluster may have been away while its versions failed or were undone. It has no turn that says so.
bool goes_back_on_joining(const ChannelPass& p, const Subscriber& c, const ReleaseContent& versions) {
  if (c.turn() != nullptr) return false;
  const auto* own = last_record_of(p.status.history, running_in(c));
  const auto* good = last_completion_of(p.status.history, versions);
  return own != nullptr && good != nullptr && (own->undone.value_or(false) || (has_failed(*own) && good < own));
}

// A Cluster that only catches up with versions that have completed before doesn't go back to them, and so keeps to freezes.
bool is_rollback(const ChannelPass& p, const Subscriber& c, const Debt& debt) {
  if (debt.kind == Debt::Kind::taking_back || goes_back_on_joining(p, c, *debt.versions)) return true;
  if (debt.kind == Debt::Kind::catching_up || c.turn() == nullptr) return false;
  if (c.has(p.release()) || !p.status.history.back().way_back.value_or(false)) return false;
  if (const auto* own = last_record_of(p.status.history, c.turn()->release); own != nullptr && is_condemned(*own)) return true;
  const auto is_completion = [&](const auto& r) {
    return r.result == api::ChannelResult::complete && same_versions(r.release, p.release());
  };
  const auto first = std::ranges::find_if(p.status.history, is_completion);
  return first == p.status.history.end() || c.turn()->start_time >= first->start_time;
}

// Returns where the Cluster would go back to: the last versions that it had, and that no failure or newer release has cut short.
ReleaseContent way_back_of(const ChannelPass& p, const Subscriber& c) {
  const auto* turn = c.turn();
  if (turn == nullptr) {
    auto running = running_in(c);
    const auto* good = way_back_from(p.status.history, p.release());
    const bool is_of_channel = is_empty(running) || last_record_of(p.status.history, running) != nullptr;
    return good != nullptr && is_of_channel ? good->release : running;
  }
  const auto& history = p.status.history;
  const bool is_good = last_completion_of(history, turn->release) != nullptr || last_record_of(history, turn->release) == nullptr;
  return turn->rollback.value_or(false) || (is_good && c.run.reached && turn->result != TurnResult::failed) ? turn->release
                                                                                                            : turn->previous;
}

// Says whether a first turn disturbs nothing: the Cluster is still to be created, or runs these versions.
bool changes_nothing(const Subscriber& c, const ReleaseContent& versions) {
  if (c.turn() != nullptr) return false;
  const auto& plane = c.cluster->status.control_plane.package_version;
  if (follows(*c.cluster) && !plane.empty() && !(plane == versions.control_plane)) return false;
  const bool is_created = !plane.empty() || c.cluster->spec.control_plane.type != api::ControlPlaneType::hosted;
  if ((is_created && would_change_class(*c.cluster, versions)) || would_change_number(c, versions)) return false;
  if (addons::lacking_addon(*c.cluster, versions.addons) != nullptr && !has_no_nodes(*c.cluster)) return false;
  return std::ranges::all_of(c.sets, [&](const api::MachineSet* set) {
    const auto& has = set->status.channel;
    if (!has || set->status.replicas == 0) return true;
    return has->reached &&
           std::ranges::all_of(has->packages, [&](const auto& slot) { return std::ranges::count(versions.packages, slot) > 0; });
  });
}

// Says whether only the places of its wave may keep the Cluster from getting the versions. If not, the subscriber is told why.
bool is_ready_for(const ChannelPass& p, Subscriber& c, const Debt& debt) {
  const auto refuse = [&](SubscriberState state, ChannelProblem why) {
    c.say(state, why.reason, why.message);
    c.refusal = std::move(why);
    return false;
  };
  const auto& versions = *debt.versions;
  if (c.turn() == nullptr) {
    if (!is_running_known(c)) return false;
    const bool has_newer_number = would_change_number(c, versions) && cluster::older(versions.kubernetes_version, c.number);
    if (const auto newer = has_newer_number ? c.number.str() : p.ahead_of(c, versions); !newer.empty())
      return refuse(SubscriberState::left_out,
                    {api::reason::ahead_of_release, "the Cluster runs " + newer + ", which is newer than " + release_text(versions) +
                                                        ": it stays as it is until a release has caught up"});
  }
  const bool may_be_one_way = debt.kind != Debt::Kind::release || p.channel.spec.release.one_way.value_or(false);
  const bool rollback = is_rollback(p, c, debt);
  if (auto why = p.versions.misfit(c, versions, rollback, may_be_one_way)) return refuse(SubscriberState::blocked, std::move(*why));
  if (rollback) return true;
  const auto pause = pause_in(c);
  if (!pause.empty()) c.say(SubscriberState::blocked, api::reason::paused, pause);
  return pause.empty() && c.sight == SubscriberSight::seen;
}

std::string why_taken_back(const ChannelPass& p, const Subscriber& c) {
  const auto& turn = *c.turn();
  const auto& record = *last_record_of(p.status.history, turn.release);
  if (!is_condemned(record)) return release_text(turn.release) + " was replaced, and what ran before it was rolled back";
  return release_text(turn.release) + (record.failed_wave.empty() ? " was rolled back" : " has failed") +
         (turn.result == TurnResult::failed ? " here: " + turn.message.str() : "");
}

// Returns when the Cluster first got versions that are on trial again, or nothing. The turn that has taken them back doesn't say when that
// was, so the beginning of the wave stands for it.
WallTime first_attempt_in(const ChannelPass& p, const Subscriber& c, const ReleaseContent& versions) {
  const auto* turn = c.turn();
  if (turn == nullptr) return {};
  if (c.has(versions) && !turn->rollback.value_or(false)) return judged_since(*turn);
  const auto& history = p.status.history;
  if (last_completion_of(history, versions) != nullptr) return {};
  for (const auto& record : std::span(history).first(history.size() - 1)) {
    const auto wave = std::ranges::find(record.waves, c.wave->name, &api::WaveRecord::name);
    if (same_versions(record.release, versions) && wave != record.waves.end() && wave->start_time != WallTime{} &&
        turn->start_time >= wave->start_time)
      return wave->start_time;
  }
  return {};
}

void begin_turn(ChannelPass& p, Subscriber& c, const Debt& debt) {
  const bool rollback = is_rollback(p, c, debt);
  api::ChannelTurn turn{.name = p.s.name,
                        .wave = c.wave->name,
                        .release = *debt.versions,
                        .previous = debt.kind == Debt::Kind::taking_back ? ReleaseContent() : way_back_of(p, c),
                        .rollback = rollback ? std::optional(true) : std::nullopt,
                        .control_plane = p.versions.order_of(c, *debt.versions, rollback),
                        .start_time = p.s.now};
  if (!rollback) turn.first_attempt_time = first_attempt_in(p, c, turn.release);
  if (c.has(turn.release)) turn.previous = c.turn()->previous;
  give_class_and_number(p, c, turn);
  if (debt.kind == Debt::Kind::taking_back) turn.message = why_taken_back(p, c);
  c.next = std::move(turn);
  c.run = {};
  c.busy = true;
  if (const auto pause = pause_in(c); !pause.empty()) return c.say(SubscriberState::blocked, api::reason::paused, pause);
  c.say(rollback ? SubscriberState::rolling_back : SubscriberState::updating,
        rollback ? api::reason::rolling_back : api::reason::progressing);
}

bool takes_place(const Subscriber* c) { return c->busy && !c->is_on_way_back(); }

// Returns whether Clusters of the wave are still being taken back, or are about to be.
bool serve_wave(ChannelPass& p, const WaveState& wave) {
  const auto size = std::ssize(wave.clusters);
  auto places = std::max<std::int64_t>(1, api::scaled(api::max_concurrent(*wave.spec), size, false)) -
                std::ranges::count_if(wave.clusters, takes_place);
  std::vector<std::pair<Subscriber*, Debt>> line;
  bool goes_on = false;
  for (auto* c : wave.clusters) {
    auto debt = debt_to(p, wave, *c);
    goes_on = goes_on || (c->busy && c->is_in_turn() && c->is_on_way_back() && c->state != SubscriberState::blocked);
    if (debt.versions == nullptr) {
      // People should learn what will hold a wave before it comes.
      if (p.is_in_flight() && !p.stop && !c->has(p.release()) && c->state == SubscriberState::waiting)
        is_ready_for(p, *c, {Debt::Kind::release, &p.release()});
      // A set may be added or edited after the turn of its Cluster.
      if (p.record().result == api::ChannelResult::complete && p.has_completed(*c) && (c->refusal = lack_of(*c, p.release())))
        c->say(SubscriberState::blocked, c->refusal->reason, c->refusal->message);
      continue;
    }
    const bool is_ready = is_ready_for(p, *c, debt);
    goes_on = goes_on || (is_ready && debt.kind == Debt::Kind::taking_back);
    // The end of a turn is stored before the next one begins, so that its cause can be read.
    if (is_ready && !c->next && !is_paused(p.channel)) line.emplace_back(c, debt);
  }
  for (const auto& [c, debt] : line) {
    const bool needs_place = !takes_place(c) && !is_rollback(p, *c, debt) && !changes_nothing(*c, *debt.versions);
    if (needs_place && places <= 0) continue;
    places -= needs_place ? 1 : 0;
    begin_turn(p, *c, debt);
  }
  return goes_on;
}

}  // namespace

void give_turns(ChannelPass& p) {
  bool is_taking_back = false;
  for (const auto& wave : p.waves) is_taking_back = serve_wave(p, wave) || is_taking_back;
  auto& record = p.record();
  if (is_taking_back || record.result != api::ChannelResult::failed || record.action == api::ChannelFailureAction::pause) return;
  record.result = api::ChannelResult::rolled_back;
  record.end_time = p.s.now;
  p.note(true, api::reason::rolled_back, "Release", release_text(record.release) + " is rolled back wherever that is possible now");
}

}  // namespace endstate::channel
