// Tests how a machine carries out the orders of its Repair, and what happens if an order meets something else.
#include <algorithm>
#include <catch2/catch.hpp>
#include <chrono>
#include <memory>
#include <string>

#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/machine/repair/orders_testing.hpp"
#include "controllers/repair/stops/consent.hpp"

using namespace endstate::machine;
using namespace endstate::machine::testing;
using namespace std::chrono_literals;

namespace {

using Step = api::RepairStepType;

std::string result_of(const RepairWorld& w) {
  const auto& last = w.ended();
  return last.revision.str() + " " + std::string(reconcile::name_of(last.result)) + " " + last.reason.str();
}

// The guard refuses these operations from the (max + 1)th within an hour.
void limit(RepairWorld& w, api::BudgetOperation operation, std::int64_t max) {
  w.guard.limit(w.guard.budget(), operation).windows = {{3600s, max}};
}

void put_into_quarantine(RepairWorld& w, const char* reason) {
  reconcile::set_condition(w.host.status.conditions,
                           {.type = "Quarantined",
                            .status = ConditionStatus::true_,
                            .reason = reason,
                            .message = "so that no machine claims it",
                            .last_transition_time = {},
                            .observed_generation = {}},
                           w.now);
}

}  // namespace

TEST_CASE("a host isn't reinstalled while local volumes can't be ruled out", "[repair]") {
  RepairWorld w;
  w.local_volumes.reset();
  w.order(Step::reinstall);
  w.pass();
  CHECK_FALSE(w.last.permit);
  CHECK(std::ranges::count(w.last.queries, "local-volumes", &reconcile::Query::id) == 1);
  w.local_volumes.emplace().body = reconcile::fail(reconcile::Code::forbidden, "no right");
  w.pass();
  CHECK_FALSE(w.machine.status.operation);
  CHECK(result_of(w) == "5ca1ab1e-1 Failed LocalVolumes");
}

TEST_CASE("a Reinstall asks again for volumes that can't be listed, until its time limit", "[repair]") {
  RepairWorld w;
  w.local_volumes->body = reconcile::fail(reconcile::Code::throttled, "too many requests");
  w.order(Step::reinstall);
  const auto start = w.now;
  for (; w.now < start + 290s; w.now += 10s) w.pass();
  CHECK_FALSE(w.machine.status.operation);
  REQUIRE(w.machine.status.blocked_by);
  CHECK(w.machine.status.blocked_by->reason == "LocalVolumes");
  SECTION("they can be listed again") {
    w.local_volumes.emplace();
    w.pass();
    CHECK(w.machine.status.operation);
  }
  SECTION("they can't") {
    const auto failure = std::exchange(w.local_volumes, std::nullopt);  // an answer that is late doesn't restart the clock
    w.pass();
    w.local_volumes = failure;
    w.now += 20s;
    w.pass();
    CHECK(result_of(w) == "5ca1ab1e-1 Failed LocalVolumes");
  }
}

TEST_CASE("the agent carries out an order, or the BMC if the agent can't", "[repair]") {
  struct Case {
    Step step;
    bool alive, has_bmc;
    std::string by;  // or the reason why nobody can do it
  };
  for (const Case& c :
       {Case{Step::restart_service, true, false, "agent"}, Case{Step::restart_service, false, true, "AgentSilent"},
        Case{Step::recover_package, true, false, "agent"}, Case{Step::recover_package, false, true, "AgentSilent"},
        Case{Step::reboot, true, true, "agent"}, Case{Step::reboot, false, true, "BMC"}, Case{Step::reboot, false, false, "NoBmc"},
        Case{Step::reinstall, true, true, "BMC"}, Case{Step::reinstall, false, true, "BMC"}, Case{Step::reinstall, true, false, "NoBmc"},
        Case{Step::evict, true, true, "evictions"}, Case{Step::evict, false, true, "evictions"}}) {
    INFO(reconcile::name_of(c.step) << ", agent " << (c.alive ? "alive" : "silent") << ", " << c.by);
    RepairWorld w;
    w.alive = c.alive;
    if (!c.has_bmc) w.host.spec.bmc.reset();
    w.order(c.step, c.step == Step::recover_package ? "kubelet" : "");
    w.pass();
    const auto& op = w.machine.status.operation;
    if (c.by == "AgentSilent" || c.by == "NoBmc") {
      CHECK_FALSE(op);
      CHECK_FALSE(w.last.permit);  // it costs no budget
      CHECK(result_of(w) == "5ca1ab1e-1 Failed " + c.by);
    } else {
      REQUIRE(op);
      CHECK(w.last.permit->begin_within == 10s);  // then the evidence is too old
      CHECK((op->owner == "repair" && op->revision == "5ca1ab1e-1" && op->step == c.step));
      CHECK(op->type == (c.step == Step::reinstall ? api::OperationType::reinstall : api::OperationType::repair));
      CHECK(op->deadline == op->start_time + 600s);
      CHECK(op->by_bmc.value_or(false) == (c.by == "BMC"));
      CHECK(w.assignment.spec.requests.size() == (c.by == "agent" ? 1U : 0U));
      CHECK(w.has_taint("endstate.dev/isolated") == (c.by == "evictions"));
      w.live(6);
      CHECK_FALSE(op);
      CHECK(result_of(w) == "5ca1ab1e-1 Succeeded Succeeded");
      CHECK(w.carried_out.size() == (c.by == "agent" ? 1U : 0U));
    }
    const auto writes = w.writes;
    w.live(20);
    CHECK(w.writes <= writes + 2);  // the agent's new report, and the boot that was seen
    CHECK(w.ended().revision == "5ca1ab1e-1");
    CHECK(w.machine.status.restarts == 0);  // no reboot that endstate didn't cause
    CHECK(w.trusted);
  }
}

