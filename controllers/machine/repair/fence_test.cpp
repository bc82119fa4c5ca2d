// Tests how pods are kept away from a machine that is being repaired, and when Kubernetes may delete those of a host that is off.
#include <catch2/catch.hpp>
#include <chrono>

#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/machine/repair/orders_testing.hpp"

using namespace endstate::machine;
using namespace endstate::machine::testing;
using namespace std::chrono_literals;

namespace {

using Step = api::RepairStepType;

constexpr std::string_view isolated = "endstate.dev/isolated", out_of_service = "node.kubernetes.io/out-of-service";

bool is_off(const RepairWorld& w) { return w.host.status.bmc && w.host.status.bmc->power == api::PowerState::off; }

}  // namespace

TEST_CASE("a machine stays isolated as long as its Repair wants it, and its taint is written once", "[repair]") {
  RepairWorld w;
  w.repair.status.isolated = true;
  w.live(20);
  CHECK(w.has_taint(isolated));
  CHECK(w.node_writes == 1);
  CHECK(w.machine.status.phase == api::MachinePhase::running);
  SECTION("through an update") {
    w.change_to("rev2", "k-2");
    w.live(12);
    CHECK(w.machine.status.revision == "rev2");
    CHECK(w.node_writes == 1);
  }
  SECTION("through an update that drains") {
    w.change_to("rev2", "k-2", api::Disruption::drain);
    w.live(12);
    CHECK(w.machine.status.revision == "rev2");
    CHECK(w.node_writes == 2);  // the cordon, which ends with the isolation
    CHECK(cordoned_by_us(w.node));
  }
  SECTION("through an order") {
    w.order(Step::reboot);
    w.live(12);
    CHECK(w.carried_out.size() == 1);
    CHECK(w.node_writes == 1);
  }
  CHECK(w.machine.status.last_operation->result == api::OperationResult::succeeded);
  const int writes_before = w.node_writes;
  w.repair.status.isolated = false;
  w.repair.status.order.reset();
  w.live(10);
  CHECK_FALSE(w.has_taint(isolated));
  CHECK_FALSE(w.node.spec.unschedulable.value_or(false));
  CHECK(w.node_writes == writes_before + 1);
}

TEST_CASE("a Node is isolated only while its machine is certainly ill, and that can always end", "[repair]") {
  RepairWorld w;
  w.repair.spec.signs.emplace_back().type = "AgentAlive";
  w.alive = false;
  w.repair.status.isolated = true;
  w.evidence.was_read = false;
  w.evidence.queries.emplace_back().id = "newest nodes";
  w.live(2);
  CHECK(w.last.queries.size() == 1);
  w.evidence.was_read = true;
  w.evidence.problem = "the watch of nodes is late";
  w.live(2);
  CHECK_FALSE(w.has_taint(isolated));
  REQUIRE(w.machine.status.blocked_by);
  CHECK(w.machine.status.blocked_by->reason == "ConnectionLost");
  w.evidence.problem.clear();
  SECTION("it has healed") {
    w.alive = true;
    w.live(4);
    CHECK_FALSE(w.has_taint(isolated));
  }
  SECTION("it is still ill") {
    w.live(2);
    CHECK(w.has_taint(isolated));
    w.alive = true;
    w.repair.status.isolated = false;
    w.evidence.problem = "nodes can't be read";
    w.live(4);
    CHECK_FALSE(w.has_taint(isolated));
  }
}

TEST_CASE("an order that comes together with the isolation begins after it, by the same answers", "[repair]") {
  RepairWorld w;
  w.repair.status.isolated = true;
  w.order(Step::restart_service);
  w.evidence.was_read = false;
  w.evidence.queries.emplace_back().id = "newest nodes";
  w.pass();
  CHECK(w.last.queries.size() == 1);
  CHECK(w.node_writes == 0);
  w.evidence.was_read = true;
  w.pass();
  CHECK(w.has_taint(isolated));
  CHECK_FALSE(w.machine.status.operation);
  w.pass();
  CHECK(w.machine.status.operation);
}

TEST_CASE("after an eviction no pod comes back before the Repair goes on", "[repair]") {
  RepairWorld w;
  w.pods.emplace_back().metadata.uid = "p1";
  w.order(Step::evict);
  w.live(10);
  CHECK(w.pods.empty());
  CHECK(w.has_taint(isolated));
  w.repair.status.order.reset();
  w.live(2);
  CHECK_FALSE(w.has_taint(isolated));
}

TEST_CASE("an isolation by another component is enough, and stays", "[repair]") {
  RepairWorld w;
  w.node.spec.taints.push_back({.key = isolated, .value = "another", .effect = "NoSchedule", .time_added = {}});
  w.repair.status.isolated = true;
  w.live(4);
  w.repair.status.isolated = false;
  w.live(4);
  CHECK(w.node.spec.taints.size() == 1);
  CHECK(w.node_writes == 0);
}

