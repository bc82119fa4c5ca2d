#include "controllers/repair/loop/loop.hpp"

#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/repair/loop/testing.hpp"

using namespace endstate::repair::testing;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;

namespace {

const json reboot = json::array({{{"step", "Reboot"}, {"timeoutSeconds", 120}, {"verifySeconds", 20}}});

std::string reason_in(const json& object) { return object.value("/status/blockedBy/reason"_json_pointer, ""); }

// Creates a policy that asks a Prometheus for alerts.
void ask_for_alerts(RepairWorld& w) {
  w.create<api::MetricSource>({{"metadata", {{"name", "prom"}}}, {"spec", {{"prometheus", {{"address", "http://prom"}}}}}});
  const json alerts{{{"name", "disks"}, {"sourceRef", {{"name", "prom"}}}}};
  w.add_policy(reboot);
  w.patch<api::RepairPolicy>("p", {{"spec", {{"alerts", alerts}}}});
}
// Returns what a Prometheus answers while the alert DiskSlow fires for these machines.
reconcile::HttpAnswer alerts_firing_for(const std::vector<std::string>& machines) {
  json all = json::array();
  for (const auto& machine : machines) {
    const json series{{"metric", {{"alertname", "DiskSlow"}, {"machine", machine}, {"severity", "page"}}}, {"value", {1, "1"}}};
    all.push_back(series);
  }
  const json data{{"resultType", "vector"}, {"result", all}};
  return reconcile::HttpAnswer{200, json{{"status", "success"}, {"data", data}}.dump()};
}

}  // namespace

TEST_CASE("a Machine is repaired from its first sign to the end", "[repair]") {
  RepairWorld w(1);
  w.add_policy(reboot);
  Operator op(w.world, w.server, "a");
  w.world.run_for(100s);  // the cluster must have been in sight for 90 s
  w.set_ill(3, true);
  std::vector<std::string> taken;
  REQUIRE(w.until([&] { return !(taken = w.take_orders()).empty(); }, 20s));
  CHECK(taken == std::vector<std::string>{"m-103"});
  w.world.run_for(30s);
  CHECK(w.count("Running") == 1);
  w.end_order("m-103", true);
  CHECK(w.until([&] { return w.count("Recovered") == 1; }, 30s));
  CHECK(op.metrics.text().find("test_repairs_ended_total{phase=\"Recovered\"} 1") != std::string::npos);
  const auto policy = w.object<api::RepairPolicy>("p");
  CHECK(policy["status"]["machines"] == 10);
  CHECK(policy["status"]["unhealthy"] == 0);
}

TEST_CASE("a Repair ends as soon as its Machine doesn't show a pause any more", "[repair]") {
  RepairWorld w(1);
  w.add_policy(reboot);
  Operator op(w.world, w.server, "a");
  w.world.run_for(100s);
  w.set_ill(3, true);
  REQUIRE(w.until([&] { return !w.take_orders().empty(); }, 20s));
  const json paused{{"type", "Paused"}, {"status", "True"}, {"reason", "Paused"}, {"lastTransitionTime", w.now()}};
  w.patch<api::Machine>("m-103", {{"status", {{"conditions", json::array({paused})}}}}, "status");
  w.end_order("m-103", true);
  w.world.run_for(1h);
  REQUIRE(w.count("Running") == 1);
  w.patch<api::Machine>("m-103", {{"status", {{"conditions", json::array()}}}}, "status");
  CHECK(w.until([&] { return w.count("Recovered") == 1; }, 5s));
}

TEST_CASE("nothing is ordered within 90 s after the cluster came into sight", "[repair]") {
  RepairWorld w(2);
  w.add_policy(reboot);
  w.set_ill(0, true);
  Operator op(w.world, w.server, "a");
  CHECK_FALSE(w.until([&] { return !w.take_orders().empty(); }, 85s));
  REQUIRE(w.all<api::Repair>().size() == 1);
  CHECK(reason_in(w.all<api::Repair>()[0]) == "ConnectionLost");
  CHECK(w.until([&] { return !w.take_orders().empty(); }, 60s));
}

TEST_CASE("while all is well, an hour costs no write", "[repair]") {
  RepairWorld w(3);
  w.add_policy(reboot);
  Operator op(w.world, w.server, "a");
  w.world.run_for(60s);
  w.server.writes.clear();
  w.world.run_for(1h);
  for (const auto& [what, count] : w.server.writes) {
    INFO(what << " " << count);
    CHECK(what.ends_with("leases"));
  }
}

TEST_CASE("a rack breaks: the Cluster says so until it is well again", "[repair]") {
  RepairWorld w(4, 30);
  w.add_policy(reboot);
  Operator op(w.world, w.server, "a");
  w.world.run_for(100s);
  for (int i = 0; i < 4; ++i) {
    w.patch<api::Machine>(RepairWorld::name_of(i), {{"status", {{"failureDomain", "a/broken"}}}}, "status");
    w.set_ill(i, true);
  }
  const auto cluster = [&] { return w.object<api::Cluster>("blue"); };
  REQUIRE(w.until([&] { return cluster().contains("/status/suspects"_json_pointer); }, 10s));
  CHECK(cluster()["status"]["suspects"][0]["value"] == "a/broken");
  CHECK(cluster()["status"]["conditions"][0]["type"] == "CommonFault");
  w.world.run_for(60s);
  CHECK(w.take_orders().empty());
  for (int i = 0; i < 4; ++i) w.set_ill(i, false);
  CHECK(w.until([&] { return !cluster().contains("/status/suspects"_json_pointer); }, 330s));
}