TEST_CASE("the agent is told what the order concerns", "[repair]") {
  RepairWorld w;
  const auto request = [&](Step step, const char* slot) {
    w.order(step, slot);
    w.live(4);
    return w.carried_out.back();
  };
  CHECK(request(Step::restart_service, "kubelet") == api::HostRequest{"5ca1ab1e-1", api::RequestType::restart_service, "kubelet"});
  CHECK(request(Step::restart_service, "") == api::HostRequest{"5ca1ab1e-2", api::RequestType::restart, ""});
  CHECK(request(Step::recover_package, "kubelet") == api::HostRequest{"5ca1ab1e-3", api::RequestType::recover_package, "kubelet"});
  CHECK(request(Step::reboot, "") == api::HostRequest{"5ca1ab1e-4", api::RequestType::reboot, ""});
  CHECK(w.carried_out.size() == 4);
  CHECK(w.assignment.spec.requests.size() == 1);
}

TEST_CASE("an order is carried out once and counts once, wherever the operator dies", "[repair]") {
  struct Row {
    Step step;
    std::size_t requests;  // to the agent
    api::BudgetOperation counts_as = api::BudgetOperation::machine_repair;
    std::optional<api::AfterEviction> after{};
  };
  for (const Row& row : {Row{Step::restart_service, 1}, Row{Step::recover_package, 1}, Row{Step::reboot, 1},
                         Row{Step::reinstall, 0, api::BudgetOperation::machine_reinstall}, Row{Step::evict, 0},
                         Row{Step::evict, 0, api::BudgetOperation::machine_repair, api::AfterEviction::out_of_service}})
    for (int round = 0; round < 4; ++round)
      for (int write = 0; write < 3; ++write) {
        INFO(reconcile::name_of(row.step) << (row.after ? " of a dead host" : "") << ": dies in round " << round << " before write "
                                          << write);
        RepairWorld w;
        w.alive = !row.after;
        w.pods.emplace_back().metadata.uid = "p1";
        limit(w, row.counts_as, 2);
        const auto order = [&] { w.order(row.step, "kubelet").after = row.after; };
        const auto live = [&](int dies_in) {
          for (int i = 0; i < 12; ++i) {
            w.work();
            w.pass(i == dies_in ? write : -1);
            w.now += 5s;
          }
        };
        order();
        live(round);
        CHECK(result_of(w) == "5ca1ab1e-1 Succeeded Succeeded");
        CHECK(w.carried_out.size() == row.requests);
        CHECK(w.pods.empty() == (row.step == Step::evict));
        order();
        live(-1);
        CHECK(result_of(w) == "5ca1ab1e-2 Succeeded Succeeded");
        order();
        live(-1);
        CHECK(w.ended().revision == "5ca1ab1e-2");
        REQUIRE(w.machine.status.blocked_by);  // where the Repair finds what holds its order
        CHECK(w.machine.status.blocked_by->reason == "WindowFull");
        CHECK(w.trusted);
      }
}

