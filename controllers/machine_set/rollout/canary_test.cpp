// What a user may do in the middle of a rollout: edit its steps, delete its machines, apply the same file again and again, or upgrade
// endstate. plan_test.cpp tests ordinary rollouts, and simulation_test.cpp thousands of random ones.
#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/testing.hpp"

using namespace endstate::machine_set;
using namespace endstate::machine_set::testing;
using api::RolloutPhase;
using reconcile::Verb;

namespace {

std::vector<std::string> edited(const MachineSetPlan& p) {
  std::vector<std::string> names;
  for (const auto* a : actions_of(p, Verb::merge_patch, "Machine")) names.push_back(a->name.str());
  return names;
}
// Carries out all edits of the plan; they succeed at once.
void apply_edits(Scene& scene, const MachineSetPlan& p, std::string_view version) {
  for (const auto& name : edited(p))
    for (auto& m : scene.machines)
      if (m.metadata.name == name) {
        m.metadata.labels.set(api::label::revision, revision_for(version));
        m.spec = api::machine_spec(template_of(version).spec, "local");
        m.status.revision = revision_for(version);
      }
}
std::int64_t at(const Scene& scene, std::string_view version) {
  return std::count_if(scene.machines.begin(), scene.machines.end(),
                       [&](const api::Machine& m) { return m.metadata.labels.get(api::label::revision) == revision_for(version).view(); });
}
Scene under_way(std::vector<api::RolloutStep> steps) {
  auto scene = settled(10, "v1");
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{3, false};
  scene.set.spec.rollout.steps = std::move(steps);
  edit_template(scene, "v2");
  return scene;
}
// Makes passes until nothing changes any more. No machine may go back. Returns how many machines have `version` at the end.
std::int64_t run_on(Scene& scene, std::string_view version = "v2") {
  for (int i = 0; i < 30; ++i) {
    const auto before = at(scene, version);
    apply_edits(scene, scene.pass(), version);
    REQUIRE(at(scene, version) >= before);
    scene.now += seconds(1);
  }
  return at(scene, version);
}
api::RolloutStep waiting_step(std::string_view name, api::IntOrPercent updated) {
  auto s = step_of(name, updated);
  s.pause = api::Pause{};
  s.pause->type = api::PauseType::promotion;
  return s;
}
void promote(Scene& scene) {
  scene.set.metadata.annotations.set(api::annotation::promote,
                                     Text(scene.set.status.rollout->revision.str() + "/" + scene.set.status.rollout->step.str()));
  scene.pass();
  scene.set.metadata.annotations.erase(api::annotation::promote);
}

}  // namespace

TEST_CASE("steps that are edited under way neither take machines back nor jump over a pause", "[machine_set]") {
  auto scene = under_way({step_of("few", {3, false}), waiting_step("half", {50, true})});
  CHECK(run_on(scene) == 5);
  REQUIRE(scene.set.status.rollout->step == "half");
  SECTION("the step becomes smaller: no machine goes back, and it waits as before") {
    scene.set.spec.rollout.steps = {step_of("few", {1, false}), waiting_step("half", {20, true})};
    CHECK(run_on(scene) == 5);
    CHECK(scene.set.status.rollout->step == "half");
    CHECK(scene.set.status.rollout->phase == RolloutPhase::paused);
  }
  SECTION("the step becomes larger: more get it, then it waits") {
    scene.set.spec.rollout.steps = {step_of("few", {3, false}), waiting_step("half", {70, true})};
    CHECK(run_on(scene) == 7);
    CHECK(scene.set.status.rollout->phase == RolloutPhase::paused);
  }
  SECTION("the step is renamed: its pause is still ahead") {
    scene.set.spec.rollout.steps = {step_of("few", {3, false}), waiting_step("fifty", {50, true})};
    CHECK(run_on(scene) == 5);
    CHECK(scene.set.status.rollout->step == "fifty");
    CHECK(scene.set.status.rollout->phase == RolloutPhase::paused);
  }
  SECTION("a step with a pause is put in further on: it stops there") {
    scene.set.spec.rollout.steps = {step_of("few", {3, false}), waiting_step("half", {50, true}), waiting_step("most", {80, true})};
    CHECK(run_on(scene) == 5);
    promote(scene);
    CHECK(run_on(scene) == 8);
    CHECK(scene.set.status.rollout->step == "most");
  }
  SECTION("all steps but the last are taken out: the rest follows under maxUnavailable") {
    scene.set.spec.rollout.steps = one_step();
    const auto p = scene.pass();
    CHECK(edited(p).size() == 3);
    apply_edits(scene, p, "v2");
    CHECK(run_on(scene) == 10);
    CHECK(scene.set.status.rollout->phase == RolloutPhase::complete);
  }
}

