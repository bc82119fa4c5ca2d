#include "controllers/model/consent.hpp"

#include <catch2/catch.hpp>

#include "controllers/machine_set/consent/testing.hpp"

using namespace endstate::machine_set;
using namespace endstate::machine_set::testing;
using api::OperationType;

namespace {

// All machines have been given v2, and wait for a budget.
Scene behind_budget(std::int64_t replicas) {
  auto scene = settled(replicas, "v1");
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{100, true};
  edit_template(scene, "v2");
  run_set(scene);
  return scene;
}

std::int64_t may_begin(const Scene& scene, OperationType type = OperationType::update) {
  return std::ranges::count_if(scene.machines, [&](const api::Machine& m) {
    return !(m.status.revision == m.metadata.labels.get(api::label::revision)) && !endstate::withheld_by_set(scene.set, m, type);
  });
}

void pause(Scene& scene) { scene.set.metadata.annotations.set(api::annotation::paused, "true"); }

void add_delete_budget(Scene& scene, std::int64_t at_once) {
  auto budget = std::make_shared<api::ChangeBudget>();
  budget->metadata.name = "slow";
  auto& limit = budget->spec.limits.emplace_back();
  limit.name = "deletions";
  limit.operations = {api::BudgetOperation::machine_delete};
  limit.max_concurrent = api::IntOrPercent{at_once, false};
  scene.budgets = {budget};
}

api::Machine& canary_of(Scene& scene) {
  return *std::ranges::find_if(scene.machines, [](const auto& m) { return m.spec.packages[0].version_ref.name == "v2"; });
}

void hold(api::Machine& m, std::string_view type, WallTime now) {
  reconcile::set_condition(m.status.conditions, {.type = type, .status = api::ConditionStatus::true_, .reason = type}, now);
}

}  // namespace

TEST_CASE("machines that wait for a budget don't begin after a word that forbids it, even before the set has seen it", "[machine_set]") {
  auto scene = behind_budget(4);
  REQUIRE(may_begin(scene) == 4);
  const auto before = scene.set;
  auto& rollout = scene.set.spec.rollout;
  std::int64_t allowed = 0;
  SECTION("a pause") { pause(scene); }
  SECTION("an abort") { abort_rollout(scene); }
  SECTION("an abort of which no machine may go back") {
    rollout.on_failure.action = api::FailureAction::pause;
    abort_rollout(scene);
  }
  SECTION("the old template") { edit_template(scene, "v1"); }
  SECTION("another template, with a canary") {
    rollout.steps = {promoted_canary()};
    edit_template(scene, "v3");
    allowed = 1;
  }
  SECTION("a lower maxUnavailable") {
    rollout.max_unavailable = api::IntOrPercent{1, false};
    note_edit(scene);
    allowed = 1;
  }
  SECTION("a partition") {
    rollout.steps.clear();
    rollout.partition = 2;
    note_edit(scene);
    allowed = 2;
  }
  SECTION("a canary step") {
    rollout.steps = {promoted_canary()};
    note_edit(scene);
    allowed = 1;
  }
  CHECK(endstate::consent_changed(before, scene.set));
  for (int pass = 0; pass < 3; ++pass) {  // the operator dies before each write of a machine
    CHECK(may_begin(scene) <= allowed);
    scene.pass();
  }
  run_set(scene);
  CHECK(may_begin(scene) == allowed);
}

TEST_CASE("a limit that was lowered during a pause holds from the resume on", "[machine_set]") {
  auto scene = behind_budget(4);
  pause(scene);
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{1, false};
  note_edit(scene);
  CHECK(run_set(scene) == 0);
  scene.set.metadata.annotations.erase(api::annotation::paused);
  CHECK(may_begin(scene) == 0);
  run_set(scene);
  CHECK(may_begin(scene) == 1);
}

TEST_CASE("an edit that forbids nothing takes nothing back", "[machine_set]") {
  auto scene = behind_budget(4);
  scene.set.spec.revision_history_limit = 3;
  note_edit(scene);
  CHECK(run_set(scene) == 0);
  CHECK(may_begin(scene) == 4);
}

