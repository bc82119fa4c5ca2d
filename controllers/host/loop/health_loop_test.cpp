#include "controllers/host/loop/health_loop.hpp"

#include "apis/v1alpha1/repair.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/testing/loop_world.hpp"

using namespace endstate::testing;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;

namespace {

struct Server : LoopWorld {
  endstate::host::HealthLoop loop;
  std::optional<OperatorProcess> op;
  std::string lease;
  json report = R"({"parts": {"processors": 8, "memoryMiB": 4096, "disks": ["A", "B"], "links": ["0000:01:00.0"]}, "crashes": 4})"_json;

  Server() : LoopWorld(1, "endstate-system") {
    create<api::Host>({{"metadata", {{"name", "h1"}}}, {"spec", {{"address", "10.0.0.1"}}}});
    lease = "free-" + host()["metadata"]["uid"].get<std::string>();
    create<reconcile::Lease>({{"metadata", {{"name", lease}}}});
    start();
    tell();
  }
  void start() {
    op.emplace(world, server, Loops{&loop}, reconcile::ManagerOptions{.program = "endstate", .disruptive = endstate::guard::disruptive});
    op->manager.start();
  }
  void tell(const std::string& text) {
    patch<reconcile::Lease>(lease, {{"metadata", {{"annotations", {{"endstate.dev/report", text}}}}}});
    world.run_for(5s);
  }
  void tell() { tell(report.dump()); }
  void crash() {
    report["crashes"] = report["crashes"].get<int>() + 1;
    tell();
  }
  void accept(const std::string& text) {
    patch<api::Host>("h1", {{"metadata", {{"annotations", {{"endstate.dev/accept-hardware", text}}}}}});
    world.run_for(5s);
  }
  std::string claim() {
    create<api::Cluster>({{"metadata", {{"name", "c"}}}, {"spec", {{"controlPlane", {{"type", "External"}}}}}});
    create<api::Machine>({{"metadata", {{"name", "m"}}}, {"spec", {{"clusterName", "c"}}}});
    const auto uid = object<api::Machine>("m")["metadata"]["uid"].get<std::string>();
    patch<api::Host>("h1", {{"spec", {{"consumerRef", {{"kind", "Machine"}, {"namespace", name_space}, {"name", "m"}, {"uid", uid}}}}}});
    lease.replace(0, 4, "host");
    create<reconcile::Lease>({{"metadata", {{"name", lease}}}});
    tell();
    return uid;
  }
  json host() const { return object<api::Host>("h1"); }
  std::string said(std::string_view type) const { return condition_of(host(), type).value("message", ""); }
  std::string history() const {
    std::string out;
    for (const auto& event : host()["status"].value("history", json::array())) out += event["type"].get<std::string>() + " ";
    return out;
  }
};

}  // namespace

TEST_CASE_METHOD(Server, "a healthy Host is written once, also by a new leader", "[host]") {
  const auto before = host();
  CHECK(before["status"]["parts"] == report["parts"]);
  start();
  world.run_for(1h);
  CHECK(host() == before);
  CHECK(history() == "");
}

TEST_CASE_METHOD(Server, "a lost part is a symptom until it is back, replaced or accepted", "[host]") {
  if (GENERATE(false, true)) claim();
  report["parts"]["memoryMiB"] = 2048;
  report["parts"]["disks"] = {"B"};
  tell();
  REQUIRE(said("PartLost") == "it has 2048 of 4096 MiB of memory; 1 of 2 disks, and lacks A");
  SECTION("replaced") {
    report["parts"]["memoryMiB"] = 4096;
    report["parts"]["disks"] = {"B", "C"};
    tell();
    CHECK(said("PartLost") == "");
    CHECK(history() == "PartLost ");
  }
  SECTION("accepted, and the same text accepts no later loss") {
    accept("ticket 7");
    CHECK(said("PartLost") == "");
    CHECK_FALSE(host()["metadata"].value("annotations", json::object()).contains("endstate.dev/accept-hardware"));
    CHECK(host()["status"]["parts"] == report["parts"]);
    report["parts"].erase("links");
    tell();
    accept("ticket 7");
    CHECK(said("PartLost") == "it has 0 of 1 network adapters, and lacks 0000:01:00.0");
    accept("ticket 8");
    CHECK(history() == "PartLost Accepted PartLost Accepted ");
    CHECK(said("PartLost") == "");
  }
}