TEST_CASE("a canary whose Host goes into maintenance keeps its place, and proves nothing meanwhile", "[machine_set]") {
  const auto canaries = GENERATE(1, 2);
  auto scene = under_way({step_of("canary", {canaries, false})});
  apply_edits(scene, scene.pass(), "v2");
  for (auto& m : scene.machines)
    if (m.status.revision == revision_for("v2")) {
      set_ready(m, api::ConditionStatus::false_, "SchedulingClosed", scene.now);
      m.status.conditions.push_back({.type = api::condition::maintenance, .status = api::ConditionStatus::true_});
    }
  CHECK(run_on(scene) == canaries);
  REQUIRE(scene.set.status.rollout->blocked_by);
  CHECK(scene.set.status.rollout->blocked_by->reason == "InMaintenance");
  for (auto& m : scene.machines) {
    m.status.conditions.resize(1);
    set_ready(m, api::ConditionStatus::true_, api::reason::ready, epoch);
  }
  CHECK(run_on(scene) == 10);
}

TEST_CASE("machines that are deleted by hand in a step are replaced, within maxUnavailable", "[machine_set]") {
  auto scene = under_way({waiting_step("few", {3, false})});
  apply_edits(scene, scene.pass(), "v2");
  scene.pass();
  REQUIRE(scene.set.status.rollout->phase == RolloutPhase::paused);
  std::vector<std::string> gone;
  for (auto& m : scene.machines)
    if (gone.size() < 2 && m.metadata.labels.get(api::label::revision) == revision_for("v2").view()) {
      gone.push_back(m.metadata.name.str());
      m.metadata.deletion_timestamp = scene.now;
    }
  // Two machines are being deleted: one more may be unavailable, and the step's target isn't reached any more.
  auto p = scene.pass();
  CHECK(edited(p).size() == 1);
  CHECK(p.status->rollout->phase == RolloutPhase::progressing);
  CHECK(p.status->rollout->updated == 1);
  apply_edits(scene, p, "v2");
  CHECK(edited(scene.pass()).size() == 1);
  // They are deleted. New machines get the old revision, because the step counts those that were updated.
  std::erase_if(scene.machines, [](const api::Machine& m) { return m.metadata.deleting(); });
  p = scene.plan();
  const auto created = actions_of(p, Verb::create, "Machine");
  REQUIRE(created.size() == 2);
  for (const auto* a : created) CHECK(encode_body(*a).find(revision_for("v1").view()) != std::string::npos);
}

TEST_CASE("a canary whose status is lost is still the canary", "[machine_set]") {
  auto scene = under_way({waiting_step("canary", {1, false})});
  REQUIRE(run_on(scene) == 1);
  for (auto& m : scene.machines)
    if (m.status.revision == revision_for("v2")) {
      m.metadata.generation = 2;
      m.status = {};
    }
  CHECK(run_on(scene) == 1);
}

TEST_CASE("a machine that was never edited and has lost its status may serve, if its host is installed", "[machine_set]") {
  auto scene = under_way({waiting_step("canary", {1, false})});
  scene.machines[0].metadata.generation = 1;
  scene.machines[0].status = {};
  auto s = scene.snapshot();
  CHECK_FALSE(judge(s, {}).live[0].unseen);
  s.installed.insert(scene.machines[0].metadata.uid);
  CHECK(judge(s, {}).live[0].unseen);
}