TEST_CASE("an abort takes a paused rollout back, and the pause holds for all else", "[machine_set]") {
  auto scene = at_canary(4);
  pause(scene);
  scene.set.spec.replicas = 2;
  note_edit(scene);
  run_set(scene);
  abort_rollout(scene);
  SECTION("but not if the Cluster is paused") {
    scene.cluster.paused = true;
    CHECK(run_set(scene) == 0);
    return;
  }
  SECTION("in place") {
    CHECK(run_set(scene) == 1);
    CHECK(given(scene, "v2") == 0);
    CHECK(may_begin(scene, OperationType::rollback) == 1);
    auto waiting = machine_of(scene.set, "new", "v1");
    waiting.status = {};
    CHECK(endstate::withheld_by_set(scene.set, waiting, OperationType::create));
    finish_updates(scene);
    CHECK(run_set(scene) == 0);
    CHECK(scene.set.status.rollout->phase == api::RolloutPhase::rolled_back);
    CHECK_FALSE(scene.set.status.rollout->aborted_in_pause);
    CHECK(reconcile::is_true(scene.set.status.conditions, api::condition::paused));
  }
  SECTION("also if its status was lost") {
    scene.set.status = {};
    run_set(scene);
    CHECK(given(scene, "v2") == 0);
    CHECK(may_begin(scene, OperationType::rollback) == 1);
  }
  SECTION("by Recreate") {
    scene.set.spec.rollout.type = api::RolloutType::recreate;
    run_set(scene);
    REQUIRE(being_deleted(scene) == 1);
    CHECK_FALSE(endstate::withheld_by_set(scene.set, canary_of(scene), OperationType::delete_));
    std::erase_if(scene.machines, [](const api::Machine& m) { return m.metadata.deleting(); });
    run_set(scene);
    CHECK(given(scene, "v1") == 4);
    CHECK(may_begin(scene, OperationType::create) == 1);
  }
}

TEST_CASE("a pause that comes after an abort stops the rollback", "[machine_set]") {
  auto scene = at_canary(4);
  abort_rollout(scene);
  run_set(scene);
  REQUIRE(may_begin(scene, OperationType::rollback) == 1);
  pause(scene);
  run_set(scene);
  CHECK(may_begin(scene, OperationType::rollback) == 0);
}

TEST_CASE("a pause holds deletions that were asked for before it, not those after it", "[machine_set]") {
  auto scene = settled(2, "v1");
  auto &early = scene.machines[0], &late = scene.machines[1];
  early.metadata.deletion_timestamp = scene.now - seconds(5);
  pause(scene);
  scene.pass();
  late.metadata.deletion_timestamp = scene.now;
  CHECK(endstate::withheld_by_set(scene.set, early, OperationType::delete_));
  CHECK_FALSE(endstate::withheld_by_set(scene.set, late, OperationType::delete_));
  early.metadata.annotations.set(api::annotation::force_delete, "it is on fire");
  CHECK_FALSE(endstate::withheld_by_set(scene.set, early, OperationType::delete_));
}

TEST_CASE("a set deletes no more machines than a budget lets begin, so a later word saves the others", "[machine_set]") {
  auto scene = settled(10, "v1");
  add_delete_budget(scene, 2);
  SECTION("a scale-down") { scene.set.spec.replicas = 1; }
  SECTION("Recreate") {
    scene.set.spec.rollout.type = api::RolloutType::recreate;
    scene.set.spec.rollout.max_unavailable = api::IntOrPercent{100, true};
    edit_template(scene, "v2");
  }
  run_set(scene);
  CHECK(being_deleted(scene) == 2);
  REQUIRE(scene.set.status.rollout->blocked_by);
  CHECK(scene.set.status.rollout->blocked_by->name == "slow");
  CHECK(scene.plan().plan.again);
  scene.budgets.clear();
  run_set(scene);
  CHECK(being_deleted(scene) >= 9);
}

TEST_CASE("an autoscaler's mark may arrive after its scaling", "[machine_set]") {
  auto scene = settled(3, "v1");
  scene.set.metadata.annotations.set("endstate.dev/cluster-api-autoscaler-node-group-min-size", "1");
  scene.set.spec.replicas = 2;
  note_edit(scene);
  CHECK(scene.pass().plan.actions.empty());
  for (auto& m : scene.machines) m.metadata.creation_timestamp = scene.now;
  scene.machines[1].metadata.creation_timestamp = epoch;
  scene.machines[1].metadata.annotations.set(api::annotation::delete_machine, "now");
  CHECK(run_set(scene) == 1);
  CHECK(scene.machines[1].metadata.deleting());
}

TEST_CASE("a Node that somebody has cordoned uses up maxUnavailable, and is no canary", "[machine_set]") {
  auto scene = settled(4, "v1");
  auto& cordoned = scene.machines[0];
  hold(cordoned, api::condition::cordoned, scene.now);
  edit_template(scene, "v2");
  SECTION("only that machine may be disturbed") {
    run_set(scene);
    finish_updates(scene);
    run_set(scene);
    CHECK((given(scene, "v2") == 1 && &canary_of(scene) == &cordoned));
    REQUIRE(scene.set.status.rollout->blocked_by);
    CHECK_THAT(scene.set.status.rollout->blocked_by->message.str(),
               Catch::Contains("cordoned") && Catch::Contains(cordoned.metadata.name.str()));
  }
  SECTION("the canary is another one") {
    scene.set.spec.rollout.steps = {promoted_canary()};
    scene.set.spec.rollout.max_unavailable = api::IntOrPercent{2, false};
    run_set(scene);
    CHECK((given(scene, "v2") == 1 && &canary_of(scene) != &cordoned));
  }
}