TEST_CASE("an order waits while the caches are older than what the API servers have", "[repair]") {
  const auto step = GENERATE(values<Step>({Step::reboot, Step::replace}));
  INFO(reconcile::name_of(step));
  RepairWorld w;
  const auto has_begun = [&] { return w.boots > 1 || reconcile::is_true(w.machine.status.conditions, "ReplacementWanted"); };
  if (step == Step::replace) put_into_quarantine(w, "Quarantined");
  w.order(step);
  w.evidence.was_read = false;
  w.evidence.queries.emplace_back().id = "newest nodes";
  w.live(2);
  CHECK(w.last.queries.size() == 1);
  w.evidence.was_read = true;
  w.evidence.problem = "the watch of nodes is late";
  w.live(2);
  CHECK_FALSE(has_begun());
  CHECK_FALSE(w.machine.status.operation);
  REQUIRE(w.machine.status.blocked_by);
  CHECK(w.machine.status.blocked_by->reason == "ConnectionLost");
  w.evidence.problem.clear();
  w.live(6);
  CHECK(has_begun());
}

TEST_CASE("a guard that can't answer is asked again by the same evidence, and then rests", "[repair]") {
  RepairWorld w;
  w.order(Step::reboot);
  w.evidence.queries.emplace_back().id = "newest nodes";
  w.failures.push_back({.what = "ask the guard", .error = {reconcile::Code::unavailable, "the ledger can't be written", {}, {}}});
  w.pass();
  REQUIRE(w.machine.status.blocked_by);
  CHECK(w.machine.status.blocked_by->kind == "GuardLedger");
  CHECK_FALSE(w.last.permit);         // this pass shows why nothing begins
  CHECK(w.last.queries.size() == 1);  // the runtime would drop the answer otherwise, and the next pass would have to read again
  SECTION("the evidence is too old by now") {
    w.evidence.was_read = false;
    w.pass();
    CHECK_FALSE(w.last.permit);
    CHECK(w.last.queries.empty());
    CHECK(w.last.again == 30s);
    CHECK(w.machine.status.blocked_by->kind == "GuardLedger");
    w.failures.clear();
    w.pass();
    CHECK(w.last.queries.size() == 1);
    w.evidence.was_read = true;
  }
  w.pass();
  CHECK(w.last.permit);
  CHECK(w.last.queries.size() == 1);
  CHECK(w.machine.status.operation);
}

TEST_CASE("an order begins only while the machine has a sign of its Repair, unless a user has asked for it", "[repair]") {
  RepairWorld w;
  w.repair.spec.signs.emplace_back().type = "NodeReady";
  w.order(Step::reboot);
  w.live(4);
  CHECK_FALSE(w.machine.status.last_operation->revision == "5ca1ab1e-1");
  SECTION("it is ill") { w.alive = false; }
  SECTION("a user wants it") { w.repair.spec.requested_by = "true"; }
  w.live(6);
  CHECK(result_of(w) == "5ca1ab1e-1 Succeeded Succeeded");
}

TEST_CASE("no order begins after a person has said stop, also before the repair loop has seen that", "[repair]") {
  const auto step = GENERATE(values<Step>({Step::isolate, Step::evict, Step::reboot, Step::replace}));
  const std::string word = GENERATE(as<std::string>{}, "nothing", "cancel", "skip", "maintenance", "set", "policy paused", "policy edited");
  INFO(reconcile::name_of(step) << ": " << word);
  RepairWorld w;
  const auto policy = std::make_shared<api::RepairPolicy>();
  const auto set = std::make_shared<api::MachineSet>();
  policy->metadata.name = "p";
  policy->spec.mode = api::RepairMode::act;
  w.policies = {policy};
  w.set = set;
  w.repair.spec.policy_ref = api::NameRef{"p"};
  w.order(step).policies = endstate::repair::hash_of_policies(w.machine, w.policies);
  if (step == Step::replace) put_into_quarantine(w, "Quarantined");
  if (word == "cancel") w.repair.metadata.annotations.set("endstate.dev/cancel", "");
  if (word == "skip") w.machine.metadata.annotations.set("endstate.dev/skip-remediation", "");
  if (word == "maintenance") w.host.spec.maintenance.emplace().drain = false;
  if (word == "set") set->spec.paused = true;
  if (word == "policy paused") policy->metadata.annotations.set("endstate.dev/paused", "");
  if (word == "policy edited") policy->metadata.generation = 2;
  w.live(4);
  const bool has_begun =
      w.boots > 1 || w.has_taint("endstate.dev/isolated") || reconcile::is_true(w.machine.status.conditions, "ReplacementWanted");
  CHECK(has_begun == (word == "nothing"));
}

