// Whether the release has failed, and how far it may go: which waves are open, and what the present one waits for.
#include <algorithm>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/channel/pass.hpp"

namespace endstate::channel {
namespace {

using api::ApprovalDecision, api::ChannelResult, api::WaveGate;

api::WaveRecord& own_record(ChannelPass& p, const api::Wave& wave) {
  auto& all = p.record().waves;
  if (const auto at = std::ranges::find(all, wave.name, &api::WaveRecord::name); at != all.end()) return *at;
  if (all.size() >= 2 * api::max_channel_waves)  // the waves were renamed again and again
    std::erase_if(all, [&](const auto& r) { return std::ranges::count(p.channel.spec.waves, r.name, &api::Wave::name) == 0; });
  return all.emplace_back(api::WaveRecord{.name = wave.name});
}

bool is_passed(const api::WaveRecord* record, WaveGate gate) {
  return record != nullptr && (gate == WaveGate::before ? record->approved_before : record->approved_after) != WallTime{};
}

std::string gate_text(const api::Wave& wave, WaveGate gate) {
  return (gate == WaveGate::before ? "the beginning of wave " : "going on after wave ") + wave.name.str();
}

// ---- failures ----

void fail_release(ChannelPass& p, std::string_view reason, const Text& wave, const std::string& why) {
  auto& record = p.record();
  record.result = ChannelResult::failed;
  record.end_time = p.s.now;
  record.failed_wave = wave;
  record.message = why;
  p.note(true, reason, "Release", release_text(record.release) + " has failed in wave " + wave.str() + ": " + why);
}

void look_for_rejection(ChannelPass& p) {
  for (const auto& wave : p.channel.spec.waves)
    for (const auto gate : {WaveGate::before, WaveGate::after}) {
      if (!has_gate(wave, gate) || is_passed(p.record_of(wave), gate)) continue;
      const auto rejections = approvals_of(p, wave, gate, ApprovalDecision::reject);
      if (rejections.empty()) continue;
      const auto& spec = rejections.front()->spec;
      record_approval(p, *rejections.front());
      return fail_release(
          p, api::reason::release_rejected, wave.name,
          spec.approved_by.str() + " has rejected " + gate_text(wave, gate) + (spec.comment.empty() ? "" : ": " + spec.comment.str()));
    }
}

void count_failures(ChannelPass& p) {
  std::int64_t all = 0, failed = 0;
  const Subscriber* last = nullptr;
  for (const auto& wave : p.waves)
    for (const auto* c : wave.clusters) {
      ++all;
      if (p.has_failed_now(*c)) ++failed, last = c;
    }
  if (failed <= api::scaled(p.channel.spec.on_failure.max_clusters.value_or(api::IntOrPercent{}), all, false)) return;
  fail_release(p, api::reason::release_failed, last->wave->name,
               "Cluster " + last->cluster->metadata.key().str() + ": " + last->turn()->message.str() +
                   (failed > 1 ? " (and " + std::to_string(failed - 1) + " more have failed)" : ""));
}

// What can't be taken back is refused before the first Cluster has it, and not when its wave comes.
std::optional<ChannelProblem> one_way_anywhere(const ChannelPass& p) {
  if (p.channel.spec.release.one_way.value_or(false) || p.release().control_plane.empty()) return std::nullopt;
  for (const auto& c : p.subscribers) {
    const auto why =
        c.wave != nullptr && follows(*c.cluster) && !c.has(p.release()) ? p.versions.misfit(c, p.release(), false, false) : std::nullopt;
    if (why && why->reason == api::reason::one_way)
      return ChannelProblem{why->reason, "Cluster " + c.cluster->metadata.key().str() + ": " + why->message};
  }
  return std::nullopt;
}

// ---- waves ----

// Returns whether the release may go through.
bool pass_gate(ChannelPass& p, const api::Wave& wave, WaveGate gate) {
  if (!p.is_on_trial() || !has_gate(wave, gate) || is_passed(p.record_of(wave), gate)) return true;
  const auto given = approvals_of(p, wave, gate, ApprovalDecision::approve);
  const auto needed = count(*wave.approval);
  if (std::ssize(given) < needed) {
    p.wait_needs_person = p.unenforced.has_value();
    p.wait = p.unenforced.value_or(ChannelProblem{api::reason::waiting_for_approval,
                                                  gate_text(wave, gate) + " has " + std::to_string(given.size()) + " of " +
                                                      std::to_string(needed) + " approvals by the group " + wave.approval->group.str() +
                                                      ": kubectl endstate release approve " + p.s.name.str()});
    return false;
  }
  std::string names;
  for (const auto* approval : given) {
    record_approval(p, *approval);
    names.append(names.empty() ? "" : ", ").append(approval->spec.approved_by.view());
  }
  auto& record = own_record(p, wave);
  (gate == WaveGate::before ? record.approved_before : record.approved_after) = p.s.now;
  p.note(false, api::reason::gate_passed, std::string(reconcile::name_of(gate)) + "/" + wave.name.str(),
         gate_text(wave, gate) + " of " + release_text(p.release()) + " is approved by " + names);
  return true;
}

// The first revision of a set is complete at once, so the turn of a new Cluster may end before it has a machine.
bool awaits_first_machine(ChannelPass& p, const Subscriber& c) {
  const auto wants_machines = [&](const auto* set) {
    return api::replicas(*set) > 0 && (follows(*set) ? !is_witness(*set) : gets_number(*c.cluster, *set) && !is_witness_of_number(*set));
  };
  if (!p.has_completed(c) || std::ranges::none_of(c.sets, wants_machines)) return false;
  const auto left = api::progress_deadline(*c.wave) - c.since(c.turn()->end_time, p.s.now);
  if (left.count() > 0) reconcile::look_again(p.again, left);
  return left.count() > 0;
}

// A way back doesn't wait for a Cluster that can't begin: the others need it more.
bool holds_wave(const ChannelPass& p, const Subscriber& c) {
  if (p.has_failed_now(c) || c.sight == SubscriberSight::lost) return false;
  if (p.has_completed(c)) return is_in_doubt(p, c);
  if (!p.ahead_of(c, p.release()).empty()) return false;
  if (p.is_on_trial()) return true;
  return pause_in(c).empty() &&
         (c.has(p.release()) ? c.state != api::SubscriberState::blocked : !p.versions.misfit(c, p.release(), true, true));
}

bool is_done(ChannelPass& p, const WaveState& wave) {
  if (std::ranges::any_of(wave.clusters, [&](const auto* c) { return holds_wave(p, *c); })) return false;
  const auto untried = p.is_on_trial() && !wave.spec->optional.value_or(false) ? untried_in(p, wave) : std::string();
  if (untried.empty()) return true;
  if (std::ranges::any_of(wave.clusters, [&](const auto* c) { return awaits_first_machine(p, *c); })) {
    p.wait = ChannelProblem{api::reason::progressing, "wave " + wave.spec->name.str() + " waits for its machines to be Ready"};
    return false;
  }
  p.wait_needs_person = true;
  p.wait = ChannelProblem{
      api::reason::empty_wave,
      "wave " + wave.spec->name.str() +
          (wave.clusters.empty() ? " selects no subscriber: subscribe Clusters (channelRef and fromChannel), correct its clusterSelector"
                                 : " has no Cluster on which " + untried + " was tried: look at its Clusters") +
          ", or mark it `optional: true`"};
  return false;
}

// Returns whether the wave has ended.
bool advance(ChannelPass& p, WaveState& wave) {
  const auto& spec = *wave.spec;
  if (p.status.wave.empty()) p.status.wave = spec.name;
  if (is_paused(p.channel) || p.stop || !pass_gate(p, spec, WaveGate::before)) return false;
  if (auto& record = own_record(p, spec); record.start_time == WallTime{}) {
    record.start_time = p.s.now;
    p.note(false, api::reason::wave_started, spec.name.str(), "wave " + spec.name.str() + " of " + release_text(p.release()) + " begins");
  }
  wave.open = true;
  if (!is_done(p, wave) || !pass_gate(p, spec, WaveGate::after)) return false;
  auto& record = own_record(p, spec);
  record.end_time = p.s.now;
  record.clusters = std::ranges::count_if(wave.clusters, [&](const auto* c) { return p.has_completed(*c); });
  return true;
}

}  // namespace

void judge_release(ChannelPass& p) {
  if (p.is_on_trial()) look_for_rejection(p);
  if (p.is_on_trial()) count_failures(p);
  auto& record = p.record();
  if (has_failed(record)) {
    const auto action = record.undone.value_or(false) ? api::ChannelFailureAction::rollback_all : api::action(p.channel.spec.on_failure);
    if (record.action && action < *record.action) record.result = ChannelResult::failed;  // more Clusters must go back
    record.action = action;
    p.status.wave = record.failed_wave;
    p.stop.reset();
    return;
  }
  if (auto problem = p.unresolved ? p.unresolved : p.versions.problem_of(p.release())) p.stop = std::move(problem);
  if (!p.stop && p.is_on_trial() && record.waves.empty()) p.stop = one_way_anywhere(p);
}

void advance_waves(ChannelPass& p) {
  if (has_failed(p.record())) return;
  p.status.wave = {};
  bool all_ended = true;
  for (auto& wave : p.waves) {
    wave.open = p.has_ended(*wave.spec);
    if (wave.open || (!all_ended && p.is_on_trial())) continue;
    if (advance(p, wave)) {
      if (all_ended) p.status.wave = {};
    } else {
      all_ended = false;
    }
  }
  if (!all_ended || !p.is_in_flight()) return;
  p.status.wave = {};
  p.record().result = ChannelResult::complete;
  p.record().end_time = p.s.now;
  p.note(false, api::reason::release_complete, "Release", release_text(p.release()) + " is complete");
}

}  // namespace endstate::channel