TEST_CASE("a fault that a repair rule names speaks against the revision that brought it", "[machine_set]") {
  auto scene = at_canary(4);
  scene.set.spec.rollout.steps[0].analysis.emplace().health = api::HealthCheck{.max_unhealthy = api::IntOrPercent{}};
  auto policy = std::make_shared<api::RepairPolicy>();
  policy->spec.rules.emplace_back().when = {{.type = "KernelDeadlock", .lasts = seconds(30)}};
  scene.policies = {policy};
  auto& canary = canary_of(scene);
  canary.status.failure_domain = "a/r1";
  canary.status.signs = {{.type = "KernelDeadlock", .status = api::ConditionStatus::true_, .since = scene.now}};
  bool rejects = false;
  SECTION("after the rule's time") { rejects = true; }
  SECTION("not if it was there before") { canary.status.signs[0].since = epoch; }
  SECTION("not if it came just when the update began") {
    canary.status.last_operation = {.revision = revision_for("v2"), .start_time = scene.now, .end_time = scene.now + seconds(20)};
  }
  SECTION("not if no rule names it") { canary.status.signs[0].type = "FeatureEnabled"; }
  SECTION("not if its whole rack broke") { scene.cluster.suspects = {{.scope = api::SuspectScope::rack, .value = "a/r1"}}; }
  scene.now += seconds(29);
  CHECK(scene.pass().status->rejected_revisions.empty());
  scene.now += seconds(1);
  const auto rejected = scene.pass().status->rejected_revisions;
  REQUIRE(rejected.size() == (rejects ? 1 : 0));
  if (rejects) CHECK_THAT(rejected[0].message.str(), Catch::Contains(canary.metadata.name.str() + " is unhealthy: KernelDeadlock=True"));
}

TEST_CASE("a machine that has a fault is no canary while there are others, because the fault could hide a new one", "[machine_set]") {
  auto scene = settled(4, "v1");
  auto policy = std::make_shared<api::RepairPolicy>();
  policy->spec.rules.emplace_back().when = {{.type = "KernelDeadlock", .lasts = seconds(30)}};
  scene.policies = {policy};
  const auto well = GENERATE(0U, 3U, 4U);
  for (std::size_t i = 0; i < 4; ++i)
    if (i != well) scene.machines[i].status.signs = {{.type = "KernelDeadlock", .status = api::ConditionStatus::true_, .since = epoch}};
  scene.set.spec.rollout.steps = {promoted_canary()};
  edit_template(scene, "v2");
  run_set(scene);
  finish_updates(scene);
  REQUIRE(given(scene, "v2") == 1);
  CHECK(canary_of(scene).status.signs.empty() == (well < 4));
}

TEST_CASE("a canary that keeps a fault from before its update proves nothing, unless all machines have one", "[machine_set]") {
  auto scene = settled(4, "v1");
  auto policy = std::make_shared<api::RepairPolicy>();
  policy->spec.rules.emplace_back().when = {{.type = "KernelDeadlock", .lasts = seconds(30)}};
  scene.policies = {policy};
  scene.set.spec.rollout.steps = {promoted_canary()};
  scene.set.spec.rollout.steps[0].pause.reset();
  edit_template(scene, "v2");
  run_set(scene);
  finish_updates(scene);
  auto& canary = canary_of(scene);
  const bool all_have_it = GENERATE(false, true);
  for (auto& m : scene.machines)
    if (all_have_it || &m == &canary) m.status.signs = {{.type = "KernelDeadlock", .status = api::ConditionStatus::true_, .since = epoch}};
  scene.now += seconds(60);
  run_set(scene);
  CHECK((given(scene, "v2") > 1) == all_have_it);
  if (all_have_it) return;
  CHECK_THAT(scene.set.status.rollout->message.str(), Catch::Contains("could hide"));
  canary_of(scene).status.signs.clear();
  run_set(scene);
  CHECK(given(scene, "v2") > 1);
}

TEST_CASE("if healthy machines are too few for the canary, those with a fault come before unavailable ones", "[machine_set]") {
  auto scene = settled(3, "v1");
  auto policy = std::make_shared<api::RepairPolicy>();
  policy->spec.rules.emplace_back().when = {{.type = "KernelDeadlock", .lasts = seconds(30)}};
  scene.policies = {policy};
  set_ready(scene.machines[0], api::ConditionStatus::false_, "NodeUnhealthy", epoch);
  scene.machines[1].status.signs = {{.type = "KernelDeadlock", .status = api::ConditionStatus::true_, .since = epoch}};
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{3, false};
  scene.set.spec.rollout.steps = {promoted_canary()};
  scene.set.spec.rollout.steps[0].updated = api::IntOrPercent{2, false};
  edit_template(scene, "v2");
  run_set(scene);
  CHECK(given(scene, "v2") == 2);
  CHECK(scene.machines[0].spec.packages[0].version_ref.name == "v1");
}

