#include "controllers/repair/plan.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/repair/records.hpp"
#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;
using namespace std::chrono_literals;
using api::RepairPhase;
namespace reason = api::reason;

namespace {

const api::RepairStatus* status_of(Scene& scene, std::size_t i) {
  const auto* r = scene.repair_of(i);
  return r ? &r->status : nullptr;
}
std::string held(Scene& scene, std::size_t i) {
  const auto* status = status_of(scene, i);
  return status && status->blocked_by ? status->blocked_by->reason.str() : "";
}
std::vector<std::string> metrics_of(const ClusterRepairPlan& p) {
  std::vector<std::string> out;
  for (const auto& m : p.plan.metrics) {
    out.push_back(std::string(m.name) + "{" + m.value.str() + "}");
    if (m.duration) out.back() += " " + std::to_string(std::chrono::duration_cast<std::chrono::seconds>(*m.duration).count());
  }
  return out;
}
using Strings = std::vector<std::string>;

}  // namespace

TEST_CASE("while all is well, nothing is written", "[repair]") {
  Scene scene;
  const auto p = scene.plan();
  CHECK(p.plan.actions.empty());
  CHECK_FALSE(p.plan.status);
  CHECK_FALSE(p.plan.again);
  CHECK(p.decisions.empty());
}

TEST_CASE("one ill machine: its Repair is created, ordered, and ends", "[repair]") {
  Scene scene;
  scene.heals = {"m-1003/Reboot"};
  scene.break_machine(3, 30s);
  auto p = scene.pass();
  CHECK(scene.repairs.empty());
  CHECK(p.plan.again == 30s);  // then its rule applies
  scene.now += 31s;

  p = scene.pass();
  REQUIRE(scene.repairs.size() == 1);
  const auto& repair = scene.repairs[0];
  CHECK(repair.metadata.name.view().starts_with("m-1003-"));
  CHECK(repair.metadata.owner_references.at(0).uid == "uid-blue");
  CHECK(repair.spec.policy_ref->name == "p");
  CHECK(repair.spec.workflow == scene.policies[0].spec.rules[0].workflow);
  CHECK(metrics_of(p) == Strings{"repair_detect_seconds{ill} 1"});
  REQUIRE(p.decisions.size() == 1);
  CHECK(p.decisions[0].is_new);
  CHECK(p.decisions[0].ordered);  // as the next pass will do
  CHECK(p.decisions[0].status.order->step == Step::reboot);

  scene.now += 1s;
  p = scene.pass();
  CHECK(metrics_of(p) == Strings{"repair_locate_seconds{ill} 2", "repair_orders_total{Reboot}"});
  REQUIRE(p.plan.events.size() == 2);  // about the Repair, and about the Machine
  CHECK(p.plan.events[1].regarding->kind == "Machine");
  CHECK(scene.ordered() == 1);
  CHECK(scene.plan().plan.actions.empty());

  scene.take_orders();
  scene.now += 60s;
  scene.pass();
  scene.end_orders();
  scene.now += 1s;
  scene.pass();
  scene.now += 60s;
  p = scene.pass();
  CHECK(scene.count(RepairPhase::recovered) == 1);
  CHECK(metrics_of(p) == Strings{"repairs_ended_total{Recovered}", "repair_recover_seconds{ill} 123"});
  CHECK(scene.plan().plan.actions.empty());
}

TEST_CASE("without a policy that acts nothing is ordered", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  SECTION("no policy: no Repair at first") {
    scene.policies.clear();
    scene.run(60s);
    CHECK(scene.repairs.empty());
  }
  SECTION("Observe: a Repair that says what would be done, until a person must look") {
    scene.policies[0].spec.mode.reset();
    scene.run(60s);
    REQUIRE(held(scene, 0) == reason::observe_only);
    CHECK(status_of(scene, 0)->step == Step::reboot);
    scene.run(24h, 1h);
    CHECK(held(scene, 0) == reason::held_too_long);
    CHECK_FALSE(scene.machine(0).status.last_operation);
  }
}

TEST_CASE("one pass never exceeds a limit, and the oldest case comes first", "[repair]") {
  Scene scene;
  scene.policies[0].spec.limits.active = api::IntOrPercent{2, false};
  for (std::size_t i = 0; i < 3; ++i) scene.break_machine(i, std::chrono::seconds(100 + i));
  scene.pass();
  CHECK(scene.repairs.size() == 3);
  scene.pass();
  CHECK(scene.ordered() == 2);
  CHECK(held(scene, 0) == reason::repairs_limited);
}

TEST_CASE("an order that the guard refuses gives its place in limits.active to one that waits, and the limit still holds", "[repair]") {
  Scene scene;
  scene.policies[0].spec.limits.active = api::IntOrPercent{2, false};
  scene.refused = {"m-1000", "m-1001"};
  for (std::size_t i = 0; i < 3; ++i) scene.break_machine(i, std::chrono::seconds(100 - i));
  const auto has_order = [&](std::size_t i) { return status_of(scene, i)->order.has_value(); };
  const auto pass_after = [&](std::chrono::seconds time) {
    scene.now += time;
    scene.pass();
    scene.take_orders();
  };
  scene.pass();
  pass_after(1s);
  pass_after(1s);
  REQUIRE((has_order(0) && has_order(1)));
  REQUIRE(held(scene, 2) == reason::repairs_limited);
  const std::vector<api::RepairOrder> orders{*status_of(scene, 0)->order, *status_of(scene, 1)->order};
  pass_after(59s);
  CHECK(scene.ordered() == 2);
  pass_after(1s);
  CHECK_FALSE(has_order(0));  // one place is enough
  CHECK(has_order(1));
  SECTION("the guard goes on refusing: the next one is repaired, and then all take turns") {
    pass_after(59s);
    CHECK_FALSE(has_order(2));
    pass_after(1s);
    REQUIRE(scene.machine(2).status.operation);
    std::set<std::size_t> later;
    for (int i = 0; i < 60; ++i) {
      pass_after(10s);
      CHECK(scene.ordered() <= 2);
      for (const std::size_t refused : {0U, 1U})
        if (has_order(refused)) later.insert(refused);
    }
    CHECK(later.size() == 2);
  }
  SECTION("the guard permits each order just when it is taken back") {
    for (const std::size_t i : {0U, 1U}) {
      REQUIRE_FALSE(has_order(i));
      api::Operation op{.id = "g", .type = api::OperationType::repair, .owner = endstate::repair_owner, .revision = orders[i].id};
      op.start_time = scene.now;
      op.step = orders[i].step;
      scene.machine(i).status.operation = op;
      pass_after(59s);
      pass_after(1s);
      CHECK_FALSE(has_order(2));
    }
    pass_after(600s);
    CHECK_FALSE(has_order(2));
  }
}