TEST_CASE("a Machine is replaced: its Host is quarantined first", "[repair]") {
  RepairWorld w(5);
  w.create<api::MachineSet>({{"metadata", {{"name", "web"}}},
                             {"spec",
                              {{"clusterName", "blue"},
                               {"selector", {{"matchLabels", {{"pool", "web"}}}}},
                               {"template", {{"spec", {{"packages", json::array()}}}}}}}});
  const std::string set_uid = w.object<api::MachineSet>("web")["metadata"]["uid"];
  const json owner{
      {"apiVersion", "endstate.dev/v1alpha1"}, {"kind", "MachineSet"}, {"name", "web"}, {"uid", set_uid}, {"controller", true}};
  w.patch<api::Machine>("m-100", {{"metadata", {{"ownerReferences", json::array({owner})}}}});
  w.add_policy(json::array({{{"step", "Replace"}}}));
  Operator op(w.world, w.server, "a");
  w.world.run_for(100s);
  w.set_ill(0, true);
  REQUIRE(w.until([&] { return w.count("NeedsHuman") == 1; }, 20s));
  CHECK(reason_in(w.all<api::Repair>()[0]) == "NoSpareHost");

  w.create<api::Host>({{"metadata", {{"name", "free"}}}, {"spec", {{"address", "10.0.0.2"}}}});
  w.patch<api::Host>("free", {{"status", {{"phase", "Ready"}}}}, "status");
  w.world.run_for(5s);
  const std::string repair = w.all<api::Repair>()[0]["metadata"]["name"];
  w.patch<api::Repair>(repair, {{"metadata", {{"annotations", {{"endstate.dev/release", "a host was added"}}}}}});
  REQUIRE(w.until([&] { return w.object<api::Repair>(repair).contains("/status/order"_json_pointer); }, 20s));
  CHECK(w.object<api::Host>("h-m-100")["status"]["conditions"][0]["type"] == "Quarantined");
  w.remove<api::Machine>("m-100");
  CHECK(w.until([&] { return w.count("Replaced") == 1; }, 20s));
}

TEST_CASE("Repairs go with their Cluster", "[repair]") {
  RepairWorld w(6);
  w.add_policy(reboot, json::object(), "Observe");
  Operator op(w.world, w.server, "a");
  w.world.run_for(100s);
  w.set_ill(0, true);
  REQUIRE(w.until([&] { return w.count("Held") == 1; }, 20s));
  w.remove<api::Cluster>("blue");
  CHECK(w.until([&] { return w.all<api::Repair>().empty(); }, 20s));
}

TEST_CASE("firing alerts of a Prometheus reach the Machines that they name", "[repair]") {
  RepairWorld w(7);
  ask_for_alerts(w);
  Operator op(w.world, w.server, "a");
  std::string machine = "m-101";
  bool is_up = true;
  op.env.on_http = [&](const reconcile::HttpCall&) -> reconcile::Result<reconcile::HttpAnswer> {
    if (!is_up) return reconcile::fail(reconcile::Code::unavailable, "connection refused");
    return alerts_firing_for({machine});
  };
  const auto alerts_of = [&](const std::string& name) { return op.book.of("default", name, ""); };
  REQUIRE(w.until([&] { return alerts_of("m-101").size() == 1; }, 60s));
  CHECK(alerts_of("m-101")[0].type == "DiskSlow");
  CHECK(alerts_of("m-101")[0].message == "severity=page");
  CHECK(op.alerted == std::vector<std::string>{"m-101"});

  is_up = false;  // a machine isn't well only because its Prometheus is silent
  const auto stalled = [&] {
    const auto policy = w.object<api::RepairPolicy>("p");
    for (const auto& c : policy.value("/status/conditions"_json_pointer, json::array()))
      if (c["type"] == "Stalled") return c["status"] == "True";
    return false;
  };
  REQUIRE(w.until(stalled, 90s));
  CHECK(alerts_of("m-101").size() == 1);
  is_up = true;
  machine = "m-102";
  CHECK(w.until([&] { return alerts_of("m-101").empty() && alerts_of("m-102").size() == 1; }, 90s));
  SECTION("until the policy is deleted") { w.remove<api::RepairPolicy>("p"); }
  SECTION("until the MetricSource is deleted") { w.remove<api::MetricSource>("prom"); }
  CHECK(w.until([&] { return alerts_of("m-102").empty(); }, 10s));
}

TEST_CASE("an alert for a machine that doesn't exist is reported by its policy, which isn't written again while others come and go",
          "[repair]") {
  RepairWorld w(8);
  ask_for_alerts(w);
  Operator op(w.world, w.server, "a");
  int asked = 0;
  op.env.on_http = [&](const reconcile::HttpCall&) -> reconcile::Result<reconcile::HttpAnswer> {
    std::vector<std::string> machines{"h1:9100", "h-m-101"};  // the second one is the Host of m-101, and so its Node
    if (++asked > 1) machines.push_back("a" + std::to_string(asked));
    return alerts_firing_for(machines);
  };
  const auto policy = [&] { return w.object<api::RepairPolicy>("p"); };
  const auto is_reported = [&] {
    for (const auto& c : policy().value("/status/conditions"_json_pointer, json::array()))
      if (c["type"] == "Ready") return c["status"] == "True" && c.value("message", "").ends_with("for example h1:9100");
    return false;
  };
  REQUIRE(w.until(is_reported, 60s));
  CHECK(op.book.of("default", "m-101", "h-m-101").size() == 1);
  w.world.run_for(20s);  // the counters are written later
  const auto before = policy().dump();
  w.world.run_for(300s);
  CHECK(asked > 5);
  CHECK(policy().dump() == before);
}