TEST_CASE_METHOD(Server, "a volume that a pod brings and takes away is no part", "[host]") {
  claim();
  for (const json& disks : {json{"A", "B", "volume"}, json::array({"A", "B"})}) {
    report["parts"]["disks"] = disks;
    tell();
  }
  CHECK(history() == "");
}

TEST_CASE_METHOD(Server, "three crashes within 30 days are a symptom, whoever had the Host", "[host]") {
  crash();
  world.run_for(24h * 10);
  claim();
  crash();
  CHECK(said("RepeatedFailures") == "");
  crash();
  REQUIRE(said("RepeatedFailures") == "3 crashes within 30 days");
  SECTION("until the first is that old") { world.run_for(24h * 20); }
  SECTION("or a person accepts them") { accept("new power supply"); }
  CHECK(said("RepeatedFailures") == "");
  CHECK(history().starts_with("Crash Crash Crash "));
}

TEST_CASE_METHOD(Server, "a host that is switched off in a maintenance hasn't crashed", "[host]") {
  patch<api::Host>("h1", {{"spec", {{"maintenance", {{"reason", "fans"}}}}}});
  crash();
  patch<api::Host>("h1", {{"spec", {{"maintenance", nullptr}}}});
  tell();
  CHECK(history() == "");
}

TEST_CASE_METHOD(Server, "a fault of the hardware ends only by the agent's word", "[host]") {
  const auto says = [&](const char* status) {
    report["conditions"] = {{{"type", "HardwareFailed"}, {"status", status}, {"reason", "HardwareFailed"}, {"message", "disk sda"}}};
    tell();
  };
  says("Unknown");
  CHECK(said("HardwareFailed") == "");
  says("True");
  says("Unknown");
  tell("{");
  tell(json{{"parts", {{"disks", std::vector<std::string>(500, "x")}}}}.dump());
  CHECK(said("HardwareFailed") == "disk sda");
  report.erase("conditions");
  tell();
  CHECK(said("HardwareFailed") == "");
  CHECK(history() == "HardwareFailed ");
}

TEST_CASE_METHOD(Server, "a Repair enters the history once, when it has touched the host", "[host]") {
  const auto uid = claim();
  create<api::Repair>(
      {{"metadata", {{"name", "m-1"}}},
       {"spec", {{"clusterName", "c"}, {"rule", "node"}, {"subject", {{"kind", "Machine"}, {"name", "m"}, {"uid", uid}}}}}});
  json steps = json::array();
  for (const std::string step : {"Isolate", "Evict", "Reboot", "RestartService"}) {
    steps.push_back({{"step", step}, {"result", "Succeeded"}});
    patch<api::Repair>("m-1", {{"status", {{"phase", "Running"}, {"history", steps}}}}, "status");
    world.run_for(5s);
    CHECK(history() == (steps.size() > 2 ? "Repair " : ""));
  }
}

TEST_CASE_METHOD(Server, "a Host has its Machine's problem again when its cluster can be reached again", "[host]") {
  claim();
  const auto cluster_is_blind = [&](const json& periods) {
    patch<api::Cluster>("c", {{"status", {{"blind", periods}}}}, "status");
    world.run_for(5s);
  };
  cluster_is_blind(R"([{"startTime": "2020-01-01T00:00:00Z"}])"_json);
  patch<api::Machine>("m", R"({"status": {"phase": "Running", "hostRef": {"name": "h1", "uid": "u"}, "conditions": [
    {"type": "EditApplied", "status": "False", "reason": "Ignored", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}})"_json,
                      "status");
  world.run_for(5s);
  CHECK_FALSE(host()["status"].contains("problem"));
  cluster_is_blind(json::array());
  CHECK(host()["status"].value("problem", "") == "Ignored");
}
