// Tests the whole operator on simulated API servers with a simulated fleet: behaviour that depends on several of its parts.
#include "src/operator/wiring.hpp"

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/fence.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/cluster/addons/loop/builtin.hpp"
#include "src/operator/wiring_testing.hpp"

using namespace endstate;
using namespace endstate::wiring_testing;

namespace {

constexpr auto updates = [](json limit) {
  limit["name"] = "updates";
  limit["operations"] = json::array({"MachineUpdate"});
  return json{{"limits", json::array({limit})}};
};

}  // namespace

TEST_CASE("machines are created, and updated", "[operator]") {
  World w(1, 5);
  w.lead("a");
  w.settle(5);
  w.upgrade("k-2");
  CHECK(w.until([&] { return w.ended("Succeeded") == 5 && w.are_ready() == 5; }));
}

TEST_CASE("a machine that a budget refused begins as soon as another one has ended, not at its next retry", "[operator]") {
  World w(2, 5);
  w.lead("a");
  w.settle(5);
  w.budget(updates({{"maxConcurrent", 1}}));
  w.world.run_for(5s);
  w.upgrade("k-2");
  int most = 0;
  std::chrono::nanoseconds idle{};
  for (auto last = w.world.now(); w.ended("Succeeded") < 5 && w.world.now() < last + 20min;) {
    w.world.run_for(100ms);
    most = std::max(most, w.under_way());
    if (w.under_way() == 0 && w.ended("Succeeded") > 0 && w.ended("Succeeded") < 5) idle += 100ms;
  }
  CHECK(w.ended("Succeeded") == 5);
  CHECK(most == 1);
  CHECK(idle < 4 * 5s);  // four hand-overs; a waiting machine would look again by itself only every 30 s
}

TEST_CASE("a breaker opens by its metric and stays open for a new leader, and an update waits until a user closes it", "[operator]") {
  World w(3, 3);
  std::string errors = "0";
  const auto prometheus = [&](const reconcile::HttpCall&) -> reconcile::Result<reconcile::HttpAnswer> {
    return reconcile::HttpAnswer{200, R"({"status":"success","data":{"resultType":"scalar","result":[1,")" + errors + "\"]}}"};
  };
  const auto opened = [&] { return w.reports_open(); };
  w.lead("a");
  w.op->env.on_http = prometheus;
  w.settle(3);
  w.create<api::MetricSource>("default", {{"metadata", {{"name", "prom"}}}, {"spec", {{"prometheus", {{"address", "http://prom"}}}}}});
  auto spec = updates({{"maxConcurrent", 10}});
  spec["breaker"] = {{"checks",
                      {{{"name", "errors"},
                        {"sourceRef", {{"name", "prom"}}},
                        {"query", "errors"},
                        {"operator", "Less"},
                        {"threshold", "1"},
                        {"intervalSeconds", 5},
                        {"failureLimit", 1}}}}};
  w.budget(spec);
  REQUIRE(w.until([&] { return w.the_budget().value("/status/checks/0/checks/0/result"_json_pointer, "") == "Passed"; }, 2min));
  CHECK_FALSE(opened());
  errors = "7";
  CHECK(w.until(opened, 2min));
  w.kill();
  w.lead("b");
  w.op->env.on_http = prometheus;
  errors = "0";
  CHECK(w.until(opened, 1min));
  w.upgrade("k-2");
  w.world.run_for(2min);
  CHECK(w.ended("Succeeded") == 0);
  CHECK(w.under_way() == 0);
  w.patch<api::ChangeBudget>("", "b", {{"metadata", {{"annotations", {{"endstate.dev/reset-breaker", "default/blue"}}}}}});
  CHECK(w.until([&] { return w.ended("Succeeded") == 3; }));
}

TEST_CASE("a new leader reports that a breaker is open although nothing asks the guard", "[operator]") {
  World w(9, 3);
  w.lead("a");
  w.settle(3);
  auto spec = updates({{"maxConcurrent", 10}});
  spec["breaker"] = {{"failures", {{"max", 0}, {"durationSeconds", 3600}}}};
  w.budget(spec);
  w.patch<api::MachinePackageVersion>("", "k-2", {{"metadata", {{"annotations", {{"fleet.endstate.dev/fault", "InstallFails"}}}}}});
  w.world.run_for(5s);
  w.upgrade("k-2");
  REQUIRE(w.until([&] { return w.reports_open(); }, 20min));
  REQUIRE(w.until([&] { return w.under_way() == 0 && w.are_ready() == 3; }, 20min));
  w.kill();
  w.lead("b");
  CHECK(w.until([&] { return w.reports_open(); }, 90s));
}

