// Repairs by the whole operator, with simulated hosts that break and heal (src/fleet): what depends on the repair, machine, set and guard
// loops together.
#include <set>

#include "apis/v1alpha1/repair.hpp"
#include "reconcile/transport/url.hpp"
#include "src/operator/wiring_testing.hpp"

using namespace endstate;
using namespace endstate::wiring_testing;

namespace {

json step(const std::string& kind, int timeout = 120) { return {{"step", kind}, {"timeoutSeconds", timeout}, {"verifySeconds", 30}}; }
json rule(const std::string& name, const std::string& sign, const std::vector<json>& workflow) {
  return {{"name", name}, {"when", json::array({json{{"type", sign}, {"forSeconds", 60}}})}, {"workflow", workflow}};
}

struct RepairWorld : World {
  std::set<std::string> orders;  // all that machines have begun
  int most = 0;                  // machines that carried out an order at the same time

  // All machines are in service, and the operator has seen them for long enough to repair them. Hosts with consecutive numbers are in
  // different racks, of which there are 10.
  RepairWorld(std::uint64_t seed, int size, bool far = false) : World(seed, static_cast<std::uint32_t>(size), far) {
    lead("a");
    settle(size);
    world.run_for(2min);
  }
  void policy(const std::vector<json>& rules, const json& limits = {{"active", "100%"}, {"intervalSeconds", 0}}) {
    create<api::RepairPolicy>("default", {{"metadata", {{"name", "p"}}},
                                          {"spec", {{"mode", "Act"}, {"maxUnhealthy", "100%"}, {"limits", limits}, {"rules", rules}}}});
  }
  static std::string host(int i) { return (i < 10 ? "host-000" : "host-00") + std::to_string(i); }
  void fault(const std::string& name, const json& text) {  // null: none any more
    patch<api::Host>("default", name, {{"metadata", {{"annotations", {{"fleet.endstate.dev/fault", text}}}}}});
  }
  void fault(int i, const json& text) { fault(host(i), text); }
  std::vector<json> repairs() const {
    std::vector<json> out;
    for (const auto& text : meta.list(resource_of<api::Repair>)) out.push_back(json::parse(text));
    return out;
  }
  int in_phase(const std::string& phase) const {
    const auto all = repairs();
    return static_cast<int>(
        std::count_if(all.begin(), all.end(), [&](const json& r) { return r.value("/status/phase"_json_pointer, "") == phase; }));
  }
  json cluster() const { return json::parse(meta.get(resource_of<api::Cluster>, "default", "blue").value_or("{}")); }
  // Time passes, and what machines do is recorded. An order takes longer than a look.
  bool watch(const std::function<bool()>& done, std::chrono::nanoseconds limit) {
    for (const auto end = world.now() + limit; world.now() < end; world.run_for(2s)) {
      record();
      if (done()) return true;
    }
    return done();
  }
  void record() {
    int now = 0;
    for (const auto& m : parsed_machines()) {
      const auto lock = m.value("/status/operation"_json_pointer, json::object());
      if (lock.value("owner", "") != "repair") continue;
      ++now;
      orders.insert(lock["revision"].get<std::string>());
    }
    most = std::max(most, now);
  }
  void watch_for(std::chrono::nanoseconds time) {
    watch([] { return false; }, time);
  }
};

}  // namespace

TEST_CASE("a broken service is restarted and a deadlocked kernel rebooted, and no other machine is touched", "[operator][repair]") {
  RepairWorld w(1, 20);
  w.policy({rule("node", "NodeReady", {step("RestartService"), step("Reboot", 300)}),
            rule("kernel", "KernelDeadlock", {step("Isolate"), step("Reboot", 300), step("Reopen")})});
  w.fault(3, "NodeNotReady,heals=Restart");
  w.fault(7, "KernelDeadlock,heals=Reboot");
  CHECK(w.watch([&] { return w.in_phase("Recovered") == 2 && w.are_ready() == 20; }, 20min));
  CHECK(w.orders.size() == 2);
}

