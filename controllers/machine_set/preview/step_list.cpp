#include "controllers/machine_set/preview/step_list.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "controllers/machine_set/preview/begin.hpp"
#include "controllers/machine_set/preview/remarks.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "reconcile/base/time.hpp"

namespace endstate::machine_set {
namespace {

using std::chrono::seconds;

// Returns what comes after a step's machines, for people.
std::string then_of(const api::RolloutStep& step) {
  std::string out;
  const auto add = [&](const std::string& part) { out.append(out.empty() ? "" : "; ").append(part); };
  if (step.pause && step.pause->type == api::PauseType::duration)
    add("pauses " + reconcile::format_duration(step.pause->seconds.value_or(seconds(0))));
  if (step.pause && step.pause->type == api::PauseType::promotion)
    add("waits for a person to promote it, at most " + reconcile::format_duration(api::promotion_timeout(*step.pause)));
  if (step.analysis && !(step.analysis->checks.empty() && step.analysis->probes.empty()))
    add("analysis: " + count_of(step.analysis->checks.size(), "check") + ", " + count_of(step.analysis->probes.size(), "probe") +
        ", about " + reconcile::format_duration(analysis_time(*step.analysis)));
  return out;
}

bool is_in_rollout(const PreviewStep& s) { return !(s.name == preview_step::replicas) && !(s.name == preview_step::back); }

}  // namespace

void add_limit(PreviewStep& step, PreviewLimit found) {
  for (auto& l : step.limits)
    if (l.kind == found.kind && l.name == found.name && l.reason == found.reason) {
      l.machines = std::max(l.machines, found.machines);
      return;
    }
  step.limits.push_back(std::move(found));
}

PreviewStep& PreviewSteps::named(const Text& name) {
  for (auto& s : result_.steps)
    if (s.name == name) return s;
  PreviewStep step;
  step.name = name;
  step.begin = step.end = world_.since_begin();
  for (const auto& spec : api::steps(world_.in.set->spec.rollout))
    if (spec.name == name) step.then = then_of(spec);
  for (const auto& s : resolve_steps(world_.set.spec.rollout, api::replicas(world_.set.spec)))
    if (s.name == name) step.target = s.target;
  open_.insert(name);
  result_.steps.push_back(std::move(step));
  return result_.steps.back();
}

PreviewStep* PreviewSteps::current() {
  if (result_.steps.empty()) return nullptr;
  return world_.is_at_step() ? &named(world_.set.status.rollout->step) : &result_.steps.back();
}

void PreviewSteps::follow() {
  const auto& status = world_.set.status;
  if (!status.rollout) return;
  // Steps that begin and end in the same pass are never in status.rollout, but the history has them.
  if (!status.history.empty() && status.history.back().revision == result_.to && status.history.back().start_time >= world_.in.now)
    for (const auto& record : status.history.back().steps) named(record.name);
  if (!world_.is_at_step()) {
    end_all_but({});
    return;
  }
  auto& step = named(status.rollout->step);
  step.target = status.rollout->target;
  if (status.rollout->pause_start_time != WallTime{} && step.machines_done == seconds(0)) step.machines_done = world_.since_begin();
  end_all_but(step.name);
}

void PreviewSteps::end_all_but(const Text& name) {
  for (auto& s : result_.steps)
    if (!(s.name == name) && open_.erase(s.name)) s.end = world_.since_begin();
}

// What is done now belongs to the rollout's step. Otherwise it is about the number of machines, or on the way back.
void PreviewSteps::add(const PreviewChange& change) {
  using What = PreviewChange::What;
  auto& step = named(world_.is_at_step() ? world_.set.status.rollout->step
                                         : Text(change.what == What::update ? preview_step::back : preview_step::replicas));
  open_.insert(step.name);
  touched_.insert(change.machine);
  switch (change.what) {
    case What::update: step.updated.push_back(change.machine); break;
    case What::create:
      if (world_.in.exists) step.created.push_back(change.machine);
      ++step.creations;
      break;
    case What::remove: step.deleted.push_back(change.machine); break;
  }
  step.updates = static_cast<std::int64_t>(step.updated.size());
  step.deletions = static_cast<std::int64_t>(step.deleted.size());
}

void PreviewSteps::hold(PreviewLimit found) {
  auto* step = current();
  if (step == nullptr) return;
  found.first = world_.since_begin();
  add_limit(*step, std::move(found));
}

void PreviewSteps::finish() {
  end_all_but({});
  std::erase_if(result_.steps, [](const PreviewStep& s) { return !is_in_rollout(s) && s.updates + s.creations + s.deletions == 0; });
  for (auto& s : result_.steps)
    if (s.machines_done == seconds(0)) s.machines_done = s.end;
  result_.touched = static_cast<std::int64_t>(touched_.size());
}

}  // namespace endstate::machine_set
