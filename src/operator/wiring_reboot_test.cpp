// Packages with disruption: Reboot, rolled out by the whole operator to simulated hosts.
#include "apis/v1alpha1/repair.hpp"
#include "src/operator/wiring_testing.hpp"

using namespace endstate;
using namespace endstate::wiring_testing;

namespace {

struct RebootWorld : World {
  static constexpr int size = 4;

  RebootWorld() : World(1, size) {
    for (const std::string name : {"kernel-1", "kernel-2", "microcode-1"})
      create<api::MachinePackageVersion>("", {{"metadata", {{"name", name}}},
                                              {"spec",
                                               {{"packageName", name.substr(0, name.find('-'))},
                                                {"version", name.substr(name.find('-') + 1)},
                                                {"disruption", "Reboot"},
                                                {"install", {{"method", "Archive"}, {"artifacts", json::array()}}}}}});
    lead("a");
    settle(size);
    budget(json::parse(R"({"limits": [{"name": "d", "operations": ["MachineDelete"], "windows": [{"durationSeconds": 60, "max": 9}]}]})"));
    patch<api::MachineSet>("default", "web", {{"spec", {{"rollout", {{"maxUnavailable", 1}}}}}});
  }
  void want(const std::vector<std::string>& versions) {
    auto spec = packages("k-1");
    for (const auto& v : versions) spec["packages"].push_back({{"name", v.substr(0, v.find('-'))}, {"versionRef", {{"name", v}}}});
    patch<api::MachineSet>("default", "web", {{"spec", {{"template", {{"spec", spec}}}}}});
    world.run_for(2s);
  }
  json set() const { return testing::Objects::object<api::MachineSet>(meta, "default", "web"); }
  bool reaches(const std::string& phase, std::chrono::nanoseconds limit = 30min) {
    return until([&] { return set().value("/status/rollout/phase"_json_pointer, "") == phase; }, limit);
  }
  std::vector<std::uint64_t> boots() const {
    std::vector<std::uint64_t> out;
    for (std::uint32_t i = 0; i < size; ++i) out.push_back(hosts->host(i).boots());
    std::ranges::sort(out);
    return out;
  }
};
using Boots = std::vector<std::uint64_t>;

}  // namespace

TEST_CASE("packages that need a reboot cost each host one, when they come and when they go", "[operator][reboot]") {
  RebootWorld w;
  int open_reboots = 0;
  w.op->env.on_send = [&](const Call& c) {
    if (c.resource != &resource_of<api::HostAssignment> || c.body.find(R"("type":"Reboot")") == std::string::npos) return;
    const auto node = testing::Objects::object<api::HostAssignment>(w.meta, "", c.name)["spec"]["nodeName"];
    if (!testing::Objects::object<reconcile::Node>(w.meta, "", node)["spec"].value("unschedulable", false)) ++open_reboots;
  };
  w.want({"kernel-1", "microcode-1"});
  REQUIRE(w.reaches("Complete"));
  CHECK(w.boots() == Boots{1, 1, 1, 1});
  CHECK(w.count([](const json& m) { return m["status"].value("restarts", 0) == 0; }) == w.size);
  w.want({"kernel-1"});
  REQUIRE(w.reaches("Complete"));
  CHECK(w.boots() == Boots{2, 2, 2, 2});
  CHECK(open_reboots == 0);
  CHECK(w.are_ready() == w.size);
}

TEST_CASE("a new machine is rebooted for its packages before it gets pods", "[operator][reboot]") {
  RebootWorld w;
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"replicas", 0}}}});
  REQUIRE(w.until([&] { return w.machines().empty(); }));
  w.want({"kernel-1"});
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"replicas", 1}}}});
  const bool edited = GENERATE(false, true);  // between its reboot and its first pod
  REQUIRE(w.until([&] { return w.boots().back() == 1; }));
  if (edited) w.want({"kernel-2"});
  w.world.run_for(5min);
  CHECK(w.are_ready() == 1);
  CHECK(w.boots() == Boots{0, 0, 0, edited ? 2U : 1U});
}