TEST_CASE("the time for which the only canary is down doesn't count for its pause", "[machine_set]") {
  auto step = step_of("canary", {1, false});
  step.pause = api::Pause{};
  step.pause->seconds = seconds(600);
  auto scene = under_way({step});
  REQUIRE(run_on(scene) == 1);
  auto& canary = *std::ranges::find(scene.machines, revision_for("v2"), [](const auto& m) { return m.status.revision; });
  const auto well = canary.status;
  auto& ready = *std::ranges::find(canary.status.conditions, Text(api::condition::ready), &api::Condition::type);
  ready.status = GENERATE(api::ConditionStatus::false_, api::ConditionStatus::unknown);
  ready.reason = ready.status == api::ConditionStatus::false_ ? "NodeUnhealthy" : "AgentSilent";
  ready.last_transition_time = scene.now;
  canary.status.signs.push_back({.type = "NodeReady"});
  scene.pass();
  scene.now += seconds(600);
  canary.status = well;
  CHECK(run_on(scene) == 1);
  scene.now += seconds(600);
  CHECK(run_on(scene) == 10);
}

TEST_CASE("a revert is Complete when the hosts are back, and not when their specs are", "[machine_set]") {
  auto scene = under_way({waiting_step("canary", {1, false})});
  REQUIRE(run_on(scene) == 1);
  scene.set.metadata.annotations.set(api::annotation::reject, revision_for("v2"));
  auto& canary = *std::ranges::find(scene.machines, revision_for("v2"), [](const auto& m) { return m.status.revision; });
  run_on(scene, "v1");
  canary.status.revision = revision_for("v2");
  edit_template(scene, "v1");
  scene.pass();
  scene.pass();
  CHECK(scene.set.status.rollout->phase == RolloutPhase::rolling_back);
  CHECK_THAT(scene.set.status.rollout->message.str(), Catch::StartsWith("1 machines don't have revision"));
  canary.status.revision = revision_for("v1");
  scene.pass();
  CHECK(scene.set.status.rollout->phase == RolloutPhase::complete);
}

TEST_CASE("a first template that names an unknown package is corrected: all machines begin with the new one", "[machine_set]") {
  auto scene = unborn(3, "typo");
  scene.set.spec.rollout.steps = {waiting_step("few", {1, false})};
  scene.unknown_packages = {"typo"};
  CHECK(actions_of(scene.pass(), Verb::create, "Machine").empty());
  edit_template(scene, "v1");
  scene.unknown_packages.clear();
  const auto p = scene.pass();
  const auto created = actions_of(p, Verb::create, "Machine");
  REQUIRE(created.size() == 3);
  for (const auto* a : created) CHECK(encode_body(*a).find(revision_for("v1").view()) != std::string::npos);
  CHECK(p.status->current_revision == revision_for("v1"));
  CHECK(p.status->rollout->phase == RolloutPhase::complete);
}

TEST_CASE("the same file applied again and again changes nothing, before and after a rejection", "[machine_set]") {
  auto scene = under_way({step_of("few", {1, false})});
  auto p = scene.pass();
  const auto name = edited(p).at(0);
  const auto again = [&] {  // another order of keys, a trailing blank: the content is what counts
    scene.set.metadata.generation = *scene.set.metadata.generation + 1;
    return scene.pass();
  };
  apply_edits(scene, p, "v2");
  const auto start = scene.set.status.rollout->start_time;
  scene.now += seconds(5);
  again();
  CHECK(scene.set.status.rollout->start_time == start);
  for (auto& m : scene.machines)
    if (m.metadata.name == name) fail_update(m, scene.now);
  p = again();
  REQUIRE(p.status->rejected_revisions.size() == 1);
  apply_edits(scene, p, "v1");
  for (auto& m : scene.machines) set_ready(m, api::ConditionStatus::true_, "Ready", scene.now);
  for (int i = 0; i < 50; ++i) {
    scene.now += seconds(3);
    scene.set.spec.replicas = 10 + i % 2;  // and scaled meanwhile
    p = again();
    REQUIRE(edited(p).empty());
    REQUIRE(p.status->rejected_revisions.size() == 1);
    REQUIRE(p.status->history.size() == 1);
  }
  CHECK(p.status->history.back().result == api::ChangeResult::rolled_back);
}

