#include "controllers/machine_set/status.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/machine_set/channel/channel.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/model/consent.hpp"

namespace endstate::machine_set {
namespace {

using api::ConditionStatus, api::RolloutPhase;
using std::chrono::seconds;

std::optional<Problem> held_by_drain(const Facts& facts) {
  if (!facts.held) return std::nullopt;
  const auto& m = *facts.held;
  const auto& by = m.status.blocked_by;
  return Problem{api::reason::drain_held,
                 "the drain of machine " + m.metadata.name.str() + " is held: " + held_drain(m.status)->message.str(),
                 by ? by->kind : Text("Machine"), by ? by->name : m.metadata.name};
}

// Only when nothing else is under way. Without a goal, a host that has the revision counts, too: it uses up maxUnavailable.
std::optional<Problem> held_by_maintenance(const Facts& facts, const Text& goal) {
  const auto f = std::ranges::find_if(facts.live, [&](const MachineFact& x) {
    return x.verdict.in_maintenance && x.has_host && (goal.empty() ? !x.steady || x.cordoned : !(x.machine->status.revision == goal));
  });
  if (f == facts.live.end() || !facts.deleting.empty() || std::ranges::any_of(facts.live, &MachineFact::in_flight)) return std::nullopt;
  return host_in_maintenance(f->machine->status.host_ref->name,
                             goal.empty() ? "counts in rollout.maxUnavailable" : "gets the revision afterwards");
}

class MachineSetStatusWriter {
 public:
  MachineSetStatusWriter(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, RolloutPlan rollout,
                         const Findings& findings)
      : s_(s),
        revisions_(revisions),
        facts_(facts),
        rollout_(std::move(rollout)),
        findings_(findings),
        replicas_(api::replicas(s.set->spec)) {}

  NewStatus run() {
    auto& st = out_.status;
    st.observed_generation = s_.set->metadata.generation;
    st.replicas = facts_.total();
    st.ready_replicas = facts_.ready;
    st.available_replicas = facts_.available;
    st.up_to_date_replicas = std::count_if(facts_.live.begin(), facts_.live.end(),
                                           [&](const MachineFact& f) { return f.settled && f.revision == revisions_.update; });
    // A set that stands still keeps what it knew, and fixes no guess: its machines may still be being restored.
    const bool stands = (findings_.paused && !rollout_.status.aborted_in_pause.value_or(false)) || !s_.cluster.sight.seen;
    if (!stands || !s_.set->status.current_revision.empty()) st.current_revision = rollout_.current;
    st.desired_replicas = findings_.paused ? s_.set->status.desired_replicas : replicas_;
    st.timeouts_hash = findings_.in_place.timeouts_hash;
    st.update_revision = revisions_.update;
    st.rejected_revisions = std::move(rollout_.rejected);
    st.rollout = std::move(rollout_.status);
    st.rollout->message = cut(st.rollout->message, 1024);
    st.rollout->blocked_by = blocked_by();
    if (const auto& old = s_.set->status.rollout; old && old->blocked_by && !st.rollout->blocked_by)
      st.rollout->last_progress_time = s_.now;
    st.selector = selector_text(s_.set->spec.selector.match_labels);
    st.history = std::move(rollout_.history);
    st.handled = std::move(rollout_.handled);
    st.channel = channel_status(s_, revisions_, facts_, st);
    deadline();
    conditions();
    return std::move(out_);
  }

 private:
  bool is_in_progress() const {
    const auto phase = out_.status.rollout->phase;
    return phase == RolloutPhase::progressing || phase == RolloutPhase::rolling_back;
  }

  // Returns what blocks the rollout: the API server, the set's own maxUnavailable, the guard's refusal for the first waiting machine, or
  // what the rollout itself waits for.
  std::optional<api::BlockedBy> blocked_by() const {
    std::optional<Problem> problem = findings_.refusal ? findings_.refusal : findings_.updates.held;
    if (problem && problem->kind == "MachineSet" && problem->reason == api::reason::max_unavailable)
      problem = held_by_maintenance(facts_, {}).value_or(*problem);
    if (facts_.held) problem = held_by_drain(facts_);
    if (!problem && is_in_progress()) problem = refusal();
    if (!problem && rollout_.last_step && is_in_progress()) problem = held_by_maintenance(facts_, revisions_.update);
    if (!problem && rollout_.stalled && !rollout_.stalled->kind.empty()) problem = rollout_.stalled;
    if (!problem && rollout_.waiting && !rollout_.waiting->kind.empty()) problem = rollout_.waiting;
    if (!problem) return std::nullopt;
    api::BlockedBy out{
        .kind = problem->kind, .name = problem->name, .reason = problem->reason, .message = cut(problem->message, 1024), .since = s_.now};
    const auto& old = s_.set->status.rollout;
    if (old && old->blocked_by && old->blocked_by->kind == out.kind && old->blocked_by->name == out.name &&
        old->blocked_by->reason == out.reason)
      out.since = old->blocked_by->since;
    return out;
  }
  std::optional<Problem> refusal() const {
    for (const auto& f : facts_.live) {
      const auto& by = f.machine->status.blocked_by;
      if (!by || f.in_flight || f.settled || !f.has_node) continue;
      return Problem{by->reason, "machine " + f.machine->metadata.name.str() + ": " + by->message.str(), by->kind, by->name};
    }
    return std::nullopt;
  }