TEST_CASE("a host that doesn't come back from its reboot stops the rollout, and is handed to a repair", "[operator][reboot]") {
  RebootWorld w;
  const json rule{{"name", "unreachable"},
                  {"when", json::array({{{"type", "AgentAlive"}, {"forSeconds", 60}}})},
                  {"workflow", json::array({{{"step", "HardwareRepair"}}})}};
  w.create<api::RepairPolicy>("default", {{"metadata", {{"name", "p"}}}, {"spec", {{"mode", "Act"}, {"rules", json::array({rule})}}}});
  w.patch<api::MachinePackageVersion>("", "kernel-2", {{"metadata", {{"annotations", {{"fleet.endstate.dev/fault", "HostDown"}}}}}});
  w.want({"kernel-2"});
  REQUIRE(w.reaches("Paused"));
  CHECK(testing::condition_of(w.set(), "Stalled").value("reason", "") == "MachinesLost");
  const auto needs_human = [&] {
    const auto all = w.meta.list(resource_of<api::Repair>);
    return all.size() == 1 && json::parse(all[0]).value("/status/phase"_json_pointer, "") == "NeedsHuman";
  };
  CHECK(w.until(needs_human, 7min));
  CHECK(w.boots() == Boots{0, 0, 0, 1});
}

TEST_CASE("a host that installs its packages after the deadline is rebooted all the same", "[operator][reboot]") {
  const bool is_new = GENERATE(false, true);
  RebootWorld w;
  const auto scale = [&](int replicas) { w.patch<api::MachineSet>("default", "web", {{"spec", {{"replicas", replicas}}}}); };
  const auto silence = [&](const std::optional<fleet::Fault>& fault) {
    for (std::uint32_t i = 0; i < w.size; ++i) w.hosts->set_fault(i, fault);
  };
  scale(is_new ? 0 : 1);
  REQUIRE(w.until([&] { return w.machines().size() == (is_new ? 0 : 1); }));
  w.want({"kernel-1"});
  scale(1);
  REQUIRE(w.until([&] { return w.under_way() == 1 || (is_new && !w.machines().empty()); }));
  silence(fleet::parse_fault("AgentSilent").value());
  REQUIRE(
      w.until([&] { return w.count([](const json& m) { return m.value("/status/phase"_json_pointer, "") == "Failed"; }) == 1; }, 60min));
  silence(std::nullopt);
  CHECK(w.until([&] { return w.are_ready() == 1; }));
  CHECK(w.boots() == Boots{0, 0, 0, 1});
}

TEST_CASE("a host that lacks only its reboot gets it, although its set has gone on to another revision", "[operator][reboot]") {
  RebootWorld w;
  const auto silence = [&](const std::optional<fleet::Fault>& fault) {
    for (std::uint32_t i = 0; i < w.size; ++i) w.hosts->set_fault(i, fault);
  };
  w.want({"kernel-1"});
  REQUIRE(w.until([&] { return w.under_way() == 1; }));
  silence(fleet::parse_fault("AgentSilent").value());
  REQUIRE(w.until([&] { return w.ended("Lost") == 1; }, 60min));
  const json canary{{"name", "canary"}, {"updated", 1}, {"pause", {{"type", "Promotion"}}}};
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"rollout", {{"maxUnavailable", 2}, {"steps", json::array({canary})}}}}}});
  w.want({"kernel-2"});
  silence(std::nullopt);
  w.world.run_for(20min);
  CHECK(w.are_ready() == w.size);
  CHECK(w.boots() == Boots{0, 0, 1, 1});
}

TEST_CASE("a new machine keeps its Node if its HostAssignment is lost before the reboot", "[operator][reboot]") {
  RebootWorld w;
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"replicas", 0}}}});
  REQUIRE(w.until([&] { return w.machines().empty(); }));
  w.want({"kernel-1"});
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"replicas", 1}, {"template", {{"spec", {{"labels", {{"a", "b"}}}}}}}}}});
  REQUIRE(w.until([&] { return w.meta.count(resource_of<reconcile::Node>) == 1; }));
  const std::string host = json::parse(w.meta.list(resource_of<reconcile::Node>)[0])["metadata"]["name"];
  const auto index = static_cast<std::uint32_t>(std::stoi(host.substr(host.find('-') + 1)) - 1);
  w.hosts->set_fault(index, fleet::parse_fault("NodeNotReady").value());
  w.world.run_for(2min);
  testing::Objects::remove<api::HostAssignment>(w.meta, "", w.hosts->host(index).uid().str());
  w.hosts->set_fault(index, std::nullopt);
  CHECK(w.until([&] { return w.are_ready() == 1; }));
}