TEST_CASE("a new leader without a connection to a cluster doesn't change the status of its machines", "[operator]") {
  World w(4, 4, true);
  w.lead("a");
  w.settle(4);
  w.world.run_for(10min);
  w.kill();
  w.lead("b");
  w.op->env.cut("default/blue", true);
  w.world.run_for(4min);
  CHECK(w.op->leadership.may_act(w.op->env.now().mono));
  CHECK(w.op->machine_statuses.empty());
  CHECK(w.are_ready() == 4);
  w.op->env.cut("default/blue", false);
  w.world.run_for(5min);
  CHECK(w.are_ready() == 4);
  for (const auto& body : w.op->machine_statuses) CHECK(body.find("ConnectionLost") == std::string::npos);
  w.upgrade("k-2");
  CHECK(w.until([&] { return w.ended("Succeeded") == 4; }));
}

TEST_CASE("a local clock that is wrong, or jumps, ends no operation, frees no window and begins nothing", "[operator][time]") {
  const auto wrong = GENERATE(std::chrono::seconds(1h), std::chrono::seconds(-1h));
  INFO(wrong.count());
  World w(5, 6);
  w.lead("a");
  w.settle(6);
  w.budget(updates({{"windows", {{{"durationSeconds", 3600}, {"max", 3}}}}}));
  w.upgrade("k-2");
  REQUIRE(w.until([&] { return w.under_way() == 3; }, 1min));
  w.kill();
  w.lead("b", wrong);
  REQUIRE(w.until([&] { return w.op->leadership.may_act(w.op->env.now().mono); }, 1min));
  CHECK(w.ended("Failed") == 0);
  for (int i = 0; i < 20; ++i) {
    w.op->env.jump_wall(i % 2 == 0 ? -2 * wrong : 2 * wrong);
    w.world.run_for(30s);
    CHECK(w.ended("Failed") == 0);
    CHECK(w.ended("Succeeded") + w.under_way() == 3);
  }
  CHECK(w.ended("Succeeded") == 3);
  CHECK(w.are_ready() == 6);
  CHECK(w.op->metrics.text().find("endstate_clock_jumps_total 0") != std::string::npos);
  CHECK(w.until([&] { return w.ended("Succeeded") == 6; }, 70min));  // when the window has passed by the server's time
}

TEST_CASE("a local clock that is wrong, or jumps, neither ends nor prolongs break-glass", "[operator][time]") {
  const auto wrong = GENERATE(std::chrono::seconds(1h), std::chrono::seconds(-1h));
  INFO(wrong.count());
  World w(7, 1);
  w.lead("a", wrong);
  REQUIRE(w.until([&] { return w.op->leadership.may_act(w.op->env.now().mono); }, 1min));
  const auto until = w.world.wall() + 30min;
  w.patch<api::Cluster>(
      "default", "blue",
      {{"metadata",
        {{"annotations",
          {{"endstate.dev/break-glass", "until=" + reconcile::format_rfc3339(until) + " by=alice reason=it can't wait"}}}}}});
  const auto is = [&](const std::string& state) {
    const auto cluster = json::parse(w.meta.get(resource_of<api::Cluster>, "default", "blue").value_or("{}"));
    return cluster.value("/status/breakGlass/state"_json_pointer, "") == state;
  };
  REQUIRE(w.until([&] { return is("Active"); }, 1min));
  for (int i = 0; i < 28; ++i) {
    w.op->env.jump_wall(i % 2 == 0 ? -2 * wrong : 2 * wrong);
    w.world.run_for(1min);
    CHECK(is("Active"));
  }
  CHECK(w.until([&] { return is("Ended"); }, 3min));
}

TEST_CASE("the meta API server's clock jumps ahead: running operations don't time out by it", "[operator][time]") {
  World w(6, 3);
  w.lead("a");
  w.settle(3);
  w.upgrade("k-2");
  REQUIRE(w.until([&] { return w.under_way() == 3; }, 1min));
  w.op->env.jump_server(2h);
  w.hosts_env.jump_server(2h);
  CHECK(w.until([&] { return w.op->metrics.text().find("endstate_clock_jumps_total 1") != std::string::npos; }, 2min));
  CHECK(w.until([&] { return w.ended("Succeeded") == 3; }));
  CHECK(w.ended("Failed") == 0);
}