TEST_CASE("while an isolation isn't permitted, the machine is looked after as always", "[repair]") {
  RepairWorld w;
  w.guard.limit(w.guard.budget(), api::BudgetOperation::close_scheduling).windows = {{3600s, 0}};
  w.repair.status.isolated = true;
  w.machine.spec.labels = {{"zone", "a"}};
  w.live(6);
  CHECK_FALSE(w.has_taint(isolated));
  REQUIRE(w.machine.status.blocked_by);
  CHECK(w.machine.status.blocked_by->reason == "WindowFull");
  CHECK(w.node_writes > 0);  // the label
}

TEST_CASE("the order Isolate is reported as done only with the taint, and until then its refusal is shown", "[repair]") {
  RepairWorld w;
  const auto is_reported = [&] { return reconcile::is_true(w.machine.status.conditions, "Isolated"); };
  w.guard.limit(w.guard.budget(), api::BudgetOperation::close_scheduling).windows = {{3600s, 0}};
  w.order(Step::isolate);
  w.live(6);
  CHECK_FALSE(is_reported());
  REQUIRE(w.machine.status.blocked_by);
  CHECK(w.machine.status.blocked_by->reason == "WindowFull");
  w.guard.budgets.clear();
  w.live(10);
  CHECK(w.has_taint(isolated));
  CHECK(is_reported());
  w.repair.status.order.reset();
  w.live(3);
  CHECK_FALSE(w.has_taint(isolated));
  CHECK_FALSE(is_reported());
}

// An open Node is closed for pods by such a taint. An isolated one isn't opened by the same write, so it needs a permit as well.
TEST_CASE("a taint of the spec reaches an isolated Node with a permit", "[repair]") {
  RepairWorld w;
  w.repair.status.isolated = true;
  w.live(4);
  w.machine.spec.taints = {{"gpu", "yes", api::TaintEffect::no_schedule}};
  for (int i = 0; i < 4; ++i) {
    w.live(1);
    for (const auto& a : w.last.actions)
      if (a.kind->resource->plural == "nodes") CHECK(a.guarded);
  }
  CHECK(w.has_taint("gpu"));
  CHECK(w.has_taint(isolated));
}

TEST_CASE("Kubernetes may delete the pods of a host only while it is proved to be off", "[repair]") {
  RepairWorld w;
  w.alive = false;
  w.pods.emplace_back().metadata.uid = "p1";
  w.repair.status.isolated = true;
  w.order(Step::evict).after = api::AfterEviction::out_of_service;
  const auto live = [&](int rounds) {
    for (int i = 0; i < rounds; ++i) {
      w.live(1);
      const auto& op = w.machine.status.operation;
      if (w.has_taint(out_of_service)) CHECK((is_off(w) && !(op && op->step == Step::reboot)));
    }
  };
  SECTION("the BMC doesn't answer") {
    w.bmc_works = false;
    live(130);
    CHECK(w.ended().result == api::OperationResult::lost);
    CHECK(w.pods.size() == 1);
    CHECK_FALSE(w.has_taint(out_of_service));
    return;
  }
  live(10);
  CHECK(w.ended().result == api::OperationResult::succeeded);
  CHECK(w.pods.empty());
  CHECK(w.has_taint(out_of_service));
  CHECK(is_off(w));
  const auto node_writes = w.node_writes;
  for (int i = 0; i < 6; ++i) {
    live(1);
    CHECK(w.has_taint(out_of_service));
  }
  CHECK(w.node_writes == node_writes);
  SECTION("the next step switches it on") {
    if (GENERATE(false, true)) w.machine.status.owned.reset();  // as when the status was lost
    w.order(Step::reboot);
    live(10);
    CHECK(w.ended().result == api::OperationResult::succeeded);
    CHECK(w.alive);
  }
  SECTION("a person's taint stands in its place") {
    w.machine.status.owned.reset();
    for (auto& taint : w.node.spec.taints) taint.time_added = {};
    w.order(Step::reboot);
    w.live(10);
    CHECK(w.has_taint(out_of_service));
    return;
  }
  SECTION("a person switches it on") {
    w.alive = true;
    w.host.status.bmc->power = api::PowerState::on;
    w.live(4);
  }
  CHECK_FALSE(w.has_taint(out_of_service));
  CHECK(w.has_taint(isolated));
  CHECK(w.trusted);
}

TEST_CASE("a host whose Node can be reached isn't switched off to evict its pods", "[repair]") {
  RepairWorld w;
  w.pods.emplace_back().metadata.uid = "p1";
  w.order(Step::evict).after = api::AfterEviction::out_of_service;
  w.live(6);
  CHECK(w.ended().result == api::OperationResult::succeeded);
  CHECK(w.pods.empty());
  CHECK_FALSE(w.host.status.bmc);
}