TEST_CASE("an eviction is given up when the signs have gone, or a person says stop", "[repair]") {
  RepairWorld w;
  w.repair.spec.signs.emplace_back().type = "NodeReady";
  w.alive = false;  // so its pod stays
  w.pods.emplace_back().metadata.uid = "p1";
  w.order(Step::evict);
  w.live(4);
  REQUIRE(w.machine.status.operation);
  SECTION("it is well") { w.alive = true; }
  SECTION("maintenance") { w.host.spec.maintenance.emplace().drain = false; }
  w.pods.emplace_back().metadata.uid = "p2";
  w.live(4);
  CHECK(result_of(w) == "5ca1ab1e-1 Superseded Superseded");
  CHECK_FALSE(w.pods.back().metadata.deletion_timestamp);
}

TEST_CASE("the Node of an isolated machine is cordoned before its first pod is evicted, wherever the operator dies", "[repair]") {
  RepairWorld w;
  w.node.spec.taints.push_back({.key = api::taint::isolated, .value = "machine", .effect = "NoSchedule"});
  w.pods.emplace_back().metadata.uid = "p1";
  w.order(Step::evict);
  w.pass(GENERATE(-1, 0, 1, 2));
  for (int i = 0; i < 4 && !w.node.spec.unschedulable.value_or(false); ++i) {
    w.pass();
    CHECK(w.pods.size() == 1);
  }
  CHECK(w.node.spec.unschedulable == true);
  w.live(4);
  CHECK(w.pods.empty());
}

TEST_CASE("a longer timeout moves the deadline of the order in progress, once", "[repair]") {
  RepairWorld w;
  w.alive = w.bmc_works = false;
  auto& order = w.order(Step::reboot);
  w.live(100);
  order.timeout = 900s;
  w.live(79);
  CHECK(w.machine.status.operation);
  w.live(4);
  CHECK(result_of(w) == "5ca1ab1e-1 Lost HostLost");
  REQUIRE(w.machine.status.repairs.size() == 1);
  CHECK(w.machine.status.repairs[0].uid == w.repair.metadata.uid);
}

TEST_CASE("a new machine that has failed gets signs and carries out orders, and its creation stays failed until it is well", "[repair]") {
  RepairWorld w;
  w.machine.status.node_ref.reset();
  w.machine.status.last_operation.reset();
  w.node.metadata.annotations = {};
  w.node.spec.taints = {{.key = "endstate.dev/not-ready", .value = {}, .effect = "NoSchedule", .time_added = {}}};
  w.machine.spec.readiness_gates = {{"NetworkReady"}};
  w.assignment.metadata.creation_timestamp = w.node.metadata.creation_timestamp = w.now;
  w.live(4);
  CHECK(w.machine.status.signs.empty());
  w.now += 1h;
  w.live(2);
  REQUIRE(w.machine.status.signs.size() >= 1);
  const auto creation = w.ended();
  REQUIRE(creation.result == api::OperationResult::failed);
  w.order(Step::restart_service);
  w.live(8);
  CHECK(w.carried_out.size() == 1);
  REQUIRE(w.machine.status.last_order);
  CHECK(w.machine.status.last_order->result == api::OperationResult::succeeded);
  CHECK(w.ended() == creation);
  CHECK(w.assignment.spec.grant_id == creation.id);
  CHECK(w.machine.status.phase == api::MachinePhase::failed);
}

TEST_CASE("the Host of a machine that is deleted while its Repair suspects it is quarantined before it is freed", "[repair]") {
  RepairWorld w;
  const bool is_suspected = GENERATE(true, false);
  w.repair.status.suspects_host = is_suspected;
  w.machine.metadata.deletion_timestamp = w.now;
  const auto writes_to_host = [&] {
    return std::ranges::any_of(w.last.actions, [](const auto& a) { return a.kind->resource->plural == "hosts"; });
  };
  auto in = in_service();
  in.repair = std::make_shared<api::Repair>(w.repair);
  w.machine.status.node_ref.reset();  // with the next two: everything is undone
  in.machine = std::make_shared<api::Machine>(w.machine);
  in.assignment = nullptr;
  in.node = nullptr;
  w.last = plan(in);
  REQUIRE(writes_to_host());
  CHECK(w.last.actions.back().why.starts_with("no Machine may claim it") == is_suspected);
}