TEST_CASE("if the guard refuses all orders, each Repair gives further ones only after ever longer waits", "[repair]") {
  Scene scene(20);
  scene.policies[0].spec.limits.active = api::IntOrPercent{1, false};
  scene.refused = {"m-1000", "m-1001", "m-1002"};
  for (std::size_t i = 0; i < 3; ++i) scene.break_machine(i);
  scene.run(12h, 30s);
  for (std::size_t i = 0; i < 3; ++i) {
    CHECK(status_of(scene, i)->orders > 5);
    CHECK(status_of(scene, i)->orders < 20);
  }
  scene.break_machine(3);  // its first order doesn't wait for that
  scene.run(600s);
  CHECK(scene.machine(3).status.last_operation);
}

TEST_CASE("a rack breaks: it is suspected, and its machines get no Repairs", "[repair]") {
  Scene scene(40);
  for (std::size_t i = 0; i < 40; ++i) scene.machine(i).status.failure_domain = "a/r" + std::to_string(i / 4);
  scene.policies[0].spec.rules[0].when[0].lasts = 0s;
  for (std::size_t i = 0; i < 4; ++i) scene.break_machine(i, 0s);
  auto p = scene.pass();
  REQUIRE(p.suspects.size() == 1);
  CHECK(p.suspects[0].value == "a/r0");
  REQUIRE(p.plan.events.size() == 1);
  CHECK(p.plan.events[0].note.view().starts_with("4 of the 4 machines of rack a/r0 are unhealthy, and 0 of the other 36: none of them"));
  CHECK(p.plan.status->settle.count() == 0);
  CHECK(reconcile::is_true(scene.cluster.status.conditions, api::condition::common_fault));
  CHECK(scene.repairs.empty());

  p = scene.pass();  // it is stored now
  CHECK(p.plan.events.empty());
  CHECK_FALSE(p.plan.status->changed);
  scene.break_machine(9, 0s);  // in another rack
  p = scene.pass();
  CHECK(p.plan.status->changed);
  CHECK(p.plan.status->settle == 10s);  // only its numbers are different
  CHECK(scene.repairs.size() == 1);
  scene.pass();
  CHECK(scene.ordered() == 1);

  for (std::size_t i = 0; i < 4; ++i) scene.machine(i).status.signs.clear();
  p = scene.pass();
  CHECK(p.plan.again <= 300s);
  scene.now += 300s;
  scene.pass();
  CHECK(scene.cluster.status.suspects.empty());
  CHECK(scene.cluster.status.conditions.empty());
}