TEST_CASE("a rack that breaks is suspected and not repaired machine by machine, and all is as before when it is well again",
          "[operator][repair]") {
  RepairWorld w(2, 40);
  w.policy({rule("node", "NodeReady", {step("RestartService")})});
  for (const int i : {1, 11, 21, 31}) w.fault(i, "NodeNotReady");
  REQUIRE(w.watch([&] { return w.cluster().contains("/status/suspects"_json_pointer); }, 1min));
  const auto suspects = w.cluster()["status"]["suspects"];
  CHECK(suspects.size() == 1);
  CHECK(suspects[0]["scope"] == "Rack");
  w.watch_for(10min);
  CHECK(w.orders.empty());
  for (const int i : {1, 11, 21, 31}) w.fault(i, nullptr);
  CHECK(w.watch([&] { return !w.cluster().contains("/status/suspects"_json_pointer) && w.are_ready() == 40; }, 20min));
  CHECK(w.orders.empty());
}

TEST_CASE("a tenth breaks at once with nothing in common: all are repaired, as fast as the limits allow", "[operator][repair]") {
  RepairWorld w(3, 40);
  w.policy({rule("node", "NodeReady", {step("RestartService")})}, {{"active", 2}});
  for (const int i : {2, 13, 24, 35}) w.fault(i, "NodeNotReady,heals=Restart");
  CHECK(w.watch([&] { return w.in_phase("Recovered") == 4; }, 30min));
  CHECK(w.most == 2);
  CHECK_FALSE(w.cluster().contains("/status/suspects"_json_pointer));
}

TEST_CASE("after 5 minutes without contact nothing is ordered for 90 s, and a machine that seemed ill is left alone",
          "[operator][repair]") {
  RepairWorld w(4, 10);
  w.policy({rule("node", "NodeReady", {step("RestartService")})});
  w.fault(3, "NodeNotReady");
  w.world.run_for(30s);  // less than the rule asks for
  w.op->env.cut("", true);
  w.world.run_for(5min);
  w.fault(3, nullptr);
  w.op->env.cut("", false);
  w.watch_for(5min);
  CHECK(w.orders.empty());
  CHECK(w.repairs().empty());
}

TEST_CASE("a machine that flaps is rebooted once, and nothing more is done if it stays well", "[operator][repair]") {
  RepairWorld w(13, 10);
  w.policy({rule("flaps", "Flapping", {step("Reboot", 300), step("Escalate")})});
  for (int i = 0; i < 5; ++i) {
    w.fault(3, "NodeNotReady");
    w.watch_for(1min);
    w.fault(3, nullptr);
    w.watch_for(1min);
  }
  CHECK(w.watch([&] { return w.in_phase("Recovered") == 1; }, 10min));
  w.watch_for(30min);
  CHECK(w.orders.size() == 1);
  CHECK(w.repairs().size() == 1);
}

// Neither silent watches nor silent agents show that: old events keep coming, and the API server answers. Only what is read before an order
// does. (Later than 4.5 minutes the agents' Leases look old, too, and the whole cluster is suspected: then there may be no Repair at all.)
TEST_CASE("while the operator sees a cluster minutes late, a machine that has healed meanwhile is left alone", "[operator][repair]") {
  const auto lag = GENERATE(4min, 5min, 10min);
  INFO(lag.count() << " minutes late");
  RepairWorld w(10, 10, true);
  w.fault(3, "NodeNotReady");
  const auto is_closed = [](const json& m) { return testing::condition_of(m, "SchedulingOpen").value("status", "") == "False"; };
  REQUIRE(w.until([&] { return w.count(is_closed) == 1; }, 1min));  // the operator's last write there before it repairs the machine
  w.world.run_for(2s);
  for (auto late = 10s; late <= lag; late += 10s) {  // in steps so small that the agents' Leases seem to be renewed in time
    w.op->env.delay_events("default/blue", late);
    w.world.run_for(20s);
  }
  w.fault(3, nullptr);
  w.policy({rule("node", "NodeReady", {step("RestartService")})});
  const auto is_shown = [&] {
    return std::ranges::any_of(w.repairs(),
                               [](const json& r) { return r.value("/status/blockedBy/reason"_json_pointer, "") == "ConnectionLost"; });
  };
  if (lag == 4min) CHECK(w.watch(is_shown, 90s));
  w.watch_for(5min);
  w.op->env.delay_events("default/blue", 0s);
  const auto is_over = [](const json& r) {  // the policy has taken over from the built-in one
    const bool is_built_in = r.value("/spec/policyRef/name"_json_pointer, "") == "endstate-default";
    const auto phase = r.value("/status/phase"_json_pointer, "");
    return phase == "Recovered" || (is_built_in && phase == "Cancelled");
  };
  const auto are_over = [&] { return std::ranges::all_of(w.repairs(), is_over); };
  CHECK(w.watch([&] { return are_over() && w.are_ready() == 10; }, 30min));  // the events that are under way come as late as before
  CHECK(w.orders.empty());
}

