#include "controllers/machine_set/preview/remarks.hpp"

#include <algorithm>
#include <vector>

#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/preview/work.hpp"
#include "controllers/machine_set/preview/world_view.hpp"
#include "controllers/machine_set/settings/in_place.hpp"

namespace endstate::machine_set {
namespace {

constexpr std::size_t max_stalls = 20;  // with so many problems, no further stall is reported
constexpr std::size_t max_listed = 5;   // machines in a message; the rest is only counted

void warn_of_unresponsive(const PreviewWorld& w, Preview& result) {
  const auto machines = never_done(w);
  if (machines.empty()) return;
  std::string names;
  for (std::size_t i = 0; i < std::min(machines.size(), max_listed); ++i) names.append(i ? ", " : "").append(machines[i].view());
  warn(result, machines.size() == 1 ? "1 machine doesn't answer or is paused, so it would not finish: " + names
                                    : std::to_string(machines.size()) + " machines don't answer or are paused, so they would not finish: " +
                                          names + (machines.size() > max_listed ? ", ..." : ""));
}

void warn_of_patches(const PreviewInput& in, Preview& result) {
  if (!in.packages) return;
  const auto has = [](const api::MachineTemplate& t, const Text& version) {
    return std::ranges::any_of(t.spec.packages, [&](const auto& slot) { return slot.version_ref.name == version; });
  };
  const auto current = std::ranges::find(in.revisions, in.set->status.current_revision, &Revision::hash);
  for (const auto& p : *in.packages) {
    const auto& name = p->metadata.name;
    if (is_from_distribution(p->spec) && has(in.set->spec.template_, name) &&
        (current == in.revisions.end() || !has(current->template_, name)))
      warn(result, name.str() + " can't be rolled back: what it installs from the distribution stays on each host that it has reached");
  }
}

void report_settings(const PreviewWorld& w, Preview& result) {
  auto s = snapshot_of(w);
  s.writes_settings = true;
  const auto revisions = plan_revisions(s);
  const auto behind = plan_in_place(s, revisions, judge(s, revisions), InPlaceScope::nothing, {}).behind;
  if (behind > 0)
    warn(result, "labels, annotations, taints or time limits change in place on " + count_of(static_cast<std::size_t>(behind), "machine") +
                     ", at once and without a rollout");
}

}  // namespace

std::string count_of(std::size_t n, std::string_view what) { return std::to_string(n) + " " + std::string(what) + (n == 1 ? "" : "s"); }

void warn(Preview& result, const std::string& text) { result.warnings.emplace_back(text); }

void assume(Preview& result, const std::string& text) {
  const auto same = [&](const Text& t) { return t == text; };
  if (std::none_of(result.assumptions.begin(), result.assumptions.end(), same)) result.assumptions.emplace_back(text);
}

void add_problem(Preview& result, const Text& text) {
  if (std::find(result.problems.begin(), result.problems.end(), text) == result.problems.end()) result.problems.push_back(text);
}

void report_beginning(const PreviewWorld& w, Preview& result) {
  const auto& in = w.in;
  const auto& set = *in.set;
  if (set.metadata.deleting()) add_problem(result, "the set is being deleted: nothing else is done with it");
  if (set.spec.paused.value_or(false) || set.metadata.annotations.has(api::annotation::paused))
    warn(result, "the set is paused: nothing of this happens before a user resumes it");
  if (in.cluster.paused) warn(result, "its Cluster is paused: nothing of this happens before a user resumes it");
  if (!in.cluster.sight.seen)
    warn(result, "its Cluster can't be seen now (" + in.cluster.sight.why + "): nothing of this happens before it can");
  report_settings(w, result);
  warn_of_patches(in, result);
  if (!in.orphans.empty())
    assume(result, count_of(in.orphans.size(), "machine") + " without an owner, which its selector matches, are adopted first");
  const auto& steps = set.spec.rollout.steps;
  if (std::any_of(steps.begin(), steps.end(), [](const api::RolloutStep& s) { return s.analysis.has_value(); }))
    assume(result, "each analysis passes, in the time that its good answers take");
  if (std::any_of(in.budgets.begin(), in.budgets.end(), [](const auto& b) { return b->spec.breaker && !b->spec.breaker->checks.empty(); }))
    assume(result, "the checks of breakers keep their results");
  if (!in.packages) warn(result, "package versions can't be read: whether the template's exist, and whether they drain, is not known");
  if (!in.ledger_trusted) warn(result, "there is no GuardLedger to trust: its windows count as full now");
  if (w.takes.drains) warn(result, "its packages want each machine drained: PodDisruptionBudgets may make it slower than this");
}

void report_revisions(const PreviewWorld& w, Preview& result) {
  if (!result.to.empty()) return;
  const auto& status = w.set.status;
  result.from = status.current_revision;
  result.to = status.update_revision;
  for (const auto& r : status.rejected_revisions)
    if (r.revision == result.to)
      warn(result, "revision " + result.to.str() + " was rejected at step " + r.step.str() + " (" + r.reason.str() + ": " +
                       r.message.str() + "): it is not tried again. To try it: kubectl endstate rollout retry machineset/" +
                       result.set.str());
}

void report_stall(const PreviewWorld& w, Preview& result) {
  const auto& status = w.set.status;
  const auto* stalled = reconcile::find_condition(status.conditions, api::condition::stalled);
  if (!stalled || stalled->status != api::ConditionStatus::true_) return;
  if (status.rollout && status.rollout->phase == api::RolloutPhase::rolled_back) return;  // report_revisions has warned of it
  if (stalled->reason == api::reason::drain_held) return assume(result, stalled->message.str() + ". What follows is as if it ended");
  if (result.problems.size() < max_stalls) add_problem(result, stalled->reason.str() + ": " + stalled->message.str());
}

void report_stuck(const PreviewWorld& w, Preview& result) {
  const auto& status = w.set.status;
  const auto* why = reconcile::find_condition(status.conditions, api::condition::rolling_out);
  const auto* ready = reconcile::find_condition(status.conditions, api::condition::ready);
  if (why && why->reason == api::reason::partition_reached) {
    result.end = PreviewEnd::partition;
    result.why = why->message;
    return;
  }
  result.end = PreviewEnd::stuck;
  if (status.rollout && status.rollout->blocked_by)
    result.why = status.rollout->blocked_by->message;
  else if (ready && ready->status != api::ConditionStatus::true_)
    result.why = ready->message;
}

void report_end(const PreviewWorld& w, Preview& result) {
  warn_of_unresponsive(w, result);
  result.duration = w.since_begin();
  if (result.end != PreviewEnd::complete) return;
  const auto& rollout = w.set.status.rollout;
  if (rollout && rollout->phase == api::RolloutPhase::rolled_back && !(result.from == result.to))
    result.end = PreviewEnd::rolled_back;
  else if (result.touched == 0 && result.from == result.to)
    result.end = PreviewEnd::nothing;
}

}  // namespace endstate::machine_set
