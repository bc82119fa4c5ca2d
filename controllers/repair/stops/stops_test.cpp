// Whole cases in which something outside of a Repair stops it, or must not.
#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/repair/policy.hpp"
#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;
using namespace std::chrono_literals;
using api::RepairPhase;
namespace reason = api::reason;

namespace {

std::string waits_for(Scene& scene, std::size_t i) {
  const auto* r = scene.repair_of(i);
  return r && r->status.blocked_by ? r->status.blocked_by->reason.str() : "";
}
bool has_done(Scene& scene, std::size_t i, Step step) {
  const auto& status = scene.repair_of(i)->status;
  if (status.order && status.order->step == step && status.order->start_time != WallTime{}) return true;
  return std::ranges::any_of(status.history,
                             [&](const api::RepairRecord& r) { return r.step == step && r.result != api::StepResult::skipped; });
}

// Machine i was created now with the revision r2, and is not in service yet.
void create_anew(Scene& scene, std::size_t i) {
  auto& m = scene.machine(i);
  m.metadata.labels.set(api::label::revision, "r2");
  m.metadata.creation_timestamp = scene.now;
  m.status.node_ref.reset();
}
void fail_creation(Scene& scene, std::size_t i) {
  scene.machine(i).status.last_operation = api::LastOperation{.type = api::OperationType::create, .result = api::OperationResult::failed};
  scene.break_machine(i);
}
void open_for_pods(Scene& scene, std::size_t i) { scene.machine(i).status.node_ref = scene.machine(i).status.host_ref; }

api::ChangeBudget deletions_per_hour(std::int64_t max) {
  api::ChangeBudget budget;
  budget.metadata.name = "b";
  auto& limit = budget.spec.limits.emplace_back();
  limit.name = "deletions";
  limit.operations = {api::BudgetOperation::machine_delete};
  limit.windows = {{3600s, max}};
  return budget;
}

}  // namespace

TEST_CASE("a repair that has begun finishes when other machines fall ill, but obeys a lower limit", "[repair]") {
  Scene scene;
  scene.policies = {policy_of("p", {step_of(Step::isolate), step_of(Step::evict), step_of(Step::reboot)})};
  scene.policies[0].spec.max_unhealthy = api::IntOrPercent{2, false};
  for (const std::size_t i : {0U, 1U}) scene.break_machine(i);
  scene.run(GENERATE(20s, 30s));  // isolated, or drained too
  REQUIRE(scene.repair_of(0)->status.isolated);
  scene.break_machine(2);
  const bool is_lowered = GENERATE(false, true);
  if (is_lowered) scene.policies[0].spec.max_unhealthy = api::IntOrPercent{1, false};
  scene.run(60s);
  CHECK(has_done(scene, 0, Step::reboot) == !is_lowered);
  CHECK(waits_for(scene, 2) == reason::too_many_unhealthy);
}

TEST_CASE("a suspicion that comes after the eviction lets the reboot follow, and no step after that", "[repair]") {
  Scene scene(40);
  scene.policies = {policy_of("p", {step_of(Step::evict), step_of(Step::reboot), step_of(Step::reinstall)})};
  scene.break_machine(0);
  scene.run(20s);
  REQUIRE(has_done(scene, 0, Step::evict));
  for (std::size_t i = 0; i < 4; ++i) scene.machine(i).status.failure_domain = "a/broken";
  for (std::size_t i = 1; i < 4; ++i) scene.break_machine(i);
  scene.run(700s);
  CHECK(has_done(scene, 0, Step::reboot));
  CHECK(waits_for(scene, 0) == reason::scope_suspected);
}

TEST_CASE("isolations that wait have places in limits.active", "[repair]") {
  Scene scene;
  scene.policies = {policy_of("p", {step_of(Step::isolate), step_of(Step::reboot)})};
  scene.policies[0].spec.limits.active = api::IntOrPercent{1, false};
  for (std::size_t i = 0; i < 3; ++i) scene.break_machine(i);
  scene.run(120s);
  CHECK(std::ranges::count_if(scene.repairs, [](const api::Repair& r) { return r.status.isolated; }) == 1);
}