// They break when their updates have succeeded and the rollout pauses. Before that, the lock of the update would keep repairs away, too.
TEST_CASE("a revision breaks a third of the updated machines: they aren't repaired while it is judged, and it is rolled back",
          "[operator][repair]") {
  RepairWorld w(5, 20);
  w.policy({rule("node", "NodeReady", {step("Reboot")})});
  const json first{{"name", "first"}, {"updated", "30%"}, {"pause", {{"type", "Promotion"}, {"timeoutSeconds", 300}}}};
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"rollout", {{"steps", json::array({first})}}}}}});
  w.upgrade("k-2");
  const auto phase = [&] {
    const auto set = json::parse(w.meta.get(resource_of<api::MachineSet>, "default", "web").value_or("{}"));
    return set.value("/status/rollout/phase"_json_pointer, "");
  };
  REQUIRE(w.watch([&] { return phase() == "Paused" && w.ended("Succeeded") == 6; }, 10min));
  int updated = 0;
  for (const auto& m : w.machines())
    if (m["spec"]["packages"][0]["versionRef"]["name"] == "k-2" && ++updated <= 2)  // three could look like a common fault
      w.fault(m["status"]["nodeRef"]["name"].get<std::string>(), "NodeNotReady,package=k-2");
  const auto are_held = [&] {
    const auto all = w.repairs();
    return std::count_if(all.begin(), all.end(),
                         [](const json& r) { return r.value("/status/blockedBy/reason"_json_pointer, "") == "RevisionJudged"; }) == 2;
  };
  CHECK(w.watch(are_held, 4min));
  CHECK(w.watch([&] { return phase() == "RolledBack" && w.in_phase("Recovered") == 2 && w.are_ready() == 20; }, 20min));
  CHECK(w.orders.empty());
}

TEST_CASE("a disruption budget that forbids an eviction for ever calls a person, unless the step may go on", "[operator][repair]") {
  RepairWorld w(6, 10);
  auto evict = step("Evict", 60);
  const bool goes_on = GENERATE(false, true);
  if (goes_on) evict["onDrainTimeout"] = "Continue";
  w.policy({rule("node", "NodeReady", {evict, step("Reboot", 300)})});
  const auto machine = w.machines().front();
  const std::string node = machine["status"]["nodeRef"]["name"];
  w.create<reconcile::Pod>("default", {{"metadata", {{"name", "guarded"}}}, {"spec", {{"nodeName", node}}}});
  w.meta.evict = [](const std::string&) {
    return std::optional(reconcile::Error{reconcile::Code::throttled, "Cannot evict pod as it would violate the pod's disruption budget."});
  };
  w.patch<api::Host>("default", node, {{"metadata", {{"annotations", {{"fleet.endstate.dev/fault", "NodeNotReady,heals=Reboot"}}}}}});
  CHECK(w.watch([&] { return w.in_phase(goes_on ? "Recovered" : "NeedsHuman") == 1; }, 30min));
  const auto history = w.repairs().front()["status"]["history"];
  REQUIRE(history.size() == (goes_on ? 2 : 1));
  CHECK(history[0]["result"] == "Failed");
}

TEST_CASE("a machine that is ill again after each repair needs a person after the third", "[operator][repair]") {
  RepairWorld w(7, 10);
  w.policy({rule("node", "NodeReady", {step("RestartService")})});
  for (int i = 1; i <= 3; ++i) {
    w.fault(5, "NodeNotReady,heals=Restart");
    REQUIRE(w.watch([&] { return w.in_phase("Recovered") == i; }, 20min));
    w.fault(5, nullptr);
    w.world.run_for(10s);
  }
  w.fault(5, "NodeNotReady,heals=Restart");
  CHECK(w.watch([&] { return w.in_phase("NeedsHuman") == 1; }, 20min));
  CHECK(w.orders.size() == 3);
}