// The hashes are fixed here, because an endstate that computes others would start a rollout of every set when it is upgraded.
TEST_CASE("a revision's hash is of the template's content alone, and stays what it was", "[machine_set]") {
  CHECK(revision_for("v1").str() == "b7ftdpc9kk");
  api::MachineTemplate t = template_of("kubelet-1.34.4");
  t.metadata.annotations = {{"team", "infra"}};
  t.spec.packages.push_back({.name = "containerd", .version_ref = {"containerd-1.7.27"}});
  t.spec.readiness_gates = {{"NetworkReady"}};
  t.spec.taints = {{"gpu", "yes", api::TaintEffect::no_execute}};
  t.spec.labels = {{"zone", "a"}};
  t.spec.deletion.node_drain_timeout = seconds(600);
  CHECK(revision_of(t, 1).hash.str() == "pshrd4nsr2");
  CHECK(canonical_template(t) ==
        R"({"metadata":{"labels":{"pool":"workers"},"annotations":{"team":"infra"}},"spec":{"packages":[{"name")"
        R"(:"kubelet","versionRef":{"name":"kubelet-1.34.4"}},{"name":"containerd","versionRef":{"name":"containerd-1.7.2)"
        R"(7"}}],"readinessGates":[{"conditionType":"NetworkReady"}],"taints":[{"key":"gpu","value":"yes","effect":"NoExe)"
        R"(cute"}],"labels":{"zone":"a"},"deletion":{"nodeDrainTimeoutSeconds":600}}})");
}

TEST_CASE("an InPlace rollout never deletes a machine, even if every update fails", "[machine_set]") {
  auto scene = under_way({});
  for (int round = 0; round < 5; ++round) {
    const auto p = scene.pass();
    CHECK(actions_of(p, Verb::remove, "Machine").empty());
    CHECK(actions_of(p, Verb::create, "Machine").empty());
    for (const auto& name : edited(p))
      for (auto& m : scene.machines)
        if (m.metadata.name == name) {
          const bool forward = scene.set.status.rejected_revisions.empty();
          m.metadata.labels.set(api::label::revision, revision_for(forward ? "v2" : "v1"));
          m.spec = api::machine_spec(template_of(forward ? "v2" : "v1").spec, "local");
          fail_update(m, scene.now);  // neither the update nor the rollback works
        }
    scene.now += seconds(60);
  }
  REQUIRE(scene.set.status.rejected_revisions.size() == 1);
  CHECK(scene.set.status.rejected_revisions[0].reason == "PackageFailed");
  CHECK(scene.set.status.rejected_revisions[0].message.view().find("kubelet: exit 1") != std::string_view::npos);
}

TEST_CASE("sets that wait for each other are Stalled", "[machine_set]") {
  auto scene = under_way({});
  scene.set.spec.rollout.after = api::RolloutAfter{.kind = "MachineSet", .name = "others"};
  auto others = settled(2, "v1").set;
  others.metadata.name = "others";
  others.spec.rollout.after = api::RolloutAfter{.kind = "MachineSet", .name = "workers"};
  others.status.rollout->phase = RolloutPhase::paused;
  scene.after = others;
  const auto p = scene.pass();
  CHECK(edited(p).empty());
  const auto* stalled = condition(p, "Stalled");
  CHECK(stalled->status == api::ConditionStatus::true_);
  CHECK(stalled->reason == api::reason::waiting_for_set);
  CHECK(stalled->message.view().find("each other") != std::string_view::npos);
}

namespace {

// Another set of the namespace, in the middle of a rollout, that waits for `after`.
Ref<api::MachineSet> waiting_set(std::string_view name, std::string_view after) {
  auto set = std::make_shared<api::MachineSet>(settled(2, "v1").set);
  set->metadata.name = name;
  set->spec.rollout.after = api::RolloutAfter{.kind = "MachineSet", .name = after};
  set->status.rollout->phase = RolloutPhase::paused;
  return set;
}

}  // namespace

