#include "controllers/machine_set/preview/preview.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/plan.hpp"
#include "controllers/machine_set/preview/begin.hpp"
#include "controllers/machine_set/preview/changes.hpp"
#include "controllers/machine_set/preview/permits.hpp"
#include "controllers/machine_set/preview/release_checks.hpp"
#include "controllers/machine_set/preview/remarks.hpp"
#include "controllers/machine_set/preview/step_list.hpp"
#include "controllers/machine_set/preview/work.hpp"
#include "controllers/machine_set/preview/world_view.hpp"

namespace endstate::machine_set {
namespace {

using std::chrono::seconds;

constexpr std::size_t max_same_moment = 2'000;  // passes without the clock moving: 100 edits each
constexpr int max_idle = 500;                   // looks in a row that found nothing to do

// The analysis of the current step begins after its promotion. It is replaced by a pause of the same length, as in begin.cpp. Returns false
// if the step has none.
bool begin_analysis(PreviewWorld& w) {
  const auto& given = w.in.set->spec.rollout.steps;
  for (std::size_t i = 0; i < given.size(); ++i) {
    const auto takes = given[i].analysis ? analysis_time(*given[i].analysis) : seconds(0);
    if (!(given[i].name == w.set.status.rollout->step) || takes == seconds(0)) continue;
    w.set.spec.rollout.steps[i].pause = api::Pause{.type = api::PauseType::duration, .seconds = takes};
    return true;
  }
  return false;
}

// Does at once what a real rollout waits for: promotes a step, or completes the set that this one waits for. Returns whether it did so.
bool open_gate(PreviewWorld& w, Preview& result) {
  auto& set = w.set;
  const auto& rollout = set.status.rollout;
  if (!rollout || rollout->phase != api::RolloutPhase::paused || !w.goes_forward()) return false;
  const auto* why = reconcile::find_condition(set.status.conditions, api::condition::rolling_out);
  if (!why) return false;
  if (why->reason == api::reason::waiting_for_promotion && !set.metadata.annotations.has(api::annotation::promote)) {
    assume(result, "a user promotes each step at once: the time until then is not counted");
    if (!begin_analysis(w))
      set.metadata.annotations.set(api::annotation::promote, Text(rollout->revision.str() + "/" + rollout->step.str() + "@preview"));
    return true;
  }
  if (why->reason == api::reason::waiting_for_set && set.spec.rollout.after) {
    assume(result, "it waits: " + why->message.str() + ". What follows is as if it were Complete");
    set.spec.rollout.after.reset();
    return true;
  }
  return false;
}

bool is_over(const PreviewWorld& w) {
  const auto& rollout = w.set.status.rollout;
  if (!rollout || !w.waiting.empty() || !w.working.empty()) return false;
  if (rollout->phase != api::RolloutPhase::complete && rollout->phase != api::RolloutPhase::rolled_back) return false;
  const auto live =
      std::count_if(w.machines.begin(), w.machines.end(), [](const auto& m) { return !m.second.object->metadata.deleting(); });
  return live == api::replicas(w.set.spec);
}

// Simulates the operator's passes, one after the other, until nothing is left to do.
class PreviewSimulation {
 public:
  PreviewSimulation(const PreviewInput& in, const PreviewBounds& bounds)
      : bounds_(bounds),
        world_(begin_world(in)),
        steps_(world_, result_),
        permits_(world_, steps_),
        checks_(bounds, world_, steps_, result_) {
    result_.name_space = in.set->metadata.name_space;
    result_.set = in.set->metadata.name;
    result_.machine_time = world_.takes.update;
    result_.drains = world_.takes.drains;
    report_beginning(world_, result_);
  }

  Preview run() {
    const auto rounds = most_rounds();
    std::size_t here = 0;
    for (std::size_t round = 0;; ++round) {
      if (round >= rounds || here > max_same_moment) return cut("after " + std::to_string(round) + " rounds");
      const auto planned = plan_in_full(snapshot_of(world_));
      const bool moved = take(planned);
      const bool granted = permits_.ask();
      if (moved || granted || open_gate(world_, result_) || checks_.pass()) {
        ++here;
        idle_ = 0;
        continue;
      }
      if (is_over(world_)) break;
      if (!advance(planned.plan)) {
        report_stuck(world_, result_);
        break;
      }
      here = 0;
      if (world_.now - world_.in.now > bounds_.length) return cut("after " + std::to_string(bounds_.length.count() / 24) + " days");
    }
    return finish();
  }

 private:
  std::size_t most_rounds() const {
    const auto& in = world_.in;
    const auto size = in.machines.size() + static_cast<std::size_t>(std::max<std::int64_t>(0, api::replicas(*in.set))) + 1;
    return std::min(bounds_.rounds, bounds_.work / size + 10);
  }

  // Stores the status that the plan wants, does what it wants, and notes what happened. Returns whether something changed.
  bool take(const MachineSetPlan& planned) {
    bool moved = !planned.plan.actions.empty();
    if (planned.status) {
      auto& status = world_.set.status;
      moved = moved || !(*planned.status == status);
      status = *planned.status;
      status.observed_generation = world_.set.metadata.generation;
      report_revisions(world_, result_);
      checks_.look();
      steps_.follow();
      report_stall(world_, result_);
    }
    for (const auto& change : apply_plan(world_, planned.plan)) steps_.add(change);
    permits_.note_own_limit(planned.plan);
    return moved;
  }

  // Advances the clock to the next moment at which something may change. Returns false if there is none.
  bool advance(const reconcile::Plan& plan) {
    auto next = world_.next_due();
    const auto sooner = [&](WallTime t) {
      if (!next || t < *next) next = t;
    };
    if (permits_.again()) sooner(world_.now + *permits_.again());
    if (plan.again && ++idle_ < max_idle) sooner(world_.now + std::max<seconds>(seconds(1), std::chrono::ceil<seconds>(*plan.again)));
    if (!next) return false;
    pass_time(world_, std::max<WallTime>(*next, world_.now + seconds(1)));
    return true;
  }

  Preview cut(const std::string& where) {
    result_.end = PreviewEnd::cut;
    result_.why = Text("the preview ends " + where + "; it goes on after that");
    return finish();
  }

  Preview finish() {
    steps_.finish();
    report_end(world_, result_);
    return std::move(result_);
  }

  const PreviewBounds& bounds_;
  PreviewWorld world_;
  Preview result_;
  PreviewSteps steps_;
  PreviewPermits permits_;
  PreviewChecks checks_;
  int idle_ = 0;  // looks in a row that found nothing to do
};

}  // namespace

Preview preview(const PreviewInput& in, const PreviewBounds& bounds) {
  if (in.machines.size() > max_preview_machines || api::replicas(*in.set) > static_cast<std::int64_t>(max_preview_machines)) {
    Preview out;
    out.set = in.set->metadata.name;
    out.name_space = in.set->metadata.name_space;
    out.end = PreviewEnd::cut;
    out.why = "the set has more machines than a preview simulates";
    return out;
  }
  return PreviewSimulation(in, bounds).run();
}

}  // namespace endstate::machine_set