TEST_CASE("ill machines that a suspicion or a person explains hold no other repair", "[repair]") {
  Scene scene(12);
  scene.policies[0].spec.max_unhealthy = api::IntOrPercent{1, false};
  const auto each = [&](const auto& explain) {
    for (std::size_t i = 0; i < 4; ++i) {
      scene.break_machine(i, 60s, "NodeReady");
      explain(i, scene.machine(i));
    }
  };
  bool is_explained = true;
  SECTION("a rack") {
    each([](std::size_t, api::Machine& m) { m.status.failure_domain = "a/broken"; });
  }
  SECTION("maintenance") {
    each([&](std::size_t i, api::Machine&) { scene.hosts[i].spec.maintenance.emplace(); });
  }
  SECTION("skip-remediation") {
    each([](std::size_t, api::Machine& m) { m.metadata.annotations.set(api::annotation::skip_remediation, ""); });
  }
  SECTION("a planned reboot") {
    each([&](std::size_t, api::Machine& m) { report(m, api::condition::cordoned, scene.now - 120s); });
  }
  SECTION("an acknowledged call") {
    scene.policies[0].spec.rules.push_back(rule_of("node", "NodeReady", {step_of(Step::escalate)}));
    each([](std::size_t, api::Machine&) {});
    scene.run(10s);
    for (auto& r : scene.repairs) r.metadata.annotations.set(api::annotation::acknowledge, "parts are ordered");
  }
  SECTION("nothing") {
    scene.break_machine(0, 60s, "NodeReady");
    is_explained = false;
  }
  scene.run(10s);
  scene.break_machine(7);
  scene.run(30s);
  REQUIRE(scene.repair_of(7));
  CHECK(has_done(scene, 7, Step::reboot) == is_explained);
  const auto s = scene.snapshot();
  const auto plan = plan_policy(
      {.policy = s.policies[0], .machines = s.machines, .repairs = s.repairs, .clusters = {s.cluster}, .hosts = s.hosts, .now = s.now});
  CHECK(plan.status->status.as<api::RepairPolicyStatus>()->unhealthy == (is_explained ? 1 : 2));
}

TEST_CASE("a Node that somebody had cordoned before its first sign is left alone for an hour", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  const bool is_before = GENERATE(true, false);
  report(scene.machine(0), api::condition::cordoned, scene.now - (is_before ? 60s : 59s));
  scene.run(30s);
  REQUIRE(has_done(scene, 0, Step::reboot) == !is_before);
  if (!is_before) return;
  CHECK(waits_for(scene, 0) == reason::planned_downtime);
  SECTION("the hour is over") { scene.now += 1h; }
  SECTION("the Machine's status is lost meanwhile") {
    const auto status = std::exchange(scene.machine(0).status, {});
    scene.run(10s);
    scene.machine(0).status = status;
    scene.machine(0).status.conditions.clear();
    scene.machine(0).status.signs[0].since = scene.now;
    report(scene.machine(0), api::condition::cordoned, scene.now);
    scene.run(30s);
    CHECK(waits_for(scene, 0) == reason::planned_downtime);
    CHECK_FALSE(has_done(scene, 0, Step::reboot));
    scene.now += 1h;
  }
  SECTION("the cordon is gone") { scene.machine(0).status.conditions.clear(); }
  SECTION("a user releases it") { scene.repairs[0].metadata.annotations.set(api::annotation::release, "it isn't planned"); }
  scene.run(30s);
  CHECK(has_done(scene, 0, Step::reboot));
}

TEST_CASE("Replace is ordered only while its deletion would be permitted, and has no place in limits.active until then", "[repair]") {
  Scene scene;
  scene.with_set();
  auto& spec = scene.policies[0].spec;
  spec.rules = {rule_of("ill", "Ill", {step_of(Step::replace)}), rule_of("other", "Other", {step_of(Step::reboot)})};
  spec.limits.quarantined = api::IntOrPercent{100, true};
  spec.limits.active = api::IntOrPercent{1, false};
  scene.budgets = {deletions_per_hour(0)};
  scene.break_machine(0, 90s);
  scene.break_machine(1, 60s, "Other");
  scene.run(30s);
  CHECK(waits_for(scene, 0) == reason::window_full);
  CHECK_FALSE(endstate::is_quarantined(scene.hosts[0]));
  CHECK(has_done(scene, 1, Step::reboot));
  spec.limits.active = api::IntOrPercent{100, true};
  scene.budgets = {deletions_per_hour(1)};
  scene.break_machine(2);
  scene.run(30s);
  REQUIRE(endstate::is_replacing(*scene.repair_of(0)));
  CHECK(waits_for(scene, 2) == reason::window_full);
  SECTION("a budget closes") { scene.budgets = {deletions_per_hour(0)}; }
  SECTION("limits.quarantined is lowered") { spec.limits.quarantined = api::IntOrPercent{0, false}; }
  SECTION("the last free Host is taken") { scene.free_hosts = 0; }
  scene.pass();
  CHECK_FALSE(scene.repair_of(0)->status.order);
}