TEST_CASE("an order that ends badly says why", "[repair]") {
  RepairWorld w;
  SECTION("the agent reports it") {
    w.fails = true;
    w.order(Step::restart_service, "kubelet");
    w.live(4);
    CHECK(result_of(w) == "5ca1ab1e-1 Failed RepairRequestFailed");
    CHECK(w.ended().message == "exit 1");
  }
  SECTION("the BMC loop reports it") {
    w.alive = w.bmc_works = false;
    w.order(Step::reboot);
    w.live(2);
    w.host.status.bmc->result = api::BmcResult::failed;
    w.host.status.bmc->reason = "BmcMismatch";
    w.live(1);
    CHECK(result_of(w) == "5ca1ab1e-1 Failed BmcMismatch");
  }
  SECTION("the BMC loop has switched nothing, because the host answers again") {
    w.alive = w.bmc_works = false;
    w.order(Step::reboot);
    w.live(2);
    w.host.status.bmc->result = api::BmcResult::failed;
    w.host.status.bmc->reason = "Superseded";
    w.live(1);
    CHECK(result_of(w) == "5ca1ab1e-1 Superseded Superseded");
  }
  SECTION("the BMC doesn't answer until the deadline") {
    w.alive = w.bmc_works = false;
    w.order(Step::reboot);
    w.live(119);
    CHECK(w.machine.status.operation);
    w.live(4);
    CHECK(result_of(w) == "5ca1ab1e-1 Lost HostLost");
  }
  SECTION("pods that can't be listed") {
    w.pods_error = reconcile::Error{reconcile::Code::throttled, "too many requests"};
    w.order(Step::evict).timeout = 60s;
    w.live(20);
    CHECK(result_of(w) == "5ca1ab1e-1 Failed DrainBlocked");
  }
  SECTION("a pod that can't be evicted") {
    w.alive = false;
    w.pods.emplace_back().metadata.uid = "p1";
    w.order(Step::evict).timeout = 60s;
    w.live(20);
    CHECK(result_of(w) == "5ca1ab1e-1 Lost HostLost");
    CHECK(w.pods.size() == 1);
  }
  CHECK_FALSE(w.machine.status.operation);
}

TEST_CASE("a machine that flapped doesn't count as ill after its repair, but still does after an eviction or a failure", "[repair]") {
  struct Row {
    Step step;
    bool fails, heals;
  };
  for (const Row& row : {Row{Step::reboot, false, true}, Row{Step::restart_service, false, true}, Row{Step::restart_service, true, false},
                         Row{Step::evict, false, false}}) {
    INFO(reconcile::name_of(row.step) << (row.fails ? " fails" : ""));
    RepairWorld w;
    w.fails = row.fails;
    auto& status = w.machine.status;
    auto& flapping = status.signs.emplace_back();
    flapping.type = "Flapping";
    flapping.source = api::SignSource::probe;
    flapping.status = ConditionStatus::true_;
    status.recoveries.assign(5, w.now);
    w.repair.spec.signs = status.signs;
    w.order(row.step, "kubelet");
    w.live(10);
    REQUIRE(w.ended().revision == "5ca1ab1e-1");
    CHECK(status.signs.empty() == row.heals);
  }
}

TEST_CASE("a reboot lasts until the kubelet of the new boot says that the Node is Ready, or until the deadline", "[repair]") {
  for (const bool by_agent : {true, false})
    for (const bool comes_back : {true, false}) {
      INFO((by_agent ? "by the agent" : "by the BMC") << (comes_back ? "" : ", and the Node doesn't come back"));
      RepairWorld w;
      w.node.status.node_info.boot_id = "boot-1";
      w.alive = by_agent;
      w.order(Step::reboot);
      w.live(6);
      REQUIRE(w.boots == 2);
      CHECK(w.machine.status.operation);  // the Node is still Ready by the word of the last boot
      if (comes_back)
        w.node.status.node_info.boot_id = "boot-2";
      else
        w.now += 600s;
      w.live(2);
      CHECK_FALSE(w.machine.status.operation);
      CHECK(result_of(w) == "5ca1ab1e-1 Succeeded Succeeded");
      CHECK(w.machine.status.restarts == 0);
    }
}