TEST_CASE("an operator of the last release with objects of a newer one: no grant, no crash, no endless relists", "[operator][unreadable]") {
  World w(8, 4);
  w.lead("a");
  w.settle(4);
  w.kill();
  // Enum values and types that this version doesn't know: in a budget that would hold all updates, and in objects next to those that it
  // works on.
  w.budget({{"limits", {{{"name", "all"}, {"operations", {"MachineUpdate"}}, {"maxConcurrent", {{"perRack", 1}}}}}}});
  w.create<api::Cluster>("default", {{"metadata", {{"name", "newer"}}}, {"spec", {{"controlPlane", "elsewhere"}}}});
  w.create<api::Machine>("default", {{"metadata", {{"name", "newer"}}}, {"spec", {{"clusterName", "blue"}, {"packages", "none"}}}});
  w.create<api::MachineSet>("default", {{"metadata", {{"name", "newer"}}}, {"spec", {{"clusterName", "blue"}, {"replicas", "many"}}}});
  w.upgrade("k-2");
  w.lead("b");
  w.world.run_for(2min);
  std::map<std::string, int> reads;
  w.op->env.on_send = [&](const Call& c) {
    if (c.verb == Verb::list || c.verb == Verb::watch) ++reads[std::string(c.resource->plural)];
  };
  w.world.run_for(30min);
  CHECK(w.ended("Succeeded") + w.ended("Failed") + w.under_way() == 0);
  CHECK(w.are_ready() == 4);
  for (const auto& [plural, n] : reads) {
    INFO(plural << " " << n);
    CHECK(n <= 14);  // a watch lasts at least 5 minutes; one kind has two caches
  }
  w.patch<api::ChangeBudget>("", "b",
                             {{"spec", {{"limits", {{{"name", "all"}, {"operations", {"MachineUpdate"}}, {"maxConcurrent", 4}}}}}}});
  CHECK(w.until([&] { return w.ended("Succeeded") == 4; }));
}

TEST_CASE("an operator that was replaced before its grants are stored recognises the refusal, and grants nothing", "[operator][fence]") {
  World w(10, 3);
  w.lead("a");
  w.settle(3);
  w.world.run_for(1min);  // until nothing else is written
  int grants = 0;
  w.op->env.on_send = [&](const Call& c) {
    if (c.resource != &resource_of<api::GuardLedger> || c.verb != Verb::update || ++grants > 1) return;
    w.patch<api::Fence>("", std::string(api::fence_name), {{"spec", {{"holder", "b"}, {"generation", 100}}}});
  };
  w.upgrade("k-2");
  REQUIRE(w.until([&] { return w.fence.refused > 0; }, 2min));
  w.world.run_for(500ms);  // the answers have arrived, and no process leads yet
  CHECK(w.under_way() == 0);
  // Each refusal was taken for what it is: also that of the ledger, which the guard writes itself.
  const auto counted = "endstate_fence_refusals_total{connection=\"meta\",reason=\"NotLeader\"} " + std::to_string(w.fence.refused) + "\n";
  CHECK(w.op->metrics.text().find(counted) != std::string::npos);
  CHECK(w.until([&] { return w.ended("Succeeded") == 3; }));  // there is no `b`, so `a` leads again
}

// The policy is text that only an API server evaluates, so this test detects that one of them was renamed.
TEST_CASE("the operator and the fence's policy use the same names", "[operator][fence]") {
  const auto policy = addons::builtin_manifest();
  const auto fence = fence_options("pod", ":8080");
  const auto user = std::string(api::operator_user), length = std::to_string(user.size());
  const std::vector<std::string> texts{"  name: " + fence.policy + "\n",
                                       "paramRef: {name: " + fence.name + ",",
                                       "'" + fence.word + ": not the leader: '",
                                       "'" + fence.word + ": in force: '",
                                       "'" + fence.word + "-probe'",
                                       "' has generation '",
                                       "startsWith('" + user + "') ? request.userInfo.username.substring(" + length + ")"};
  for (const auto& text : texts) {
    INFO(text);
    CHECK(policy.find(text) != std::string_view::npos);
  }
  CHECK(reconcile::validate({.name_space = "a", .name = "b", .identity = "pod", .fence = fence}));
}