TEST_CASE("a Host is suspected while its Repair needs a person and nothing else explains the fault", "[repair]") {
  Scene scene;
  scene.policies = {policy_of("p", {step_of(Step::hardware_repair)})};
  scene.break_machine(0);
  bool is_suspected = false, loses_status = false, is_asked_for = false;
  SECTION("it needs a person") { is_suspected = true; }
  SECTION("its Machine's status is lost during the deletion") { is_suspected = loses_status = true; }
  SECTION("a user asks for a repair during the deletion") { is_suspected = is_asked_for = true; }
  SECTION("the policy observes") { scene.policies[0].spec.mode.reset(); }
  SECTION("no Machine has come into service with its revision") {
    create_anew(scene, 0);
    fail_creation(scene, 0);
  }
  scene.run(20s);
  REQUIRE(waits_for(scene, 0) == reason::hardware_repair_wanted);
  CHECK(scene.repairs[0].status.suspects_host.value_or(false) == is_suspected);
  if (loses_status || is_asked_for) {
    scene.machine(0).metadata.deletion_timestamp = scene.now;
    scene.machine(0).status.operation = api::Operation{.id = "d", .type = api::OperationType::delete_};
    if (loses_status) scene.machine(0).status.signs.clear();
    if (is_asked_for) scene.machine(0).metadata.annotations.set(api::annotation::remediate_machine, "");
    for (int i = 0; i < 3; ++i, scene.now += 60s) scene.pass();
    CHECK(scene.repairs[0].status.phase == RepairPhase::needs_human);
  }
  scene.machines.erase(scene.machines.begin());  // without its finalizer
  scene.pass();
  scene.pass();
  CHECK(endstate::is_quarantined(scene.hosts[0]) == is_suspected);
  CHECK(scene.repairs[0].status.phase == RepairPhase::cancelled);
}

TEST_CASE("a new machine that has failed is replaced, and the next one only when the revision has worked since then", "[repair]") {
  Scene scene;
  scene.with_set();
  scene.policies = {policy_of("p", {step_of(Step::replace)})};
  scene.policies[0].spec.limits.quarantined = api::IntOrPercent{100, true};
  for (const std::size_t i : {0U, 1U}) create_anew(scene, i);
  scene.break_machine(0);
  scene.run(20s);
  CHECK(scene.repairs.empty());  // it is still being created
  for (const std::size_t i : {0U, 1U}) fail_creation(scene, i);
  scene.run(20s);
  REQUIRE(endstate::is_replacing(*scene.repair_of(0)));
  CHECK(waits_for(scene, 1) == reason::creations_fail);
  scene.machine(0).metadata.deletion_timestamp = scene.now;
  scene.run(20s);
  scene.machines.erase(scene.machines.begin());  // the other failed one is number 0 now, and number 1 plays the successor
  scene.run(20s);
  create_anew(scene, 1);
  scene.run(600s);
  CHECK(scene.repair_of(0)->status.phase == RepairPhase::held);
  SECTION("the successor works") {
    open_for_pods(scene, 1);
    scene.run(20s);
    CHECK(endstate::is_replacing(*scene.repair_of(0)));
  }
  SECTION("it fails, too") {
    fail_creation(scene, 1);
    scene.run(20s);
    CHECK(scene.count(RepairPhase::needs_human) == 2);
    CHECK(std::ranges::count_if(scene.hosts, endstate::is_quarantined) == 1);
    scene.repair_of(1)->metadata.annotations.set(api::annotation::release, "both hosts are broken");
    scene.pass();
    CHECK(endstate::is_replacing(*scene.repair_of(1)));
  }
}

TEST_CASE("new machines that all fail get no step, and hold no repair of a machine in service", "[repair]") {
  Scene scene;
  scene.policies[0].spec.max_unhealthy = api::IntOrPercent{1, false};
  for (std::size_t i = 0; i < 6; ++i) create_anew(scene, i);
  for (std::size_t i = 0; i < 5; ++i) fail_creation(scene, i);
  scene.break_machine(9);
  scene.run(30s);
  CHECK(has_done(scene, 9, Step::reboot));
  CHECK(waits_for(scene, 0) == reason::creations_fail);
  const bool works = GENERATE(true, false);
  if (works)
    open_for_pods(scene, 5);
  else
    fail_creation(scene, 5);
  scene.run(40s);
  CHECK(has_done(scene, 0, Step::reboot) == works);
  CHECK(scene.count(RepairPhase::needs_human) == (works ? 0U : 6U));
}

TEST_CASE("a Repair gives way to its successor, also if that was opened and the write of its own end has failed", "[repair]") {
  Scene scene;
  scene.policies[0].spec.rules = {rule_of("node", "NodeReady", {step_of(Step::reboot)}),
                                  rule_of("minor", "Ill", {step_of(Step::escalate)})};
  scene.break_machine(0);
  scene.run(30s);
  const auto first = scene.repairs[0];
  scene.machine(0).status.signs.push_back(sign_of("NodeReady", scene.now));
  scene.now += 60s;
  scene.pass();
  REQUIRE(scene.repairs.size() == 2);
  const auto find_first = [&] { return std::ranges::find(scene.repairs, first.metadata.name, [](auto& r) { return r.metadata.name; }); };
  find_first()->status = first.status;
  scene.run(30s);
  CHECK(find_first()->status.superseded_by == "node");
  CHECK(has_done(scene, 0, Step::reboot));
}