TEST_CASE("whatever is deleted or edited while an order runs, the machine gets no second one and doesn't stay locked",
          "[operator][repair]") {
  const std::string what =
      GENERATE(as<std::string>{}, "Repair", "Machine", "RepairPolicy", "workflow", "Host", "edited Machine", "edited Host");
  INFO(what);
  RepairWorld w(8, 10);
  w.policy({rule("node", "NodeReady", {step("Reboot", 300)})});
  w.fault(4, "NodeNotReady,heals=Reboot");
  REQUIRE(w.watch([&] { return !w.orders.empty(); }, 10min));
  w.world.run_for(1s);  // until the host is asked: before that, the order could still be given up, and another one would follow
  const auto remove = [&](const reconcile::Resource& resource, const std::string& name) {
    REQUIRE(w.meta.request({.verb = Verb::remove, .resource = &resource, .name_space = "default", .name = name}));
  };
  const auto repair = w.repairs().front();
  if (what == "Repair") remove(resource_of<api::Repair>, repair["metadata"]["name"]);
  if (what == "Machine") {
    remove(resource_of<api::Machine>, repair["spec"]["subject"]["name"]);
    w.fault(4, nullptr);  // the next Machine gets the same host
  }
  if (what == "RepairPolicy") remove(resource_of<api::RepairPolicy>, "p");
  if (what == "Host") remove(resource_of<api::Host>, w.host(4));
  if (what == "workflow")
    w.patch<api::RepairPolicy>("default", "p", {{"spec", {{"rules", json::array({rule("node", "NodeReady", {step("Escalate")})})}}}});
  // From now on the machine must not be repaired, but the order has begun.
  if (what == "edited Machine")
    w.patch<api::Machine>("default", repair["spec"]["subject"]["name"],
                          {{"metadata", {{"annotations", {{"endstate.dev/skip-remediation", "a person looks at it"}}}}}});
  if (what == "edited Host")
    w.patch<api::Host>("default", w.host(4), {{"spec", {{"maintenance", {{"reason", "a look"}, {"drain", false}}}}}});
  CHECK(w.watch([&] { return w.under_way() == 0 && w.in_phase("Running") == 0 && w.are_ready() == 10; }, 60min));
  CHECK(w.orders.size() == 1);
}

TEST_CASE("a zone is cut off for a while: none of its machines is repaired, and no Repair is left", "[operator][repair]") {
  RepairWorld w(11, 40);
  w.policy({rule("silent", "AgentAlive", {step("Reboot")})});
  std::vector<std::string> zone;
  for (const auto& text : w.meta.list(resource_of<api::Host>)) {
    const auto host = json::parse(text);
    if (host["spec"]["hardware"]["idc"] == "idc-c") zone.push_back(host["metadata"]["name"].get<std::string>());
  }
  REQUIRE(zone.size() == 12);  // more than a third of all would be a fault of the whole cluster
  for (const auto& host : zone) w.fault(host, "HostDown");
  const auto suspects = [&] { return w.cluster().value("/status/suspects"_json_pointer, json::array()); };
  REQUIRE(w.watch([&] { return suspects().size() == 1 && suspects()[0]["scope"] == "Zone"; }, 10min));
  w.watch_for(10min);
  for (const auto& host : zone) w.fault(host, nullptr);
  CHECK(w.watch([&] { return suspects().empty() && w.are_ready() == 40; }, 20min));
  CHECK(w.orders.empty());
  CHECK(w.repairs().empty());
}

