#include "controllers/machine_set/preview/release_checks.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/preview/permits.hpp"
#include "controllers/machine_set/preview/remarks.hpp"
#include "controllers/machine_set/preview/work.hpp"
#include "controllers/machine_set/preview/world_view.hpp"
#include "controllers/machine_set/revisions.hpp"

namespace endstate::machine_set {
namespace {

using api::PreflightCheck;
using std::chrono::duration_cast, std::chrono::seconds;

bool a_clock_ends(const reconcile::Refused& no) {
  return no.reason == api::reason::window_full || no.reason == api::reason::schedule_closed;
}

}  // namespace

PreviewChecks::PreviewChecks(const PreviewBounds& bounds, PreviewWorld& world, PreviewSteps& steps, Preview& result)
    : bounds_(bounds),
      world_(world),
      steps_(steps),
      result_(result),
      asked_skips_(world.set.metadata.annotations.get(api::annotation::skip_preflight)) {
  skip(false);
}

void PreviewChecks::skip(bool budget_too) {
  std::string names;
  for (const auto check :
       {PreflightCheck::artifacts_reachable, PreflightCheck::version_skew, PreflightCheck::cluster_healthy, PreflightCheck::disk_room})
    names.append(names.empty() ? "" : ",").append(reconcile::name_of(check));
  world_.set.metadata.annotations.set(api::annotation::skip_preflight, budget_too ? "all" : Text(names));
}

const Unjudged* PreviewChecks::unjudged(PreflightCheck check) const {
  for (const auto& u : world_.in.unjudged)
    if (u.check == check) return &u;
  return nullptr;
}

// ---- what is found ----

void PreviewChecks::look() {
  const auto& status = world_.set.status;
  const auto& rollout = status.rollout;
  if (!result_.preflight.empty() || !rollout || rollout->preflight.empty() || !world_.goes_forward()) return;
  const auto& had = world_.in.set->status.rollout;
  if (had && had->revision == rollout->revision && had->start_time == rollout->start_time && !had->step.empty()) return;
  auto s = snapshot_of(world_, true);
  const auto revisions = plan_revisions(s);
  const auto* to = revisions.find(status.update_revision);
  if (to == nullptr) return;
  auto set = std::make_shared<api::MachineSet>(*s.set);
  set->metadata.annotations.set(api::annotation::skip_preflight, asked_skips_);
  s.set = std::move(set);
  const auto found = plan_preflight(s, revisions.find(status.current_revision), *to);
  for (const auto& check : found.checks) report(check, found);
  for (const auto& name : found.unknown)
    warn(result_, "the annotation " + std::string(api::annotation::skip_preflight) + " names " + name +
                      ", which is no pre-flight check: they are " + preflight_check_names());
  const bool left_out = std::find(found.skipped.begin(), found.skipped.end(), PreflightCheck::budget_open) != found.skipped.end();
  if (left_out || unjudged(PreflightCheck::budget_open) != nullptr) skip(true);
}

void PreviewChecks::report(const api::PreflightStatus& check, const Preflight& all) {
  PreviewCheck out{.check = check.check, .result = PreviewVerdict::passed, .message = check.message};
  const auto* blind = unjudged(check.check);
  if (check.result == api::PreflightResult::skipped) {
    out.result = PreviewVerdict::skipped;
  } else if (blind != nullptr) {
    out.result = PreviewVerdict::unknown;
    out.message = blind->why;
  } else if (check.result == api::PreflightResult::pending) {
    out.result = PreviewVerdict::unknown;
    if (check.check == PreflightCheck::artifacts_reachable)
      out.message = Text(std::to_string(all.queries.size()) +
                         (all.queries.size() == 1 ? " address, which the operator asks" : " addresses, which the operator asks") +
                         " from where it runs: not asked from here");
  } else if (check.result == api::PreflightResult::failed) {
    const bool clock = check.check == PreflightCheck::budget_open && all.refusal && a_clock_ends(*all.refusal);
    out.result = clock ? PreviewVerdict::waits : PreviewVerdict::failed;
    if (!clock) refuse(check.check);
  }
  if (out.result == PreviewVerdict::unknown) assume(result_, "pre-flight checks that can't be judged from here pass");
  result_.preflight.push_back(std::move(out));
}

void PreviewChecks::refuse(PreflightCheck check) {
  const std::string name(reconcile::name_of(check));
  add_problem(result_, std::string(api::reason::preflight_failed) + ": the pre-flight check " + name +
                           " fails. Fix it, or skip the check by the annotation " + std::string(api::annotation::skip_preflight) + ": " +
                           name);
  assume(result_, "what pre-flight checks find is fixed, or the checks are skipped");
}

// ---- a budget that holds the rollout ----

bool PreviewChecks::is_held() const {
  const auto& rollout = world_.set.status.rollout;
  if (!rollout || !world_.goes_forward() || !rollout->step.empty() || rollout->phase != api::RolloutPhase::paused) return false;
  const auto* why = reconcile::find_condition(world_.set.status.conditions, api::condition::rolling_out);
  return why != nullptr && why->reason == api::reason::preflight_failed;
}

std::optional<reconcile::Refused> PreviewChecks::refusal(const MachineSetSnapshot& s) const {
  const auto& status = world_.set.status;
  const auto revisions = plan_revisions(s);
  const auto* to = revisions.find(status.update_revision);
  return to == nullptr ? std::nullopt : plan_preflight(s, revisions.find(status.current_revision), *to).refusal;
}

bool PreviewChecks::pass() {
  if (!is_held()) return false;
  auto s = snapshot_of(world_, true);
  const auto no = refusal(s);
  if (!no) return false;
  if (!a_clock_ends(*no)) {
    refuse(PreflightCheck::budget_open);
    skip(true);
    return true;
  }
  const auto machines = std::count_if(s.machines.begin(), s.machines.end(), [&](const Ref<api::Machine>& m) {
    return !(m->metadata.labels.get(api::label::revision) == world_.set.status.update_revision);
  });
  hold(*no, world_.now, machines);
  pass_time(world_, opens_at(std::move(s), machines));
  steps_.named(Text(preview_step::preflight)).end = world_.since_begin();
  return world_.now - world_.in.now <= bounds_.length;
}

void PreviewChecks::hold(const reconcile::Refused& why, WallTime at, std::int64_t machines) {
  add_limit(steps_.named(Text(preview_step::preflight)), {.kind = why.kind,
                                                          .name = why.name,
                                                          .reason = why.reason,
                                                          .message = Text(why.message),
                                                          .machines = machines,
                                                          .first = duration_cast<seconds>(at - world_.in.now)});
}

// Returns the first moment, to the second, at which no budget refuses. It is not after the next machine is done, because that may change
// the answer, nor past the preview's end. A gap in the refusals that is shorter than the time between two looks may be missed.
WallTime PreviewChecks::opens_at(MachineSetSnapshot s, std::int64_t machines) {
  constexpr auto second = seconds(1);
  auto end = std::max<WallTime>(world_.now + second, world_.in.now + bounds_.length + second);
  if (const auto due = world_.next_due()) end = std::clamp<WallTime>(*due, world_.now + second, end);
  auto shut = world_.now, open = end;
  while (shut < end) {
    const auto at = std::min<WallTime>(end, shut + next_look(duration_cast<seconds>(shut - world_.now), second));
    s.now = at;
    const auto no = refusal(s);
    if (!no) {
      open = at;
      break;
    }
    hold(*no, at, machines);  // another budget may have taken over
    shut = at;
  }
  while (open - shut > second) {
    s.now = shut + duration_cast<seconds>(open - shut) / 2;
    (refusal(s) ? shut : open) = s.now;
  }
  return open;
}

}  // namespace endstate::machine_set