  // Reports a rollout that makes no progress. A closed budget doesn't count, because it isn't the rollout's fault, and blockedBy shows it.
  void deadline() {
    const auto& st = *out_.status.rollout;
    const bool is_excused = st.blocked_by && st.blocked_by->kind != "MachineSet" && st.blocked_by->kind != "HostAssignment";
    if (findings_.paused || findings_.deleting || !is_in_progress() || is_excused) return;
    const auto limit = api::progress_deadline(s_.set->spec.rollout);
    const auto waited = s_.since(st.last_progress_time);
    if (waited < limit) {
      out_.again = limit - waited;
      return;
    }
    late_ = Problem{api::reason::progress_deadline_exceeded,
                    "no machine has made progress for " + reconcile::format_duration(limit) + ": " +
                        (st.blocked_by ? st.blocked_by->message.str() : st.message.str()),
                    {},
                    {}};
  }

  // That ends by itself, and else the Cluster is Stalled. Tools give up on an object that is.
  bool waits_for_control_plane() const { return findings_.blocked && findings_.blocked->reason == api::reason::waiting_for_control_plane; }

  std::optional<Problem> stalled() const {
    if (findings_.blocked && !waits_for_control_plane()) return findings_.blocked;
    if (rollout_.stalled) return rollout_.stalled;
    if (facts_.held) return held_by_drain(facts_);
    if (findings_.replicas.problem) return findings_.replicas.problem;
    if (s_.channel && s_.channel->unsubscribed && s_.channel->unsubscribed->reason == api::reason::not_in_release)
      return s_.channel->unsubscribed;
    return late_;
  }

  void conditions() {
    const auto problem = stalled();
    const auto phase = out_.status.rollout->phase;
    const bool scaling_up = facts_.live_count()<replicas_, scaling_down = facts_.total()> replicas_;
    const bool ready = !findings_.deleting && phase == RolloutPhase::complete && !rollout_.waiting && facts_.live_count() == replicas_ &&
                       !scaling_down && facts_.available >= replicas_ && rollout_.current == revisions_.update &&
                       findings_.in_place.behind == 0;
    const auto why = not_ready(problem, scaling_up, scaling_down);
    set("Ready", ready, ready ? Problem{api::reason::ready, count_text(), {}, {}} : why);
    const bool works = !ready && !problem && !findings_.paused;
    set("Reconciling", works, works ? why : Problem{ready ? Text(api::reason::ready) : why.reason, "", {}, {}});
    set("Stalled", problem.has_value(), problem.value_or(Problem{api::reason::not_stalled, "", {}, {}}));
    const bool enough = facts_.available >= replicas_ - allowed_unavailable(s_.set->spec.rollout, replicas_);
    set("Available", enough, {enough ? api::reason::available : api::reason::not_available, count_text(), {}, {}});
    rolling_out(phase);
    set("ScalingUp", scaling_up, {scaling_up ? api::reason::scaling_up : api::reason::not_scaling_up, scale_text(scaling_up), {}, {}});
    set("ScalingDown", scaling_down,
        {scaling_down ? api::reason::scaling_down : api::reason::not_scaling_down, scale_text(scaling_down), {}, {}});
    const bool new_ = out_.status.up_to_date_replicas == facts_.live_count() && facts_.live_count() >= replicas_;
    set("UpToDate", new_, {new_ ? api::reason::up_to_date : api::reason::not_up_to_date, "", {}, {}});
    if (findings_.refusal) set("ReplicaFailure", true, *findings_.refusal);
    if (const auto& c = s_.channel)
      set(api::condition::subscribed, !c->unsubscribed,
          c->unsubscribed.value_or(Problem{api::reason::subscribed, c->release.str(), {}, {}}));
    if (findings_.paused) set("Paused", true, {api::reason::paused, paused_text(), {}, {}});
  }