TEST_CASE("more racks break than the status has room for: no machine of any of them is repaired", "[repair]") {
  Scene scene(1'600);
  for (std::size_t i = 0; i < 1'600; ++i) scene.machine(i).status.failure_domain = "a/r" + std::to_string(i / 4);
  for (std::size_t i = 0; i < 440; ++i) scene.break_machine(i);
  const auto p = scene.pass();
  CHECK(p.suspects.size() == 110);
  CHECK(scene.cluster.status.suspects.size() == max_suspects);
  REQUIRE(scene.cluster.status.conditions.size() == 1);
  CHECK(scene.cluster.status.conditions[0].message.view().ends_with("; further groups: 102"));
  CHECK(scene.repairs.empty());
  scene.pass();
  CHECK(scene.repairs.empty());
}

TEST_CASE("a rack stays dead: after a day a person must look at each of its machines, and can have them repaired", "[repair]") {
  Scene scene(40);
  for (std::size_t i = 0; i < 40; ++i) scene.machine(i).status.failure_domain = "a/r" + std::to_string(i / 4);
  for (std::size_t i = 0; i < 4; ++i) scene.break_machine(i, 0s);
  scene.run(23h, 1h);
  REQUIRE(scene.cluster.status.suspects.size() == 1);
  CHECK(scene.repairs.empty());
  scene.run(2h, 1h);
  CHECK(scene.repairs.size() == 4);
  CHECK(scene.count(RepairPhase::needs_human) == 4);
  CHECK(scene.ordered() == 0);
  CHECK(held(scene, 0) == reason::held_too_long);
  scene.repairs[0].metadata.annotations.set(api::annotation::release, "the power is back, but not the machine");
  const auto p = scene.pass();
  CHECK(scene.ordered() == 1);
  CHECK(metrics_of(p) == Strings{"repair_orders_total{Reboot}"});
}

TEST_CASE("the Repairs of a dead zone leave room for those of other machines", "[repair]") {
  Scene scene(300);
  for (std::size_t i = 0; i < 150; ++i) scene.break_machine(i);
  scene.run(25h, 1h);
  CHECK(scene.repairs.size() == 100);
  CHECK(scene.count(RepairPhase::needs_human) == 100);
}

TEST_CASE("an order that waits for the guard is taken back when it may not be given any more", "[repair]") {
  Scene scene(40);
  scene.break_machine(0);
  scene.pass();
  scene.pass();
  scene.take_orders(false);
  scene.pass();
  REQUIRE(scene.ordered() == 1);
  REQUIRE(held(scene, 0) == "WindowFull");
  std::string_view why;
  SECTION("the policy only observes") {
    scene.policies[0].spec.mode = api::RepairMode::observe;
    why = reason::observe_only;
  }
  SECTION("a user keeps the machine from being repaired") {
    scene.machine(0).metadata.annotations.set(api::annotation::skip_remediation, "I look at it");
    why = reason::remediation_skipped;
  }
  SECTION("the Host is in maintenance") {
    scene.hosts[0].spec.maintenance.emplace();
    why = reason::remediation_skipped;
  }
  SECTION("its set is paused") {
    scene.with_set().spec.paused = true;
    why = reason::remediation_skipped;
  }
  SECTION("limits.active is lowered") {
    scene.policies[0].spec.limits.active = api::IntOrPercent{0, false};
    why = reason::repairs_limited;
  }
  SECTION("maxUnhealthy is lowered") {
    scene.policies[0].spec.max_unhealthy = api::IntOrPercent{0, false};
    why = reason::too_many_unhealthy;
  }
  SECTION("limits.intervalSeconds is raised") {
    scene.machine(0).status.repairs = {{"earlier", "uid-earlier", scene.now - 2h}};
    scene.policies[0].spec.limits.interval = 3h;
    why = reason::repaired_lately;
  }
  SECTION("limits.tries is lowered") {
    scene.machine(0).status.repairs = {{"earlier", "uid-earlier", scene.now - 2h}};
    scene.policies[0].spec.limits.tries = 1;
    why = reason::repaired_too_often;
  }
  SECTION("its rack is suspected") {
    for (std::size_t i = 0; i < 4; ++i) {
      scene.machine(i).status.failure_domain = "a/broken";
      scene.break_machine(i);
    }
    why = reason::scope_suspected;
  }
  SECTION("the signs have gone") {
    scene.machine(0).status.signs.clear();
    why = reason::repairing;
  }
  scene.now += 1s;
  scene.pass();
  CHECK(scene.ordered() == 0);
  CHECK(held(scene, 0) == why);
  scene.take_orders();
  CHECK_FALSE(scene.machine(0).status.operation);
}

TEST_CASE("while the cluster can't be judged, nothing is begun", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  SECTION("out of sight: nothing at all") {
    scene.sight.seen = false;
    const auto p = scene.pass();
    CHECK(p.plan.actions.empty());
    CHECK_FALSE(p.plan.status);
  }
  SECTION("a cache is behind") {
    scene.fresh = false;
    CHECK(scene.pass().plan.again == 5s);
  }
  SECTION("paused") { scene.cluster.spec.paused = true; }
  SECTION("being deleted") { scene.cluster.metadata.deletion_timestamp = scene.now; }
  scene.pass();
  CHECK(scene.repairs.empty());
}

TEST_CASE("what holds a Repair is looked at again, because new machines that are well may end it, and they wake nobody", "[repair]") {
  Scene scene;
  for (std::size_t i = 0; i < 3; ++i) scene.break_machine(i);
  const auto grow = [&] {
    for (int i = 0; i < 20; ++i) scene.add(machine_of("new-" + std::to_string(10 + i), "b/r" + std::to_string(i)));
    scene.now += 30s;
  };
  SECTION("more are ill than maxUnhealthy") {
    scene.policies[0].spec.max_unhealthy = api::IntOrPercent{20, true};
    scene.pass();
    scene.pass();
    REQUIRE(held(scene, 0) == reason::too_many_unhealthy);
    CHECK(scene.plan().plan.again == 30s);
    grow();
    scene.pass();
    CHECK(scene.ordered() == 3);
  }
  SECTION("a rack is suspected") {
    for (std::size_t i = 0; i < 4; ++i) scene.machine(i).status.failure_domain = "a/r";
    scene.pass();
    REQUIRE(scene.cluster.status.suspects.size() == 1);
    CHECK(scene.plan().plan.again == 30s);
  }
}

TEST_CASE("whatever the Cluster does, a Repair can be acknowledged and cancelled", "[repair]") {
  Scene scene;
  scene.policies = {policy_of("p", {step_of(Step::escalate), step_of(Step::reboot)})};
  scene.break_machine(0);
  scene.run(10s);
  REQUIRE(status_of(scene, 0)->phase == RepairPhase::needs_human);
  auto& notes = scene.repairs[0].metadata.annotations;
  SECTION("it is paused: the next step waits then, too") {
    scene.cluster.spec.paused = true;
    notes.set(api::annotation::release, "I have looked at it");
    scene.pass();
    CHECK(held(scene, 0) == reason::remediation_skipped);
    CHECK(scene.ordered() == 0);
  }
  SECTION("it is out of sight") { scene.sight.seen = false; }
  SECTION("it is being deleted") { scene.cluster.metadata.deletion_timestamp = scene.now; }
  notes.set(api::annotation::acknowledge, "ticket 7");
  scene.pass();
  CHECK(status_of(scene, 0)->acknowledged);
  CHECK(scene.plan().plan.actions.empty());
  notes.set(api::annotation::cancel, "");
  scene.pass();
  CHECK(status_of(scene, 0)->phase == RepairPhase::cancelled);
}

TEST_CASE("what waits in a paused Cluster needs a person after 24 hours, and what has begun stands still", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  scene.pass();
  scene.pass();
  REQUIRE(scene.ordered() == 1);
  scene.cluster.spec.paused = true;
  SECTION("the order waits for its permit") {
    scene.now += 1s;
    const auto p = scene.pass();
    CHECK(scene.ordered() == 0);
    CHECK(held(scene, 0) == reason::remediation_skipped);
    CHECK(p.plan.again == 24h - 1s);
    scene.now += 24h;
    scene.pass();
    CHECK(status_of(scene, 0)->phase == RepairPhase::needs_human);
    CHECK(held(scene, 0) == reason::held_too_long);
  }
  SECTION("the Machine carries it out") {
    scene.take_orders();
    scene.pass();
    CHECK(status_of(scene, 0)->phase == RepairPhase::running);
    scene.now += 48h;
    CHECK(scene.plan().plan.actions.empty());
  }
}

TEST_CASE("a Machine whose status is lost hasn't recovered", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  scene.pass();
  scene.pass();
  scene.cluster.spec.paused = true;  // so its status doesn't come back
  scene.machines[0].status = {};
  for (int i = 0; i < 3; ++i) {
    scene.now += 5min;
    scene.pass();
  }
  CHECK(status_of(scene, 0)->phase == RepairPhase::held);
}

TEST_CASE("a Repair doesn't end while an update keeps the signs from being judged", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  scene.pass();
  scene.pass();
  auto& status = scene.machines[0].status;
  const auto type = GENERATE(api::OperationType::update, api::OperationType::rollback);
  status.signs.clear();
  status.operation = api::Operation{.id = "g", .type = type};
  const auto phase_after = [&](std::chrono::seconds time) {
    scene.now += time;
    scene.pass();
    return status_of(scene, 0)->phase;
  };
  CHECK(phase_after(0s) == RepairPhase::held);
  CHECK(phase_after(5min) == RepairPhase::held);
  status.operation.reset();
  status.last_operation = api::LastOperation{.id = "g", .type = type, .end_time = scene.now};
  CHECK(phase_after(59s) == RepairPhase::held);
  CHECK(phase_after(1s) == RepairPhase::recovered);
}

TEST_CASE("a Repair doesn't end before its machine has been looked at after a pause", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  scene.pass();
  scene.pass();
  auto& status = scene.machines[0].status;
  status.signs.clear();
  scene.pass();
  const auto show_pause = [&](api::ConditionStatus paused) {
    reconcile::set_condition(status.conditions, {.type = api::condition::paused, .status = paused, .reason = "Paused"}, scene.now);
    scene.now += 5min;
    scene.pass();
  };
  show_pause(api::ConditionStatus::true_);
  CHECK(status_of(scene, 0)->phase == RepairPhase::held);
  show_pause(api::ConditionStatus::false_);
  CHECK(status_of(scene, 0)->phase == RepairPhase::recovered);
}

TEST_CASE("Replace quarantines the Host before the order is written", "[repair]") {
  Scene scene;
  scene.with_set();
  scene.policies = {policy_of("p", {step_of(Step::replace)})};
  scene.break_machine(0);
  scene.pass();
  const auto p = scene.plan();
  REQUIRE(p.plan.actions.size() == 2);
  CHECK(p.plan.actions[0].kind->resource->kind == "Host");
  CHECK(p.plan.actions[0].stage == 0);
  CHECK(p.plan.actions[1].stage == 1);
  SECTION("killed between both") {
    scene.pass(1);
    CHECK(endstate::is_quarantined(scene.hosts[0]));
    CHECK(scene.ordered() == 0);
    scene.free_hosts = 0;  // it was counted already
    scene.pass();
    CHECK(scene.ordered() == 1);
  }
  SECTION("without a free Host nothing is quarantined, and a person is called") {
    scene.free_hosts = 0;
    scene.pass();
    CHECK(held(scene, 0) == reason::no_spare_host);
    CHECK_FALSE(endstate::is_quarantined(scene.hosts[0]));
  }
  SECTION("the case ends when the Machine is gone") {
    scene.pass();
    scene.machines.erase(scene.machines.begin());
    const auto last = scene.pass();
    CHECK(scene.repairs[0].status.phase == RepairPhase::replaced);
    CHECK(metrics_of(last) == Strings{"repairs_ended_total{Replaced}", "repair_recover_seconds{ill} 60"});
  }
}

TEST_CASE("a Replace that wasn't possible is tried again when a user releases the Repair", "[repair]") {
  const std::string why = GENERATE(as<std::string>{}, "NoSpareHost", "TooManyQuarantined", "NotReplaceable");
  INFO(why);
  Scene scene;
  scene.with_set();
  scene.policies = {policy_of("p", {step_of(Step::replace), step_of(Step::reboot)})};
  scene.break_machine(0);
  api::Condition quarantined;
  quarantined.type = api::condition::quarantined;
  quarantined.status = api::ConditionStatus::true_;
  if (why == reason::no_spare_host) scene.free_hosts = 0;
  if (why == reason::too_many_quarantined) scene.hosts[3].status.conditions = {quarantined};
  if (why == reason::not_replaceable) scene.machine(0).metadata.annotations.set(api::annotation::delete_protection, "");
  scene.run(10s);
  REQUIRE(held(scene, 0) == why);

  scene.free_hosts = 5;
  scene.hosts[3].status.conditions.clear();
  scene.machine(0).metadata.annotations.erase(api::annotation::delete_protection);
  scene.repairs[0].metadata.annotations.set(api::annotation::release, "the cause is gone");
  scene.pass();
  REQUIRE(status_of(scene, 0)->order);
  CHECK(status_of(scene, 0)->order->step == Step::replace);
}

TEST_CASE("the Host names the Repair exactly while that asks for work on the hardware", "[repair]") {
  Scene scene;
  scene.policies = {policy_of("p", {step_of(Step::hardware_repair), step_of(Step::reboot)})};
  scene.break_machine(0);
  scene.run(10s);
  const auto& notes = scene.hosts[0].metadata.annotations;
  REQUIRE(notes.get(api::annotation::hardware_repair) == scene.repairs[0].metadata.name.view());
  SECTION("released") { scene.repairs[0].metadata.annotations.set(api::annotation::release, "done"); }
  SECTION("cancelled") { scene.repairs[0].metadata.annotations.set(api::annotation::cancel, "done"); }
  scene.pass();
  CHECK_FALSE(notes.has(api::annotation::hardware_repair));
}

TEST_CASE("a new leader sees the orders of the old one before it gives its own", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  scene.pass();
  scene.caught_up = false;
  const auto p = scene.plan();
  REQUIRE(p.plan.actions.size() == 1);
  CHECK(p.plan.actions[0].mark == endstate::caught_up);
  CHECK(p.plan.events.empty());
  scene.pass();
  CHECK(scene.ordered() == 0);
  scene.pass();
  CHECK(scene.ordered() == 1);
}

TEST_CASE("a second fault is repaired, too, if it has the same time as the first one", "[repair]") {
  Scene scene;
  scene.policies[0].spec.rules = {rule_of("package", "UnitFailed", {step_of(Step::recover_package)}),
                                  rule_of("node", "KernelDeadlock", {step_of(Step::reboot)})};
  scene.policies[0].spec.limits.interval = 0s;
  const auto since = scene.now - 60s;  // both were seen when an update had ended
  scene.machine(0).status.signs = {sign_of("KernelDeadlock", since), sign_of("UnitFailed", since)};
  scene.run(30s);
  REQUIRE(scene.repairs.size() == 1);
  CHECK(scene.repairs[0].spec.rule == "package");
  scene.machine(0).status.signs = {sign_of("KernelDeadlock", since)};
  scene.run(120s);
  REQUIRE(scene.repairs.size() == 2);
  CHECK(scene.repairs[0].status.phase == RepairPhase::recovered);
  CHECK(scene.repairs[1].spec.rule == "node");
}

TEST_CASE("a cancelled Repair isn't created again while the signs stay", "[repair]") {
  Scene scene;
  auto& rules = scene.policies[0].spec.rules;
  rules.insert(rules.begin(), rule_of("later", "Ill", {step_of(Step::reinstall)}, 1h));  // nor by another rule for the same signs
  scene.break_machine(0);
  scene.pass();
  scene.repairs[0].metadata.annotations.set(api::annotation::cancel, "");
  scene.run(30s);
  CHECK(scene.repairs.size() == 1);
  CHECK(scene.count(RepairPhase::cancelled) == 1);
  scene.now += 24h * 8;  // its record is needed for that
  scene.run(30s);
  CHECK(scene.repairs.size() == 1);
  scene.break_machine(0);  // the signs have gone, and another one has come
  scene.pass();
  CHECK(scene.count(RepairPhase::held) == 1);
}

TEST_CASE("a user's request is carried out once, and before a Repair that is only held", "[repair]") {
  Scene scene;
  scene.policies[0].spec.mode.reset();
  scene.policies[0].spec.rules.push_back(rule_of("deep", "Other", {step_of(Step::reinstall)}));
  scene.break_machine(0);
  scene.run(30s);
  REQUIRE(held(scene, 0) == reason::observe_only);
  scene.machine(0).metadata.annotations.set(api::annotation::remediate_machine, "deep");
  const auto p = scene.pass();
  REQUIRE(p.decisions.size() == 2);
  CHECK(p.decisions[0].status.phase == RepairPhase::cancelled);
  CHECK(p.decisions[1].status.order->step == Step::reinstall);
  scene.heals = {"m-1000/Reinstall"};
  scene.run(300s);
  CHECK(scene.count(RepairPhase::recovered) == 1);
  CHECK(scene.repairs.size() == 2);
  scene.run(600s);
  CHECK(scene.repairs.size() == 2);
  scene.machine(0).metadata.annotations.set(api::annotation::remediate_machine, "deep@again");
  scene.run(20s);
  CHECK(scene.repairs.size() == 3);
}

TEST_CASE("a request is taken off its Machine when it was answered, so that it isn't new without its Repair", "[repair]") {
  Scene scene;
  scene.policies[0].spec.rules.push_back(rule_of("asked", "RepairRequested", {step_of(Step::reinstall)}));
  scene.machine(0).status.signs = {sign_of("RepairRequested", scene.now, api::SignSource::user)};  // it goes later than the annotation
  auto& notes = scene.machine(0).metadata.annotations;
  notes.set(api::annotation::remediate_machine, "ill");
  scene.run(30s);
  CHECK(notes.has(api::annotation::remediate_machine));
  scene.run(120s);
  REQUIRE(scene.count(RepairPhase::recovered) == 1);
  CHECK_FALSE(notes.has(api::annotation::remediate_machine));
  CHECK(scene.plan().plan.actions.empty());
  SECTION("its Repair is deleted") {
    scene.repairs.clear();
    scene.run(30s);
    CHECK(scene.repairs.empty());
  }
  SECTION("the same text again: it isn't carried out, and an event says why") {
    notes.set(api::annotation::remediate_machine, "ill");
    const auto p = scene.pass();
    CHECK(scene.repairs.size() == 1);
    CHECK_FALSE(notes.has(api::annotation::remediate_machine));
    REQUIRE(p.plan.events.size() == 1);
    CHECK(p.plan.events[0].regarding->kind == "Machine");
  }
}

TEST_CASE("a request without a rule that fits is answered by a warning, and nothing is guessed", "[repair]") {
  Scene scene;
  scene.policies[0].spec.rules.push_back(rule_of("deep", "Other", {step_of(Step::reinstall)}));
  scene.machine(0).metadata.annotations.set(api::annotation::remediate_machine, "depp");
  const auto p = scene.pass();
  CHECK(scene.repairs.empty());
  CHECK_FALSE(scene.machine(0).metadata.annotations.has(api::annotation::remediate_machine));
  REQUIRE(p.plan.events.size() == 1);
  CHECK(p.plan.events[0].reason == reason::rule_not_found);
}

TEST_CASE("a Repair that is deleted still counts for the limits, and its request isn't carried out again", "[repair]") {
  Scene scene;
  auto& notes = scene.machine(0).metadata.annotations;
  if (GENERATE(false, true)) notes.set(api::annotation::remediate_machine, "ill");
  scene.break_machine(0);
  scene.run(700s);
  REQUIRE(held(scene, 0) == reason::workflow_exhausted);
  const auto last = scene.machine(0).status.last_operation;
  scene.repairs.clear();
  scene.run(60s);
  CHECK(held(scene, 0) == reason::repaired_lately);
  CHECK(scene.machine(0).status.last_operation == last);
  CHECK_FALSE(notes.has(api::annotation::remediate_machine));
}

TEST_CASE("an acknowledgement ends with a release or a new call, and its annotation goes first", "[repair]") {
  Scene scene;
  scene.policies = {policy_of("p", {step_of(Step::hardware_repair), step_of(Step::reboot)})};
  scene.break_machine(0);
  scene.run(10s);
  auto& notes = scene.repairs[0].metadata.annotations;
  notes.set(api::annotation::acknowledge, "ticket 7");
  scene.run(10s);
  REQUIRE(status_of(scene, 0)->acknowledged);
  notes.set(api::annotation::release, "ticket 7");
  scene.pass(GENERATE(0U, 1U, 2U, 3U));  // the operator dies
  scene.run(10s);
  CHECK_FALSE(status_of(scene, 0)->acknowledged);
  notes.set(api::annotation::acknowledge, "ticket 7");
  scene.run(10s);
  CHECK(status_of(scene, 0)->acknowledged);
  scene.run(700s);
  CHECK(held(scene, 0) == reason::workflow_exhausted);
  CHECK_FALSE(status_of(scene, 0)->acknowledged);
}

TEST_CASE("an open Repair hides no later fault", "[repair]") {
  Scene scene;
  auto& rules = scene.policies[0].spec.rules;
  rules = {rule_of("node", "NodeReady", {step_of(Step::restart_service)}), rule_of("minor", "Ill", {step_of(Step::escalate)})};
  bool takes_over = false;
  SECTION("an earlier rule takes over") { takes_over = true; }
  SECTION("a later rule doesn't") { std::swap(rules[0], rules[1]); }
  SECTION("not while a person may work on the hardware") { rules[1].workflow = {step_of(Step::hardware_repair)}; }
  SECTION("not from a Repair that has begun") { rules[1].workflow = {step_of(Step::isolate), step_of(Step::escalate)}; }
  scene.break_machine(0);
  scene.run(30s);
  scene.repairs[0].metadata.annotations.set(api::annotation::acknowledge, "next week");
  scene.run(30s);
  auto& signs = scene.machine(0).status.signs;
  signs.push_back(sign_of("NodeReady", scene.now));
  CHECK(scene.pass().plan.again == 60s);
  scene.run(90s);
  if (takes_over) {
    CHECK(scene.repairs[0].status.superseded_by == "node");
    CHECK(scene.repair_of(0)->spec.rule == "node");
    CHECK(scene.machine(0).status.last_operation);
    signs.pop_back();
    scene.run(120s);
    CHECK(scene.repairs.size() == 3);
    CHECK(held(scene, 0) == reason::escalated);  // the first fault isn't forgotten
    return;
  }
  CHECK(scene.repairs.size() == 1);
  CHECK_FALSE(status_of(scene, 0)->acknowledged);
  CHECK(status_of(scene, 0)->blocked_by->message.view().starts_with("a new fault has come: NodeReady=True; before that: "));
  scene.repairs[0].metadata.annotations.set(api::annotation::acknowledge, "that, too");
  scene.run(600s);
  CHECK(status_of(scene, 0)->acknowledged);
}

TEST_CASE("a policy that acts takes over from one that observes, by the same signs", "[repair]") {
  Scene scene;
  scene.policies[0].spec.mode.reset();
  scene.break_machine(0);
  scene.run(30s);
  scene.policies.push_back(policy_of("q"));
  scene.run(50s);
  REQUIRE(scene.repairs.size() == 2);
  CHECK(scene.repair_of(0)->spec.policy_ref->name == "q");
  CHECK(scene.machine(0).status.last_operation);
}

TEST_CASE("AnySign calls a person for every other sign, and its cases leave room for those of ill machines", "[repair]") {
  Scene scene(250);
  scene.policies[0].spec.max_unhealthy = api::IntOrPercent{1, false};
  scene.policies[0].spec.rules.push_back(rule_of("other", api::sign::any, {step_of(Step::escalate)}, 900s));
  for (std::size_t i = 0; i < 250; ++i) scene.break_machine(i, 800s, "ClockOff");
  scene.run(90s, 30s);
  CHECK(scene.repairs.empty());
  scene.run(120s, 30s);
  CHECK(scene.count(RepairPhase::needs_human) == 100);
  CHECK(scene.cluster.status.suspects.empty());
  CHECK_FALSE(status_of(scene, 0)->suspects_host);
  scene.machine(249).status.signs.push_back(sign_of("Ill", scene.now - 60s));
  scene.run(90s, 30s);
  CHECK(scene.machine(249).status.last_operation);
}

TEST_CASE("cases that need a person don't keep other machines from being repaired, and too many open ones are reported", "[repair]") {
  struct Row {
    std::size_t open;
    RepairPhase phase;
    bool is_full;
  };
  const auto row = GENERATE(values<Row>({{999, RepairPhase::needs_human, false},
                                         {1'000, RepairPhase::needs_human, true},
                                         {199, RepairPhase::held, false},
                                         {200, RepairPhase::held, true}}));
  INFO(row.open);
  Scene scene(1'001);
  for (std::size_t i = 0; i < row.open; ++i) {
    const auto& meta = scene.machine(i).metadata;
    api::Repair r;
    r.metadata.name = meta.name;
    r.metadata.uid = meta.uid;
    r.spec.subject = {.kind = api::RepairSubjectKind::machine, .name = meta.name, .uid = meta.uid};
    r.status.phase = row.phase;
    scene.repairs.push_back(r);
  }
  scene.break_machine(1'000);
  const auto p = scene.plan();
  const auto created = std::count_if(p.decisions.begin(), p.decisions.end(), [](const RepairDecision& d) { return d.is_new; });
  CHECK(created == (row.is_full ? 0 : 1));
  REQUIRE(p.plan.events.size() == (row.is_full ? 1U : 0U));
  if (row.is_full) CHECK(p.plan.events[0].reason == reason::too_many_unhealthy);
}

TEST_CASE("a machine that fails again after each repair needs a person after the third", "[repair]") {
  Scene scene;
  scene.policies[0].spec.limits.interval = 600s;
  scene.heals = {"m-1000/Reboot"};
  for (int i = 0; i < 3; ++i) {
    scene.break_machine(0);
    scene.run(1200s);
    CHECK(scene.count(RepairPhase::recovered) == static_cast<std::size_t>(i + 1));
  }
  scene.break_machine(0);
  scene.run(60s);
  CHECK(held(scene, 0) == reason::repaired_too_often);
}

TEST_CASE("a host isn't touched for a Node that belongs to another: a person is called", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  reconcile::set_condition(scene.machine(0).status.conditions,
                           {.type = "NodeReady", .status = api::ConditionStatus::false_, .reason = "NodeNameTaken"}, scene.now);
  scene.run(600s);
  CHECK(held(scene, 0) == "NodeNameTaken");
  CHECK(scene.count(RepairPhase::needs_human) == 1);
  CHECK(scene.machine(0).status.repairs.empty());
}

TEST_CASE("a machine that heals by itself while the guard permits nothing is repaired at once when it breaks later", "[repair]") {
  Scene scene;
  for (std::size_t i = 1; i <= 3; ++i) {
    scene.break_machine(0);
    scene.pass();
    scene.pass();
    REQUIRE(scene.ordered() == 1);
    scene.take_orders(false);
    scene.machine(0).status.signs.clear();
    scene.pass();
    scene.now += 60s;
    scene.pass();
    REQUIRE(scene.count(RepairPhase::recovered) == i);
  }
  scene.break_machine(0);
  scene.pass();
  scene.pass();
  CHECK(scene.ordered() == 1);
}

TEST_CASE("a Repair whose status was edited doesn't stop the others", "[repair]") {
  Scene scene;
  scene.heals = {"m-1001/Reboot"};
  for (std::size_t i = 0; i < 2; ++i) scene.break_machine(i);
  scene.pass();
  scene.pass();
  REQUIRE(scene.ordered() == 2);
  scene.repair_of(0)->status.position = 99;  // its workflow has one step
  scene.run(700s);
  CHECK(held(scene, 0) == reason::workflow_exhausted);
  CHECK(scene.count(RepairPhase::recovered) == 1);
}

TEST_CASE("a second Repair of the same machine gives no orders", "[repair]") {
  Scene scene;
  scene.break_machine(0);
  scene.pass();
  auto second = scene.repairs[0];
  second.metadata.name = "zz";
  second.metadata.uid = "87654321-zz";
  scene.repairs.push_back(second);
  scene.pass();
  CHECK(scene.ordered() == 1);
  CHECK(scene.repairs[0].status.order);
  CHECK(scene.repairs[1].status.blocked_by->reason == reason::repairs_limited);
}

TEST_CASE("a pass has at most 100 writes, those with orders first, and what it doesn't write it doesn't report", "[repair]") {
  Scene scene(250);
  for (std::size_t i = 0; i < 250; ++i) scene.machine(i).status.failure_domain = "a/r" + std::to_string(i % 10);
  for (auto& m : scene.machines) m.status.revision = m.metadata.name;
  for (std::size_t i = 0; i < 80; ++i) scene.break_machine(i, std::chrono::seconds(100 + i));  // less than a third, everywhere
  scene.pass();
  CHECK(scene.repairs.size() == 80);
  for (std::size_t i = 0; i < 150; ++i) {  // ended long ago
    auto old = scene.repairs[0];
    old.metadata.name = "old-" + std::to_string(i);
    old.spec.subject.uid = "gone-" + std::to_string(i);
    old.status.phase = RepairPhase::recovered;
    old.status.end_time = epoch - 24h * 10;
    scene.repairs.push_back(old);
  }
  const auto p = scene.pass();
  CHECK(p.plan.actions.size() == 100);
  CHECK(scene.ordered() == 80);
  CHECK(p.plan.again == 200ms);
  scene.pass();
  scene.pass();
  CHECK(scene.repairs.size() == 80);
}

TEST_CASE("names of Repairs are the same for the same case only", "[repair]") {
  const api::RepairSubject subject{.kind = api::RepairSubjectKind::machine, .name = "m", .uid = "u"};
  const auto name = repair_name(subject, epoch);
  CHECK(name.size() == 10);
  CHECK(name == repair_name(subject, epoch));
  CHECK(name != repair_name(subject, epoch + 1s));
  auto other = subject;
  other.uid = "v";
  CHECK(name != repair_name(other, epoch));
  other.name = std::string(53, 'a') + "." + std::string(9, 'b');
  CHECK(repair_name(other, epoch).size() == 62);  // no dot before the dash
}

TEST_CASE("ended Repairs are kept for a week, and by their number", "[repair]") {
  const auto now = epoch + 24h * 30;
  const auto ended = [&](const std::string& machine, std::chrono::seconds ago, bool has_rebooted = false) {
    api::Repair r;
    r.metadata.name = machine + "-" + std::to_string(ago.count());
    r.spec.subject.uid = machine;
    r.status.phase = RepairPhase::recovered;
    r.status.end_time = now - ago;
    r.status.orders = 1;
    auto& tried = r.status.history.emplace_back();
    tried.step = Step::reboot;
    tried.result = has_rebooted ? api::StepResult::succeeded : api::StepResult::skipped;
    return std::make_shared<const api::Repair>(r);
  };
  std::vector<Ref<api::Repair>> all;
  const auto deleted = [&] { return outdated(all, now).size(); };
  SECTION("a week") {
    all = {ended("a", 24h * 7 - 1s), ended("b", 24h * 7)};
    REQUIRE(deleted() == 1);
    CHECK(outdated(all, now)[0]->spec.subject.uid == "b");
  }
  SECTION("10 of a machine") {
    for (int i = 0; i < 12; ++i) all.push_back(ended("a", std::chrono::seconds(i)));
    REQUIRE(deleted() == 2);
    CHECK(outdated(all, now)[0]->status.end_time == now - 11s);  // the oldest first
  }
  SECTION("200 of a cluster, apart from those that a limit still counts") {
    for (int i = 0; i < 300; ++i) all.push_back(ended("m" + std::to_string(i), std::chrono::seconds(i), i >= 250));
    CHECK(deleted() == 50);
  }
  SECTION("however many have done nothing, those that a limit counts stay") {
    all = {ended("a", 24h * 6, true)};  // intervalSeconds can be a week
    for (int i = 0; i < 300; ++i) all.push_back(ended("m" + std::to_string(i), std::chrono::seconds(i)));
    CHECK(deleted() == 100);
    all = {ended("a", 23h, true), ended("a", 22h, true), ended("a", 21h, true)};
    for (int i = 0; i < 10; ++i) all.push_back(ended("a", std::chrono::seconds(i)));
    CHECK(deleted() == 0);
  }
  SECTION("open ones stay") {
    api::Repair open;
    open.status.phase = RepairPhase::needs_human;
    all = {std::make_shared<const api::Repair>(open)};
    CHECK(deleted() == 0);
  }
}

TEST_CASE("a Repair of a control plane orders nothing and deletes no pod, whatever it contains and users ask for", "[repair]") {
  Scene scene(0);
  auto& status = scene.cluster.status;
  reconcile::set_condition(status.conditions,
                           {.type = api::condition::control_plane_ready,
                            .status = api::ConditionStatus::false_,
                            .reason = reason::control_plane_unhealthy,
                            .message = "not ready: etcd 2 of 3, kubeAPIServer 2 of 3",
                            .last_transition_time = {},
                            .observed_generation = {}},
                           scene.now);
  status.control_plane.repairs = {{.component = "kubeAPIServer", .count = 1, .time = scene.now}};
  status.control_plane.etcd.emplace().unready_since = scene.now;
  for (int hour = 0; hour < 50; ++hour) {
    scene.now += 1h;
    for (auto& r : scene.repairs) {
      r.spec.workflow = {step_of(Step::evict), step_of(Step::reboot), step_of(Step::replace)};
      r.metadata.annotations.set(api::annotation::release, "hour " + std::to_string(hour));
    }
    const auto p = scene.pass();
    for (const auto& action : p.plan.actions) CHECK(action.kind == &reconcile::kind_of<api::Repair>);
    CHECK(scene.ordered() == 0);
  }
  CHECK(scene.repairs.size() == 2);
  CHECK(scene.count(RepairPhase::needs_human) == 2);
}

TEST_CASE("what endstate does by itself for a control plane is recorded as Repairs without orders", "[repair]") {
  Scene scene(0);
  auto& status = scene.cluster.status;
  const auto set_plane = [&](bool ready, std::string_view why, std::string_view message) {
    status.conditions.clear();
    reconcile::set_condition(status.conditions,
                             {.type = api::condition::control_plane_ready,
                              .status = ready ? api::ConditionStatus::true_ : api::ConditionStatus::false_,
                              .reason = why,
                              .message = message,
                              .last_transition_time = {},
                              .observed_generation = {}},
                             scene.now);
  };
  SECTION("a replica of the API server") {
    set_plane(false, reason::control_plane_unhealthy, "not ready: kubeAPIServer 2 of 3");
    status.control_plane.repairs = {{.component = "kubeAPIServer", .count = 1, .time = scene.now}};
    const auto p = scene.plan();
    REQUIRE(p.plan.actions.size() == 1);
    CHECK(p.plan.actions[0].why == "a replica of the control plane's apiserver is unhealthy");
    scene.run(20s);
    REQUIRE(scene.repairs.size() == 1);
    CHECK(scene.repairs[0].spec.subject.name == "apiserver");
    CHECK(scene.repairs[0].status.phase == RepairPhase::held);
    set_plane(true, reason::ready, "");
    scene.run(20s);
    CHECK(scene.repairs[0].status.phase == RepairPhase::recovered);
    scene.run(20s);
    CHECK(scene.repairs.size() == 1);  // the status still has the same replacement
    status.control_plane.repairs[0].time = scene.now + 1s;
    scene.run(20s);
    CHECK(scene.repairs.size() == 2);
  }
  SECTION("a member of etcd whose node is lost needs a person") {
    set_plane(false, reason::control_plane_unhealthy, "");
    status.control_plane.etcd.emplace().unready_since = scene.now;
    scene.run(9min, 60s);
    CHECK(scene.repairs.empty());
    scene.run(2min, 60s);
    REQUIRE(scene.repairs.size() == 1);
    CHECK(scene.repairs[0].spec.subject.name == "etcd");
    CHECK(scene.repairs[0].status.blocked_by->reason == reason::escalated);
    scene.repairs[0].metadata.annotations.set(api::annotation::acknowledge, "ticket 7");
    scene.pass();
    CHECK(scene.repairs[0].status.acknowledged);
    status.control_plane.etcd->unready_since = {};  // another component still isn't ready
    scene.run(20s);
    CHECK(scene.repairs[0].status.phase == RepairPhase::recovered);
    status.control_plane.etcd->unready_since = scene.now;
    scene.run(11min, 60s);
    CHECK(scene.repairs.size() == 2);
  }
  SECTION("a member of etcd that restarts while the API server has long lacked a replica needs nobody") {
    set_plane(false, reason::control_plane_unhealthy, "not ready: kubeAPIServer 2 of 3");
    scene.run(11min, 60s);
    status.conditions.front().message = "not ready: etcd 2 of 3, kubeAPIServer 2 of 3";  // the condition keeps its time
    status.control_plane.etcd.emplace().unready_since = scene.now;
    scene.run(20s);
    CHECK(scene.repairs.empty());
  }
  SECTION("a member of etcd that endstate replaces needs nobody, also while it catches up") {
    status.control_plane.etcd.emplace().unready_since = scene.now;
    set_plane(false, reason::etcd_member_lost, "hz-a-etcd-1 lost its data and is being replaced");
    scene.run(20s);
    REQUIRE(scene.repairs.size() == 1);
    CHECK(scene.repairs[0].status.phase == RepairPhase::held);
    set_plane(false, reason::control_plane_unhealthy, "not ready: etcd 2 of 3");
    scene.run(60s);
    CHECK(scene.repairs[0].status.phase == RepairPhase::held);
    set_plane(true, reason::ready, "");
    status.control_plane.etcd->unready_since = {};
    scene.run(20s);
    CHECK(scene.repairs[0].status.phase == RepairPhase::recovered);
  }
}
