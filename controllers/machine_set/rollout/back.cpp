// Machines go back to the current revision because the template names it again, or because the template's revision is rejected.
#include <algorithm>
#include <utility>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/machine_set/checks/audit.hpp"
#include "controllers/machine_set/rollout/rollout_state.hpp"
#include "controllers/machine_set/settings/settings.hpp"

namespace endstate::machine_set {
namespace {

using api::ChangeResult, api::RolloutPhase;

// With Recreate, a way back lasts until the places of the machines that it has deleted are taken again.
bool lacks_successors(const RolloutState& r) {
  const auto is_other = [&](const MachineFact& f) { return f.has_node && !(f.revision == r.plan.current); };
  return api::type(r.rollout) == api::RolloutType::recreate &&
         (r.facts.live_count() < r.replicas || std::ranges::any_of(r.facts.deleting, is_other));
}

std::string name_paused(const RolloutState& r) {
  const auto f = std::ranges::find_if(r.facts.live, [](const MachineFact& x) { return x.paused && !x.settled; });
  if (f == r.facts.live.end()) return {};
  if (f->verdict.in_maintenance) return "; the Host of machine " + f->machine->metadata.name.str() + " is in maintenance";
  return "; machine " + f->machine->metadata.name.str() + " is paused: remove its spec.paused, or its annotation endstate.dev/paused";
}

// Names the versions that the revision brings, because the message of a failure seldom does.
std::string brought_versions(const RolloutState& r) {
  const auto *to = r.revisions.find(r.update), *from = r.revisions.find(r.plan.current);
  std::string out;
  if (!to || !from) return out;
  const auto& had = from->template_.spec.packages;
  for (const auto& slot : to->template_.spec.packages)
    if (std::find(had.begin(), had.end(), slot) == had.end())
      out.append(out.empty() ? " (it brings " : ", ").append(slot.name.view()).append(" ").append(slot.version_ref.name.view());
  if (!out.empty()) out.append(")");
  return out;
}

const api::RejectedRevision* rejection_of_update(const RolloutState& r) {
  for (const auto& rejected : r.plan.rejected)
    if (rejected.revision == r.update) return &rejected;
  return nullptr;
}

bool may_roll_back(const RolloutState& r, std::int64_t machines) {
  const auto& on_failure = r.rollout.on_failure;
  if (api::action(on_failure) == api::FailureAction::pause) return false;
  return !on_failure.max_machines || machines <= api::scaled(*on_failure.max_machines, r.replicas, true);
}

// No machine goes back before a user decides.
void wait_for_decision(RolloutState& r, const api::RejectedRevision& why, std::int64_t machines) {
  const auto update = r.update.str();
  const bool policy = api::action(r.rollout.on_failure) == api::FailureAction::pause;
  const auto message = policy ? "onFailure says Pause: edit the template, or annotate endstate.dev/reject or endstate.dev/retry: " + update
                              : "going back would touch " + std::to_string(machines) +
                                    " machines, more than onFailure.maxMachines: annotate endstate.dev/reject: " + update +
                                    " to go back all the same, or endstate.dev/retry";
  auto& st = r.plan.status;
  st.message = "revision " + update + " is rejected (" + why.message.str() + "); " + message;
  r.plan.stalled = Problem{policy ? api::reason::revision_rejected : api::reason::rollback_too_large, st.message.str(), {}, {}};
}

void roll_back(RolloutState& r, const api::RejectedRevision& why) {
  auto& plan = r.plan;
  auto& st = plan.status;
  if (!r.revisions.find(plan.current)) {
    st.message = "revision " + plan.current.str() + " is gone: nothing to go back to; edit the template";
    plan.stalled = Problem{api::reason::revision_not_found, st.message.str(), "ControllerRevision", plan.current};
    return;
  }
  plan.all_back = true;
  const auto off = r.count_off(), pending = r.count(plan.current)[Standing::pending];
  if (off > 0) {
    st.phase = RolloutPhase::rolling_back;
  } else if (st.phase != RolloutPhase::rolled_back && pending == 0 && !lacks_successors(r)) {
    st.phase = RolloutPhase::rolled_back;
    end_change(plan, ChangeResult::rolled_back, why.message, r.s.now);
    r.note(true, "RolledBack", "revision " + r.update.str() + r.asked_by() + " is rejected; " + r.who_has(plan.current));
  }
  const bool is_back = st.phase == RolloutPhase::rolled_back;
  st.message = "revision " + r.update.str() + " was rejected at step " + why.step.str() + ": " + why.message.str() +
               (is_back ? ". Edit the template, or annotate endstate.dev/retry: " + r.update.str()
                        : ". " + std::to_string(off + pending) + " machines are being rolled back" + name_paused(r));
  // Until all machines are back the set is Reconciling. Then it is Stalled, because a user must decide what to do next.
  (is_back ? plan.stalled : plan.waiting) =
      Problem{is_back ? api::reason::revision_rejected : api::reason::rolling_back, st.message.str(), {}, {}};
}

// The machine's spec has the revision, and its host hasn't yet.
bool is_on_its_way(const MachineFact& f) {
  const auto& op = f.machine->status.operation;
  return f.has_node && !f.settled && !(op && op->step);
}

void mark_taken_back(RolloutState& r) {
  auto& history = r.plan.history;
  if (history.empty() || history.back().result != ChangeResult::complete || history.back().revision == r.update) return;
  history.back().result = ChangeResult::rolled_back;
  history.back().message = "it was complete, and was rolled back to " + r.s.channel->release.str();
}

}  // namespace

// A set that has joined its channel late goes back to a revision that it never had. For its history that is a change like any other.
void record_if_new(RolloutState& r, const Text& from) {
  const auto names_it = [&](const api::ChangeRecord& change) { return change.revision == r.update || change.from == r.update; };
  const auto* to = r.revisions.find(r.update);
  if (to == nullptr || std::ranges::any_of(r.plan.history, names_it)) return;
  auto& record = r.plan.history.emplace_back();
  record.revision = r.update;
  record.from = from;
  record.start_time = r.s.now;
  record.change = Text(change_text(r.revisions.find(from), *to));
  trim_history(r.plan.history);
}

void restore_current(RolloutState& r) {
  auto& plan = r.plan;
  auto& st = plan.status;
  plan.direction = RolloutPlan::Direction::restore;
  plan.all_back = true;
  const auto off = r.count_off();
  if (!(st.revision == r.update)) {
    const bool was_under_way = !st.revision.empty() && st.phase != RolloutPhase::complete && st.phase != RolloutPhase::rolled_back;
    end_change(plan, ChangeResult::superseded, "the template went back to revision " + r.update.str(), r.s.now);
    if (r.s.channel && r.s.channel->goes_back) mark_taken_back(r);
    if (r.s.channel && r.s.channel->goes_back && off > 0) record_if_new(r, st.revision);
    // Without an earlier rollout (machines were adopted, or the status was lost) the machines don't go back, but forward.
    const bool goes_back = !st.revision.empty() || (r.s.channel && r.s.channel->goes_back);
    const bool has_work = off > 0 || std::ranges::any_of(r.facts.live, is_on_its_way) || (was_under_way && lacks_successors(r));
    r.start(!has_work ? RolloutPhase::complete : goes_back ? RolloutPhase::rolling_back : RolloutPhase::progressing);
    if (was_under_way || off > 0) r.note(false, api::reason::rollout_reverted, "back to revision " + r.update.str());
  }
  const auto tally = r.count(r.update);
  st.step = {};
  r.set_counts(tally, tally.at);
  st.target = r.replicas;
  if (off > 0 && st.phase == RolloutPhase::complete) st.phase = RolloutPhase::progressing;  // another client has edited machines
  if (st.phase == RolloutPhase::paused) st.phase = RolloutPhase::progressing;
  if (r.is_creation_refused())
    st.phase = st.phase == RolloutPhase::complete ? RolloutPhase::progressing : st.phase;
  else if (off == 0 && tally[Standing::pending] == 0 && !(st.phase == RolloutPhase::rolling_back && lacks_successors(r)))
    st.phase = RolloutPhase::complete;
  if (st.phase == RolloutPhase::complete) end_change(plan, ChangeResult::complete, {}, r.s.now);
  st.message = st.phase == RolloutPhase::complete ? Text()
               : off == 0 && r.is_creation_refused()
                   ? Text(r.refusal->message)
                   : Text(std::to_string(off + tally[Standing::pending]) + " machines don't have revision " + r.update.str() +
                          " yet and go back to it" + name_paused(r));
}

void go_back(RolloutState& r) {
  auto& plan = r.plan;
  auto& st = plan.status;
  plan.direction = RolloutPlan::Direction::rollback;
  plan.rejected_mark = hash_of_rolled_out(r.s.set->spec.template_.spec);
  const auto* why = rejection_of_update(r);
  if (!(st.revision == r.update)) {  // an old template was applied again, and its revision is still rejected
    end_change(plan, ChangeResult::superseded, "the template went back to revision " + r.update.str() + ", which is rejected", r.s.now);
    r.start(RolloutPhase::rolling_back);
  }
  const auto tally = r.count(r.update);
  r.set_counts(tally, tally.at);
  st.target = 0;
  if (st.phase == RolloutPhase::paused && may_roll_back(r, tally.at)) st.phase = RolloutPhase::rolling_back;
  if (st.phase == RolloutPhase::paused)
    wait_for_decision(r, *why, tally.at);
  else
    roll_back(r, *why);
}

void reject_update(RolloutState& r, std::string_view reason, const std::string& what, bool by_hand) {
  auto& plan = r.plan;
  auto& st = plan.status;
  const auto message = what + brought_versions(r);
  plan.need = plan.excess = plan.quota = 0;
  plan.new_machines = plan.current;
  add_rejection(plan.rejected, {.revision = r.update,
                                .step = st.step,
                                .reason = reason,
                                .message = cut(message, 512),  // 20 of them must leave room in the status
                                .time = r.s.now});
  r.note(true, "RevisionRejected", "revision " + r.update.str() + r.asked_by() + " at step " + st.step.str() + ": " + message);
  r.count_permits();
  record_step(plan, "Rejected", r.s.now);
  end_change(plan, ChangeResult::rejected, message, r.s.now);
  st.phase = by_hand || may_roll_back(r, r.count(r.update).at) ? RolloutPhase::rolling_back : RolloutPhase::paused;
  st.pause_start_time = {};
  go_back(r);
}

void reject_for_failures(RolloutState& r, const RevisionTally& tally) {
  const auto& machine = *tally.failed->machine;
  const auto& last = *machine.status.last_operation;
  std::string text = "machine " + machine.metadata.name.str() + " failed";
  if (!last.message.empty()) text.append(": ").append(cut(last.message, 512));
  if (tally[Standing::failed] > 1) text.append(" (and ").append(std::to_string(tally[Standing::failed] - 1)).append(" more)");
  reject_update(r, last.reason.empty() ? api::reason::machine_failed : last.reason.view(), text, false);
}

}  // namespace endstate::machine_set