TEST_CASE("a ring of sets of any length is reported, but only while none of them is Complete", "[machine_set]") {
  auto scene = under_way({});
  scene.set.spec.rollout.after = api::RolloutAfter{.kind = "MachineSet", .name = "a"};
  std::map<std::string, Ref<api::MachineSet>> all{
      {"a", waiting_set("a", "b")}, {"b", waiting_set("b", "c")}, {"c", waiting_set("c", "workers")}};
  const auto find = [&](const Text& name) { return all.contains(name.str()) ? all.at(name.str()) : Ref<api::MachineSet>(); };
  const auto stalled = [&] {
    auto s = scene.snapshot();
    s.after = find("a");
    s.after_that = chain_after(*s.set, s.after, find);
    const auto p = plan_in_full(s);
    CHECK(edited(p).empty());
    return *condition(p, "Stalled");
  };
  SECTION("three others") {
    const auto c = stalled();
    CHECK(c.status == api::ConditionStatus::true_);
    CHECK(c.reason == api::reason::waiting_for_set);
    CHECK(c.message.view().find("in a ring: this one for a for b for c for this one") != std::string_view::npos);
  }
  SECTION("one of them is Complete, so the next one can begin") {
    auto done = std::make_shared<api::MachineSet>(*all["b"]);
    done->status.rollout->phase = RolloutPhase::complete;
    all["b"] = done;
    CHECK(stalled().status == api::ConditionStatus::false_);
  }
  SECTION("a ring that this set isn't a part of") {
    all["c"] = waiting_set("c", "a");
    CHECK(stalled().status == api::ConditionStatus::false_);
  }
  SECTION("a chain that ends") {
    all.erase("c");
    CHECK(stalled().status == api::ConditionStatus::false_);
  }
  SECTION("a chain that is too long to be followed to its end") {
    for (int i = 0; i < 100; ++i) {
      const auto name = "s" + std::to_string(i), next = "s" + std::to_string(i + 1);
      all[name] = waiting_set(name, next);
    }
    all["c"] = waiting_set("c", "s0");
    CHECK(chain_after(scene.set, find("a"), find).size() == max_waves);
    CHECK(stalled().status == api::ConditionStatus::false_);
  }
}

TEST_CASE("a clock that is set back neither prolongs a pause nor hides a failure", "[machine_set]") {
  auto paused = step_of("few", {1, false});
  paused.pause = api::Pause{.type = api::PauseType::duration, .seconds = seconds(600)};
  auto scene = under_way({paused});
  CHECK(run_on(scene) == 1);
  REQUIRE(scene.set.status.rollout->phase == RolloutPhase::paused);
  scene.now -= std::chrono::hours(24 * 365);
  CHECK(run_on(scene) == 1);
  SECTION("it lasts no longer than it should from then on") {
    scene.now += seconds(600);
    CHECK(run_on(scene) == 10);
    CHECK(scene.set.status.rollout->phase == RolloutPhase::complete);
  }
  SECTION("a failure counts") {
    for (auto& m : scene.machines)
      if (m.metadata.labels.get(api::label::revision) == revision_for("v2").view()) fail_update(m, scene.now);
    scene.pass();
    REQUIRE(scene.set.status.rejected_revisions.size() == 1);
    CHECK(scene.set.status.rejected_revisions[0].revision == revision_for("v2"));
  }
  SECTION("no deadline is exceeded") {
    const auto p = scene.pass();
    CHECK(condition(p, "Stalled")->status == api::ConditionStatus::false_);
  }
}

TEST_CASE("a clock that jumps ahead ends a pause early, and nothing else", "[machine_set]") {
  auto paused = step_of("few", {1, false});
  paused.pause = api::Pause{.type = api::PauseType::duration, .seconds = seconds(600)};
  auto scene = under_way({paused, waiting_step("half", {50, true})});
  CHECK(run_on(scene) == 1);
  scene.now += std::chrono::hours(24 * 365);
  CHECK(run_on(scene) == 5);  // maxUnavailable, maxFailed and the next step's gate hold as before
  CHECK(scene.set.status.rejected_revisions.empty());
  CHECK(scene.set.status.rollout->step == "half");
}