TEST_CASE("a host that comes back doesn't do what earlier orders wanted, and the guard knows all the time what it works on", "[repair]") {
  RepairWorld w;
  w.order(Step::reboot);
  w.pass();  // the agent is asked, and the host dies before it has seen that
  REQUIRE(w.assignment.spec.requests.size() == 1);
  w.alive = false;
  w.now += 601s;
  w.live(2);
  CHECK(result_of(w) == "5ca1ab1e-1 Lost HostLost");
  w.order(Step::restart_service, "kubelet");
  w.live(2);
  CHECK(result_of(w) == "5ca1ab1e-2 Failed AgentSilent");
  w.order(Step::reboot);
  w.live(8);
  CHECK(result_of(w) == "5ca1ab1e-3 Succeeded Succeeded");
  CHECK(w.alive);
  CHECK(w.carried_out.empty());
  CHECK(w.trusted);
}

TEST_CASE("a host that comes back after the end of its order doesn't carry it out, whatever has become of the Repair", "[repair]") {
  RepairWorld w;
  w.order(Step::reboot);
  w.pass();  // the agent is asked, and the host dies before it has seen that
  REQUIRE(w.assignment.spec.requests.size() == 1);
  w.alive = false;
  SECTION("it waits for the next step") {}
  SECTION("it was cancelled or deleted") { w.repair.status.order.reset(); }
  SECTION("its assignment is from a backup") { w.machine.status.assignment_sequence = w.assignment.spec.sequence.value_or(0) + 5; }
  SECTION("the machine is taken back to another revision") {
    w.set = std::make_shared<api::MachineSet>();
    w.change_to("rev0", "k-0");
    w.machine.metadata.annotations.set("endstate.dev/rollback-to", "rev0");
  }
  w.live(100);
  REQUIRE(w.machine.status.operation);
  CHECK(w.machine.status.operation->revision == "5ca1ab1e-1");
  if (auto& order = w.repair.status.order) order->start_time = w.now;  // the repair loop has seen that it has begun
  w.now += 600s;
  for (int i = 0; i < 4 && w.machine.status.operation && w.machine.status.operation->owner == "repair"; ++i) w.live(1);
  CHECK(w.ended().revision == "5ca1ab1e-1");
  w.alive = true;
  w.live(10);
  CHECK(w.carried_out.empty());
  CHECK(w.boots == 1);
  CHECK(w.trusted);
}

