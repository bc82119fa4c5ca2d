#include "controllers/machine_set/rollout/requests.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/machine_set/channel/channel.hpp"
#include "controllers/machine_set/checks/analysis.hpp"
#include "controllers/machine_set/write.hpp"
#include "controllers/model/consent.hpp"

namespace endstate::machine_set {
namespace {

void done(const MachineSetSnapshot& s, RolloutPlan& rollout, std::string_view key, bool warning, std::string_view reason,
          std::string note) {
  rollout.actions.push_back(remove_annotation(*s.set, key));
  rollout.events.push_back({.warning = warning, .reason = reason, .action = event_action(rollout.status), .note = Text(note)});
}

std::string repeated_text(std::string_view key, std::string_view value) {
  return "the annotation " + std::string(key) + ": " + std::string(value) +
         " was carried out before and isn't again (does Git put it back?): " + std::string(value.substr(0, value.find('@'))) +
         "@<anything else> is a new request";
}

// The rollout starts again: earlier failures don't count, and machines that failed get another attempt (plan_updates asks for it).
void retry(const MachineSetSnapshot& s, const Revisions& revisions, RolloutPlan& rollout) {
  constexpr auto key = api::annotation::retry;
  if (!s.set->metadata.annotations.has(key)) return;
  const auto value = s.set->metadata.annotations.get(key);
  const auto asked = parse_request(value);
  const bool handled = rollout.handled.retry == handled_value(value);
  const auto it = std::find_if(rollout.rejected.begin(), rollout.rejected.end(),
                               [&](const api::RejectedRevision& r) { return r.revision == asked.revision; });
  const bool wanted =
      it != rollout.rejected.end() || (revisions.update == asked.revision && !handled && restart_analysis(rollout.status.analysis, s.now));
  if (wanted && handled) return done(s, rollout, key, true, api::reason::retry_ignored, repeated_text(key, value));
  if (wanted) rollout.handled.retry = handled_value(value);
  if (wanted && it == rollout.rejected.end())
    return done(s, rollout, key, false, "RetryAccepted", "the analysis of step " + rollout.status.step.str() + " is tried again");
  if (it == rollout.rejected.end()) {
    // Either an earlier pass recorded it and crashed before it removed the annotation, or the user is mistaken: there is nothing to do.
    return done(s, rollout, key, false, "RetryDone", "revision " + std::string(asked.revision) + " is not rejected");
  }
  rollout.rejected.erase(it);
  if (revisions.update == asked.revision) rollout.status = {};  // it starts again
  done(s, rollout, key, false, "RetryAccepted", "revision " + std::string(asked.revision) + " is tried again");
}

// An undo restores the template, and rejects the revision that was on trial, in one write. Returns whether this request is such a one.
bool reject_undone(const MachineSetSnapshot& s, const Revisions& revisions, std::string_view value, RolloutPlan& rollout) {
  const Text revision(parse_request(value).revision);
  if (!(rollout.current == revisions.update) || revision == revisions.update || revisions.find(revision) == nullptr) return false;
  if (!rollout.is_rejected(revision)) {
    add_rejection(rollout.rejected, {.revision = revision,
                                     .step = rollout.status.step,
                                     .reason = api::reason::rollout_reverted,
                                     .message = "a user has rolled it back",
                                     .time = s.now});
  }
  rollout.handled.reject = handled_value(value);
  done(s, rollout, api::annotation::reject, false, "RejectionAccepted", "revision " + revision.str());
  return true;
}

// A turn that began after the rejection is the channel's request to try its versions again.
void retry_for_channel(const MachineSetSnapshot& s, const Revisions& revisions, RolloutPlan& rollout) {
  const auto it = std::ranges::find(rollout.rejected, revisions.update, &api::RejectedRevision::revision);
  if (it == rollout.rejected.end() || !is_asked_for_since(s, revisions, it->time)) return;
  rollout.rejected.erase(it);
  rollout.status = {};
}

// Ends what the step waits for: its pause, after which its analysis begins, or else the analysis. is_gate_open (forward.cpp) reads this.
void end_wait(const std::vector<ResolvedStep>& steps, WallTime now, api::RolloutStatus& st) {
  const auto analyzes = [&](const ResolvedStep& step) { return step.name == st.step && step.spec && has_analysis(*step.spec); };
  const bool begins = !has_begun(st.analysis) && std::any_of(steps.begin(), steps.end(), analyzes);
  st.promoted_step = st.step;
  if (begins && !st.analysis) st.analysis.emplace().step = st.step;
  if (st.analysis) st.analysis->start_time = begins ? now : WallTime{};
}

// A promotion that names a step may come early, and is kept until the rollout reaches that step. One without a step ends the present pause.
void promote(const MachineSetSnapshot& s, const Revisions& revisions, const std::vector<ResolvedStep>& steps, RolloutPlan& rollout) {
  constexpr auto key = api::annotation::promote;
  if (!s.set->metadata.annotations.has(key)) return;
  auto& st = rollout.status;
  const auto value = s.set->metadata.annotations.get(key);
  const auto asked = parse_request(value);
  const auto ignored = [&](const std::string& why) { done(s, rollout, key, true, api::reason::promotion_ignored, why); };
  if (!(revisions.update == asked.revision) || !(st.revision == revisions.update) || rollout.is_rejected(revisions.update) ||
      rollout.current == revisions.update)
    return ignored("no rollout of revision " + std::string(asked.revision) + " is under way");
  if (rollout.handled.promote == handled_value(value)) return ignored(repeated_text(key, value));
  const auto index_of = [&](std::string_view name) {
    return std::find_if(steps.begin(), steps.end(), [&](const ResolvedStep& step) { return step.name == name; }) - steps.begin();
  };
  if (!asked.step.empty() && !(st.step == asked.step)) {
    const auto at = index_of(asked.step);
    if (at == static_cast<std::ptrdiff_t>(steps.size())) return ignored("there is no step " + std::string(asked.step));
    if (at < index_of(st.step)) return ignored("step " + std::string(asked.step) + " is past");
    return;  // early: the annotation stays until the rollout is at that step
  }
  const bool at_gate = st.phase == api::RolloutPhase::paused && !st.step.empty();
  if (!at_gate) {
    if (asked.step.empty()) ignored("the rollout isn't paused");
    return;
  }
  rollout.handled.promote = handled_value(value);
  if (st.lost > 0) st.step_start_time = s.now;  // paused because machines were lost: the user accepts the loss
  if (st.pause_start_time != WallTime{}) end_wait(steps, s.now, st);
  done(s, rollout, key, false, "Promoted", "step " + st.step.str() + " of revision " + st.revision.str());
}

}  // namespace

Text handled_value(std::string_view value) { return Text(cut(value, 253)); }

RolloutRequest parse_request(std::string_view value) {
  value = value.substr(0, value.find('@'));
  const auto slash = value.find('/');
  return {value.substr(0, slash), slash == std::string_view::npos ? std::string_view() : value.substr(slash + 1)};
}

bool apply_requests(const MachineSetSnapshot& s, const Revisions& revisions, const std::vector<ResolvedStep>& steps, RolloutPlan& rollout) {
  if (!is_paused(*s.set)) {  // these wait for the end of a pause
    retry_for_channel(s, revisions, rollout);
    retry(s, revisions, rollout);
    promote(s, revisions, steps, rollout);
  }
  if (s.set->metadata.annotations.has(api::annotation::current_revision) && !is_past_unknown(s))
    rollout.actions.push_back(remove_annotation(*s.set, api::annotation::current_revision));
  constexpr auto key = api::annotation::reject;
  if (!s.set->metadata.annotations.has(key)) return false;
  const auto value = s.set->metadata.annotations.get(key);
  const auto asked = parse_request(value);
  if (rollout.handled.reject == handled_value(value) && !rollout.is_rejected(revisions.update)) {
    done(s, rollout, key, true, api::reason::rejection_ignored, repeated_text(key, value));
    return false;
  }
  if (reject_undone(s, revisions, value, rollout)) return false;
  if (!(revisions.update == asked.revision) || rollout.current == revisions.update) {
    done(s, rollout, key, true, api::reason::rejection_ignored, "no rollout of revision " + std::string(asked.revision) + " is under way");
    return false;
  }
  rollout.handled.reject = handled_value(value);
  done(s, rollout, key, false, "RejectionAccepted", "revision " + std::string(asked.revision));
  return true;
}

}  // namespace endstate::machine_set