TEST_CASE("each step's end is counted once", "[machine_set]") {
  auto scene = under_way({waiting_step("few", {1, false})});
  std::map<std::string, int> ended;
  const auto pass = [&] {
    const auto p = scene.pass();
    for (const auto& m : p.plan.metrics)
      if (m.name == "rollout_steps_total") ++ended[m.value.str()];
    for (const auto& name : edited(p))
      for (auto& m : scene.machines)
        if (m.metadata.name == name) m = machine_of(scene.set, name, "v2");
    scene.now += seconds(60);
  };
  for (int i = 0; i < 3; ++i) pass();
  CHECK(ended.empty());  // it waits for a person
  SECTION("passed") {
    scene.set.metadata.annotations.set(api::annotation::promote, revision_for("v2"));
    pass();
    scene.set.metadata.annotations.erase(api::annotation::promote);
    for (int i = 0; i < 20; ++i) pass();
    CHECK(scene.set.status.rollout->phase == RolloutPhase::complete);
    CHECK(ended == std::map<std::string, int>{{"Passed", 2}});
  }
  SECTION("rejected") {
    scene.set.metadata.annotations.set(api::annotation::reject, revision_for("v2"));
    pass();
    CHECK(ended == std::map<std::string, int>{{"Rejected", 1}});
  }
  SECTION("superseded") {
    edit_template(scene, "v3");
    pass();
    CHECK(ended == std::map<std::string, int>{{"Superseded", 1}});
  }
}

TEST_CASE("the time of a pause doesn't count for a promotion, even if the cluster can't be seen when it ends", "[machine_set]") {
  auto scene = under_way({waiting_step("few", {1, false})});
  CHECK(run_on(scene) == 1);
  scene.set.spec.paused = true;
  scene.pass();
  scene.now += std::chrono::hours(48);  // a promotion has a day
  scene.set.spec.paused.reset();
  scene.cluster.sight = {.seen = false, .since = scene.now, .why = "connection refused"};
  scene.pass();
  scene.cluster.sight = {.seen = true};
  const auto p = scene.pass();
  CHECK(p.status->rejected_revisions.empty());
  CHECK(condition(p, "RollingOut")->reason == api::reason::waiting_for_promotion);
}