TEST_CASE("an order for a host that may have died waits until it is known whether the BMC must carry it out", "[repair]") {
  for (const auto step : {Step::reboot, Step::evict})
    for (const bool is_dead : {true, false}) {
      INFO(reconcile::name_of(step) << (is_dead ? ", the host is dead" : ", the agent is heard again"));
      RepairWorld w;
      w.alive = false;
      w.silence = 110s;  // the Node is Unknown already, and the agent counts as silent after 180 s
      w.order(step).after = api::AfterEviction::out_of_service;
      for (int i = 0; i < 4; ++i) w.pass();
      CHECK_FALSE(w.machine.status.operation);
      CHECK(w.last.again == 5'000ms);
      w.silence = is_dead ? 181s : 3s;
      w.pass();
      REQUIRE(w.machine.status.operation);
      CHECK(w.machine.status.operation->by_bmc.value_or(false) == is_dead);
    }
  RepairWorld w;  // an eviction that leaves pods behind never needs the BMC
  w.alive = false;
  w.silence = 110s;
  w.order(Step::evict);
  w.pass();
  CHECK(w.machine.status.operation);
}

TEST_CASE("an outdated view of the Repair repeats no order", "[repair]") {
  RepairWorld w;
  const auto first = w.order(Step::restart_service, "kubelet");
  w.live(4);
  SECTION("a new leader still sees an order from before the last one") {
    w.order(Step::reboot);
    w.live(4);
    w.repair.status.order = first;
    w.live(4);
    CHECK(w.ended().revision == "5ca1ab1e-2");
  }
  SECTION("an update has ended since, and the repair loop hasn't seen the end of the order yet") {
    w.change_to("rev2", "k-2");
    w.live(10);
    CHECK(w.machine.status.revision == "rev2");
  }
  SECTION("the repair loop waits for the signs to go") {
    w.repair.status.order->end_time = w.now;
    w.change_to("rev2", "k-2");
    w.live(10);
    CHECK(w.ended().revision == "rev2");
  }
  CHECK(std::count_if(w.carried_out.begin(), w.carried_out.end(), [&](const auto& r) { return r.id == first.id; }) == 1);
  CHECK_FALSE(w.machine.status.operation);
}

TEST_CASE("an order and an update wait for each other, but not for an update that waits itself", "[repair]") {
  RepairWorld w;
  SECTION("the order is first") {
    w.order(Step::restart_service, "kubelet");
    w.pass();
    w.change_to("rev2", "k-2");
    w.pass();
    CHECK(w.machine.status.operation->owner == "repair");
    w.live(1);
    w.repair.status.order->end_time = w.now;
    w.live(8);
    CHECK(w.ended().revision == "rev2");
  }
  SECTION("the update is first") {
    w.change_to("rev2", "k-2");
    w.pass();
    w.order(Step::restart_service, "kubelet");
    w.pass();
    CHECK(w.machine.status.operation->type == api::OperationType::update);
    w.live(8);
    CHECK(w.ended().revision == "5ca1ab1e-1");
  }
  SECTION("the update isn't permitted") {
    limit(w, api::BudgetOperation::machine_update, 0);
    w.change_to("rev2", "k-2");
    w.live(2);
    w.order(Step::restart_service, "kubelet");
    w.repair.status.isolated = true;
    w.live(8);
    CHECK(result_of(w) == "5ca1ab1e-1 Succeeded Succeeded");
    CHECK(w.has_taint("endstate.dev/isolated"));
    w.repair.status.isolated = false;
    w.live(8);
    CHECK_FALSE(w.has_taint("endstate.dev/isolated"));  // the update still waits
    const auto writes = w.node_writes;
    w.live(20);
    CHECK(w.node_writes == writes);
    CHECK(w.machine.status.revision == "rev1");
    return;
  }
  CHECK(w.machine.status.revision == "rev2");
  CHECK(w.carried_out.size() == 1);
}

TEST_CASE("a rollback replaces an order that the host hasn't got yet, and waits for any other", "[repair]") {
  RepairWorld w;
  w.set = std::make_shared<api::MachineSet>();
  const auto roll_back = [&] {
    w.change_to("rev0", "k-0");
    w.machine.metadata.annotations.set("endstate.dev/rollback-to", "rev0");
  };
  const auto give_in = [&] {  // what the repair loop does when its order was superseded
    CHECK(result_of(w) == "5ca1ab1e-1 Superseded Superseded");
    w.repair.status.order.reset();
  };
  SECTION("pods are being evicted") {
    w.pods.emplace_back().metadata.uid = "p1";
    w.order(Step::evict);
    w.pass();
    roll_back();
    w.pass();
    give_in();
  }
  SECTION("the operator died before it asked the agent") {
    w.order(Step::reboot);
    w.pass(1);
    REQUIRE(w.machine.status.operation);
    roll_back();
    w.pass();
    give_in();
    CHECK(w.carried_out.empty());
  }
  SECTION("the agent was asked") {
    w.order(Step::reboot);
    w.pass();
    roll_back();
    w.pass();
    CHECK(w.machine.status.operation->owner == "repair");
    w.live(1);
    w.repair.status.order->end_time = w.now;
  }
  SECTION("the rollback isn't permitted yet, and no order gets in between") {
    w.guard.limit(w.guard.budget(), api::BudgetOperation::machine_rollback).max_concurrent = reconcile::IntOrPercent{0, false};
    roll_back();
    w.order(Step::reboot);
    for (int i = 0; i < 4; ++i) w.pass();  // the guard is asked once, and isn't asked again for 2 s
    CHECK_FALSE(w.machine.status.operation);
    w.guard.budgets.clear();
    w.repair.status.order.reset();
  }
  w.live(10);
  CHECK(w.ended().type == api::OperationType::rollback);
  CHECK(w.machine.status.revision == "rev0");
}

TEST_CASE("a deletion replaces an order, but waits for a host whose power is being switched", "[repair]") {
  RepairWorld w;
  const auto locked_by = [&] { return w.machine.status.operation->type; };
  SECTION("the agent is at work") {
    w.order(Step::restart_service, "kubelet");
    w.pass();
    w.machine.metadata.deletion_timestamp = w.now;
    w.pass();
    CHECK(locked_by() == api::OperationType::delete_);
    CHECK(result_of(w) == "5ca1ab1e-1 Superseded Superseded");
    CHECK(w.assignment.spec.requests.empty());  // the drain may take long, and the host must do nothing else meanwhile
  }
  SECTION("the BMC is at work") {
    w.alive = w.bmc_works = false;
    w.order(Step::reboot);
    w.live(2);
    w.machine.metadata.deletion_timestamp = w.now;
    w.live(2);
    CHECK(locked_by() == api::OperationType::repair);
    REQUIRE(w.machine.status.blocked_by);
    CHECK(w.machine.status.blocked_by->reason == "Repairing");
    SECTION("until it is done") { w.host.status.bmc->result = api::BmcResult::done; }
    SECTION("until the deadline") { w.now += 600s; }
    SECTION("or a user forces it") { w.machine.metadata.annotations.set("endstate.dev/force-delete", "the rack is gone"); }
    w.pass();
    CHECK(locked_by() == api::OperationType::delete_);
  }
}

TEST_CASE("an order doesn't keep its lock while the deletion of its machine waits", "[repair]") {
  RepairWorld w;
  limit(w, api::BudgetOperation::machine_delete, 0);
  w.alive = false;  // so its pod stays
  w.silence = 30s;
  w.pods.emplace_back().metadata.uid = "p1";
  const auto step = GENERATE(Step::evict, Step::restart_service);
  w.order(step);
  w.live(4);
  REQUIRE(w.machine.status.operation);
  w.machine.metadata.deletion_timestamp = w.now;
  w.live(4);
  CHECK(w.machine.status.operation.has_value() == (step != Step::evict));
  w.live(125);
  CHECK(result_of(w) == "5ca1ab1e-1 Superseded Superseded");
  CHECK_FALSE(w.machine.status.operation);
  CHECK(w.assignment.spec.requests.empty());
  CHECK(w.assignment.spec.state == api::AssignmentState::active);
}

TEST_CASE("an order stands still during a pause, and ends if its Repair does", "[repair]") {
  RepairWorld w;
  SECTION("paused before the agent was asked: it is asked afterwards, and the time of the pause doesn't count") {
    w.order(Step::restart_service, "kubelet");
    w.pass(1);
    w.machine.spec.paused = true;
    w.live(3);
    CHECK(w.carried_out.empty());
    w.now += 3600s;
    w.machine.spec.paused.reset();
    w.live(4);
    CHECK(result_of(w) == "5ca1ab1e-1 Succeeded Succeeded");
  }
  SECTION("cancelled before the agent was asked") {
    w.order(Step::reboot);
    w.pass(1);
    w.repair.status.order.reset();
    w.live(4);
    CHECK(result_of(w) == "5ca1ab1e-1 Superseded Superseded");
    CHECK(w.carried_out.empty());
  }
  SECTION("cancelled afterwards: the host finishes it") {
    w.order(Step::reboot);
    w.pass();
    w.repair.status.order.reset();
    w.live(4);
    CHECK(result_of(w) == "5ca1ab1e-1 Succeeded Succeeded");
  }
  CHECK_FALSE(w.machine.status.operation);
}

TEST_CASE("a machine is to be replaced only while its host is in quarantine and its Repair asks for it", "[repair]") {
  RepairWorld w;
  const auto wanted = [&] { return reconcile::is_true(w.machine.status.conditions, "ReplacementWanted"); };
  w.order(Step::replace);
  w.live(2);
  CHECK_FALSE(wanted());  // the next machine could claim the host
  put_into_quarantine(w, "Quarantined");
  w.live(1);
  CHECK(wanted());
  CHECK_FALSE(w.machine.status.operation);  // the set carries it out
  w.repair.status.order.reset();
  w.pass();
  CHECK_FALSE(wanted());
  REQUIRE(w.last.status);
  CHECK(w.last.status->settle == 0ms);
}

TEST_CASE("a host leaves the quarantine if its machine isn't replaced after all", "[repair]") {
  RepairWorld w;
  const auto is_in_quarantine = [&] { return reconcile::is_true(w.host.status.conditions, "Quarantined"); };
  SECTION("its Repair doesn't ask for it any more") {
    put_into_quarantine(w, "Quarantined");
    w.live(4);
    CHECK(is_in_quarantine());  // the order is written just after the Host
    w.order(Step::replace);
    w.live(40);
    CHECK(is_in_quarantine());
    w.repair.status.order.reset();
    w.live(3);
    CHECK_FALSE(is_in_quarantine());
    CHECK_FALSE(reconcile::is_true(w.machine.status.conditions, "ReplacementWanted"));
  }
  SECTION("the set has deleted the machine already") {
    w.order(Step::replace);
    put_into_quarantine(w, "Quarantined");
    w.live(20);
    w.machine.metadata.deletion_timestamp = w.now;
    w.repair.status.order.reset();
    w.pass();
    CHECK(is_in_quarantine());
  }
  SECTION("a person has set it") {
    put_into_quarantine(w, "FansRattle");
    w.live(40);
    CHECK(is_in_quarantine());
  }
}