TEST_CASE("a machine that was out of service before counts against a revision only once it was well with it", "[machine_set]") {
  auto scene = at_canary(4);
  scene.set.spec.rollout.steps[0].analysis.emplace().health = api::HealthCheck{.max_unhealthy = api::IntOrPercent{}};
  auto& m = canary_of(scene);
  m.metadata.annotations.set(api::annotation::was_unavailable, revision_for("v2"));
  m.status.last_operation = {.revision = revision_for("v2"), .result = api::OperationResult::succeeded, .end_time = scene.now};
  const bool was_well = GENERATE(false, true);
  set_ready(m, api::ConditionStatus::false_, "Isolated", was_well ? scene.now + seconds(5) : epoch);
  scene.now += seconds(10);
  CHECK(scene.pass().status->rejected_revisions.size() == (was_well ? 1 : 0));
}

TEST_CASE("a machine that has only the fault that it had before doesn't count against a revision after a gap in sight", "[machine_set]") {
  auto scene = at_canary(4);
  scene.set.spec.rollout.steps[0].analysis.emplace().health = api::HealthCheck{.max_unhealthy = api::IntOrPercent{}};
  auto& m = canary_of(scene);
  m.metadata.annotations.set(api::annotation::was_unavailable, revision_for("v2"));
  m.status.last_operation = {.revision = revision_for("v2"), .result = api::OperationResult::succeeded, .end_time = scene.now};
  m.status.signs = {{.type = "KernelDeadlock", .status = api::ConditionStatus::true_, .since = scene.now - seconds(600)}};
  scene.now += seconds(10);
  const bool has_new_sign = GENERATE(false, true);
  if (has_new_sign) m.status.signs.push_back({.type = "NodeReady", .status = api::ConditionStatus::false_, .since = scene.now});
  set_ready(m, api::ConditionStatus::false_, "SchedulingClosed", scene.now);
  CHECK(scene.pass().status->rejected_revisions.size() == (has_new_sign ? 1 : 0));
}

TEST_CASE("a canary that only waits for its Node to be opened doesn't speak against the revision", "[machine_set]") {
  auto scene = at_canary(4);
  scene.set.spec.rollout.steps[0].analysis.emplace().health = api::HealthCheck{.max_unhealthy = api::IntOrPercent{}};
  auto& m = canary_of(scene);
  set_ready(m, api::ConditionStatus::false_, GENERATE("Progressing", "SchedulingClosed"), scene.now);
  const bool has_sign = GENERATE(false, true);
  if (has_sign) m.status.signs = {{.type = "KernelDeadlock", .status = api::ConditionStatus::true_, .since = scene.now}};
  CHECK(scene.pass().status->rejected_revisions.size() == (has_sign ? 1 : 0));
  if (!has_sign) CHECK(scene.set.status.rollout->step == scene.set.spec.rollout.steps[0].name);
}

TEST_CASE("a cordoned canary that couldn't be seen doesn't speak against the revision", "[machine_set]") {
  auto scene = at_canary(4);
  scene.set.spec.rollout.steps[0].analysis.emplace().health = api::HealthCheck{.max_unhealthy = api::IntOrPercent{}};
  auto& m = canary_of(scene);
  reconcile::set_condition(m.status.conditions, {.type = "Cordoned", .status = api::ConditionStatus::true_, .reason = "Cordoned"},
                           scene.now);
  const bool is_broken = GENERATE(false, true);
  set_ready(m, api::ConditionStatus::unknown, is_broken ? "NodeUnhealthy" : "ConnectionLost", scene.now);
  CHECK(scene.pass().status->rejected_revisions.size() == (is_broken ? 1 : 0));
}

TEST_CASE("a canary's soak doesn't count the time before a pause in which the cluster wasn't seen", "[machine_set]") {
  auto scene = at_canary(4);
  scene.set.spec.rollout.steps[0].pause = api::Pause{.type = api::PauseType::duration, .seconds = seconds(180)};
  run_set(scene);
  scene.cluster.gaps = {{scene.now + seconds(10), scene.now + seconds(900)}};
  scene.now += seconds(900);
  pause(scene);
  run_set(scene);
  scene.now += seconds(1000);
  scene.set.metadata.annotations.erase(api::annotation::paused);
  note_edit(scene);
  run_set(scene);
  scene.now += seconds(169);
  run_set(scene);
  CHECK(given(scene, "v2") == 1);
  scene.now += seconds(1);
  run_set(scene);
  CHECK(given(scene, "v2") > 1);
}