TEST_CASE("the time of a pause doesn't count for the progress deadline", "[machine_set]") {
  auto scene = under_way({step_of("few", {1, false})});
  auto p = scene.pass();
  scene.machines[0].status.revision = {};  // the canary is being worked on, and takes its time
  for (auto& m : scene.machines)
    if (m.metadata.name == edited(p)[0]) {
      m.metadata.labels.set(api::label::revision, revision_for("v2"));
      m.spec = api::machine_spec(template_of("v2").spec, "local");
    }
  scene.now += seconds(3000);
  scene.pass();
  scene.set.spec.paused = true;
  p = scene.pass();
  scene.now += seconds(100'000);
  p = scene.pass();
  CHECK(condition(p, "Stalled")->status == api::ConditionStatus::false_);
  scene.set.spec.paused.reset();
  p = scene.pass();
  CHECK(condition(p, "Stalled")->status == api::ConditionStatus::false_);
  scene.now += seconds(599);
  CHECK(condition(scene.pass(), "Stalled")->status == api::ConditionStatus::false_);
  scene.now += seconds(1);
  CHECK(condition(scene.pass(), "Stalled")->reason == api::reason::progress_deadline_exceeded);
}

TEST_CASE("a rollout isn't complete while a machine that has recovered waits for its next attempt", "[machine_set]") {
  auto scene = under_way({step_of("all", {100, true})});
  apply_edits(scene, scene.pass(), "v2");
  auto& late = *std::ranges::find(scene.machines, revision_for("v2"), [](const api::Machine& m) { return m.status.revision; });
  for (auto& m : scene.machines) {
    m.metadata.labels.set(api::label::revision, revision_for("v2"));
    m.spec = late.spec;
    m.status.revision = revision_for(&m == &late ? "v1" : "v2");
  }
  late.metadata.annotations.set(api::annotation::was_unavailable, revision_for("v2"));
  late.status.last_operation = {.revision = revision_for("v2"), .result = api::OperationResult::lost, .end_time = scene.now};
  run_on(scene);
  CHECK(scene.set.status.rollout->phase == RolloutPhase::progressing);
  set_ready(late, api::ConditionStatus::false_, "NodeUnhealthy", scene.now);
  run_on(scene);
  CHECK(scene.set.status.rollout->phase == RolloutPhase::complete);
}

TEST_CASE("the failure of a canary that was unavailable rejects the revision if its old symptoms have gone, or else is named",
          "[machine_set]") {
  const bool is_canary = GENERATE(true, false), keeps_symptom = GENERATE(true, false);
  auto scene = under_way(is_canary ? std::vector{step_of("canary", {1, false})} : one_step());
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{1, false};
  auto& m = scene.machines[3];
  set_ready(m, api::ConditionStatus::false_, "NetworkReady", scene.now);
  const api::MachineSign old{.type = "NetworkReady", .status = api::ConditionStatus::false_, .since = scene.now};
  const auto first = scene.pass();
  REQUIRE(edited(first) == std::vector{m.metadata.name.str()});
  apply_edits(scene, first, "v2");
  m.metadata.annotations.set(api::annotation::was_unavailable, revision_for("v2"));
  scene.now += seconds(30);
  fail_update(m, scene.now);
  m.status.last_operation->start_time = scene.now - seconds(25);
  m.status.signs = {{.type = "PackagesReady", .status = api::ConditionStatus::false_, .since = scene.now}};
  if (keeps_symptom) m.status.signs.push_back(old);
  const auto p = scene.pass();
  if (is_canary && !keeps_symptom) {
    REQUIRE(p.status->rejected_revisions.size() == 1);
    CHECK(p.status->rollout->phase == RolloutPhase::rolling_back);
    CHECK(edited(p) == std::vector{m.metadata.name.str()});
    return;
  }
  CHECK(p.status->rejected_revisions.empty());
  CHECK(edited(p).empty());
  const auto& blocked = p.status->rollout->blocked_by;
  REQUIRE(blocked);
  CHECK(blocked->reason == "MaxUnavailable");
  CHECK_THAT(blocked->message.str(), Catch::Contains("machine " + m.metadata.name.str() + " has failed with revision " +
                                                     revision_for("v2").str() + " (PackageFailed), but was unavailable before"));
  scene.now += seconds(3600);
  CHECK(condition(scene.pass(), "Stalled")->status == api::ConditionStatus::true_);
}

TEST_CASE("no healthy canary is rolled back for the failure of one that was unavailable", "[machine_set]") {
  enum class Other { updating, finished, recovered };
  const auto other = GENERATE(Other::updating, Other::finished, Other::recovered);
  auto scene = under_way({step_of("canary", {2, false})});
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{2, false};
  const auto first = scene.pass();
  const auto canaries = edited(first);
  REQUIRE(canaries.size() == 2);
  apply_edits(scene, first, "v2");
  const auto named = [&](const std::string& name) -> api::Machine& {
    return *std::ranges::find(scene.machines, name, [](const api::Machine& m) { return m.metadata.name.str(); });
  };
  auto &broken = named(canaries[0]), &healthy = named(canaries[1]);
  healthy.status.revision = revision_for(other == Other::updating ? "v1" : "v2");
  if (other == Other::recovered) healthy.metadata.annotations.set(api::annotation::was_unavailable, revision_for("v2"));
  broken.metadata.annotations.set(api::annotation::was_unavailable, revision_for("v2"));
  scene.now += seconds(30);
  set_ready(broken, api::ConditionStatus::false_, "PackagesReady", scene.now);
  fail_update(broken, scene.now);
  broken.status.last_operation->start_time = scene.now - seconds(25);
  broken.status.signs = {{.type = "PackagesReady", .status = api::ConditionStatus::false_, .since = scene.now}};
  const auto p = scene.pass();
  CHECK(p.status->rejected_revisions.empty());
  CHECK(p.status->rollout->phase == RolloutPhase::progressing);
}