TEST_CASE("a machine is replaced once, by one on another host, whenever the leader dies meanwhile", "[operator][repair]") {
  const int deadly = GENERATE(0, 1, 2, 3, 4, 5, 8);  // the leader dies with this write, counted from the quarantine; 0: it lives
  INFO("dies with write " << deadly);
  RepairWorld w(12, 6);
  w.policy({rule("node", "NodeReady", {step("Replace")})});
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"replicas", 5}}}});
  REQUIRE(w.until([&] { return w.machines().size() == 5; }));  // so a host is free
  int writes = 0;
  w.op->env.on_send = [&](const Call& c) {
    if (!c.resource || reconcile::is_read(c.verb) || c.resource->plural == "leases" || c.resource->plural == "events") return;
    if (c.query == "dryRun=All") return;  // a probe of the fence
    const bool quarantines = c.resource == &resource_of<api::Host> && c.body.find("Quarantined") != std::string::npos;
    if ((writes > 0 || quarantines) && ++writes == deadly) w.kill();
  };
  const auto ill = w.machines().front();
  const std::string host = ill["status"]["nodeRef"]["name"];
  w.fault(host, "NodeNotReady");
  if (deadly > 0) {
    REQUIRE(w.watch([&] { return writes >= deadly; }, 10min));
    w.lead("b");
  }
  std::size_t most = 0;
  const auto is_replaced = [&] {
    most = std::max(most, w.machines().size());
    return w.in_phase("Replaced") == 1 && w.are_ready() == 5;
  };
  CHECK(w.watch(is_replaced, 30min));
  CHECK(most == 5);
  CHECK(w.count([&](const json& m) { return m["metadata"]["uid"] == ill["metadata"]["uid"]; }) == 0);
  const auto left = testing::Objects::object<api::Host>(w.meta, "default", host);
  CHECK(testing::condition_of(left, "Quarantined").value("status", "") == "True");
  CHECK_FALSE(left["spec"].contains("consumerRef"));
}

TEST_CASE("leaders are killed again and again: no limit is exceeded, and every machine is repaired", "[operator][repair]") {
  RepairWorld w(9, 30);
  w.policy({rule("node", "NodeReady", {step("RestartService")})}, {{"active", 2}});
  for (const int i : {1, 12, 23, 4}) w.fault(i, "NodeNotReady,heals=Restart");
  for (int leader = 0; leader < 20 && w.in_phase("Recovered") < 4; ++leader) {
    w.watch_for(std::chrono::seconds(120 + w.world.random() % 120));
    w.kill();
    w.lead("b" + std::to_string(leader));
  }
  CHECK(w.watch([&] { return w.in_phase("Recovered") == 4 && w.are_ready() == 30; }, 60min));
  CHECK(w.most <= 2);
  CHECK(w.orders.size() == 4);
}

TEST_CASE("a canary's own fault rejects its revision, a person's repair doesn't, and one of its rack holds the step",
          "[operator][repair]") {
  RepairWorld w(14, 30);
  w.policy({rule("kernel", "KernelDeadlock", {step("Isolate"), step("Reboot", 300)})});
  const json canary{{"name", "canary"},
                    {"updated", 1},
                    {"pause", {{"type", "Duration"}, {"seconds", 240}}},
                    {"analysis", {{"health", {{"maxUnhealthy", 0}}}}}};
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"rollout", {{"steps", json::array({canary})}}}}}});
  w.upgrade("k-2");
  REQUIRE(w.until([&] { return w.ended("Succeeded") == 1; }));
  const auto all = w.machines();
  const auto updated = *std::ranges::find_if(all, [](const json& m) { return m["spec"]["packages"][0]["versionRef"]["name"] == "k-2"; });
  const int number = std::stoi(updated["status"]["hostRef"]["name"].get<std::string>().substr(5));
  std::string expected;
  SECTION("its own fault") {
    w.fault(number, "KernelDeadlock");
    expected = "RolledBack";
  }
  SECTION("a person's repair") {
    w.patch<api::Machine>("default", updated["metadata"]["name"],
                          {{"metadata", {{"annotations", {{"endstate.dev/remediate-machine", "kernel"}}}}}});
    expected = "Complete";
  }
  SECTION("its rack") {
    for (int i = (number - 1) % 10 + 1; i <= 30; i += 10) w.fault(i, "KernelDeadlock");
    expected = "Progressing";
  }
  w.world.run_for(10min);
  CHECK(testing::Objects::object<api::MachineSet>(w.meta, "default", "web")["status"]["rollout"]["phase"] == expected);
  CHECK((w.ended("Succeeded") > 1) == (expected == "Complete"));
}

TEST_CASE("a new machine whose host is dead and has no BMC calls a person", "[operator][repair]") {
  RepairWorld w(15, 3);
  w.policy({rule("silent", "AgentAlive", {step("Reboot", 300), step("HardwareRepair")})});
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"replicas", 2}}}});
  REQUIRE(w.until([&] { return w.machines().size() == 2; }));
  for (std::uint32_t i = 0; i < 3; ++i)
    if (!w.hosts->host(i).serves()) w.hosts->switch_power(i, false);
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"replicas", 3}}}});
  CHECK(w.watch([&] { return w.in_phase("NeedsHuman") == 1; }, 20min));
}