  Problem not_ready(const std::optional<Problem>& problem, bool scaling_up, bool scaling_down) const {
    const auto& st = *out_.status.rollout;
    if (findings_.deleting) return {api::reason::deleting, std::to_string(facts_.total()) + " machines are left", {}, {}};
    if (findings_.paused) return {api::reason::paused, paused_text(), {}, {}};
    if (problem) return *problem;
    if (waits_for_control_plane()) return *findings_.blocked;
    if (findings_.refusal) return *findings_.refusal;
    if (rollout_.waiting) return *rollout_.waiting;
    if (st.phase == RolloutPhase::rolling_back) return {api::reason::rolling_back, st.message.str(), {}, {}};
    if (st.phase != RolloutPhase::complete) return {api::reason::rolling_out, st.message.str(), {}, {}};
    if (scaling_up) return {api::reason::scaling_up, count_text(), {}, {}};
    if (scaling_down) return {api::reason::scaling_down, scale_text(true), {}, {}};
    if (const auto behind = findings_.in_place.behind; behind > 0)
      return {api::reason::not_up_to_date, std::to_string(behind) + " machines are getting the template's settings in place", {}, {}};
    return {api::reason::not_available, count_text() + turn_text(), {}, {}};
  }

  void rolling_out(RolloutPhase phase) {
    const auto& st = *out_.status.rollout;
    if (phase == RolloutPhase::complete || phase == RolloutPhase::rolled_back)
      return set("RollingOut", false,
                 {phase == RolloutPhase::complete ? api::reason::not_rolling_out : api::reason::rolled_back, st.message.str(), {}, {}});
    std::string_view reason = api::reason::rolling_out;
    if (phase == RolloutPhase::rolling_back)
      reason = api::reason::rolling_back;
    else if (rollout_.waiting)
      reason = rollout_.waiting->reason;
    else if (rollout_.stalled)
      reason = rollout_.stalled->reason;
    set("RollingOut", true, {reason, st.message.str(), {}, {}});
  }

  std::string count_text() const {
    return std::to_string(facts_.available) + " of " + std::to_string(replicas_) + " machines are available";
  }
  // A Machine that waits only briefly has no status that could say so.
  std::string turn_text() const {
    const auto waiting = facts_.waiting;
    return waiting == 0 ? "" : "; " + std::to_string(waiting) + (waiting == 1 ? " waits for its turn" : " wait for their turn");
  }
  std::string scale_text(bool scaling) const {
    if (!scaling) return {};
    return std::to_string(facts_.total()) + " machines, " + std::to_string(facts_.deleting.size()) + " of them going; " +
           std::to_string(replicas_) + " are wanted";
  }
  std::string paused_text() const {
    if (s_.cluster.paused) return "its Cluster is paused";
    return std::string("spec.paused or the annotation endstate.dev/paused says so") +
           (out_.status.rollout->aborted_in_pause ? "; only the rollout that was aborted meanwhile is rolled back" : "");
  }

  void set(std::string_view type, bool status, Problem problem) {
    const auto* old = reconcile::find_condition(s_.set->status.conditions, type);
    const auto value = status ? ConditionStatus::true_ : ConditionStatus::false_;
    api::Condition c{.type = type,
                     .status = value,
                     .reason = problem.reason,
                     .message = cut(problem.message, 1024),
                     .last_transition_time = old && old->status == value ? old->last_transition_time : s_.now,
                     .observed_generation = s_.set->metadata.generation};
    reconcile::set_condition(out_.status.conditions, std::move(c), s_.now);
  }

  const MachineSetSnapshot& s_;
  const Revisions& revisions_;
  const Facts& facts_;
  RolloutPlan rollout_;
  const Findings& findings_;
  const std::int64_t replicas_;
  std::optional<Problem> late_;
  NewStatus out_;
};

}  // namespace

NewStatus plan_status(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, RolloutPlan rollout,
                      const Findings& findings) {
  return MachineSetStatusWriter(s, revisions, facts, std::move(rollout), findings).run();
}

Text selector_text(const api::Labels& match_labels) {
  std::string out;
  for (const auto& [key, value] : match_labels) {
    if (!out.empty()) out += ',';
    out.append(key.view()).append("=").append(value.view());
  }
  return out;
}

}  // namespace endstate::machine_set
