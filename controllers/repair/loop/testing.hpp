// A world for this folder's tests: operators with the repair loops under the real runtime, on a simulated API server with Machines. The
// test plays the machine loop: it takes orders (take_orders, or begin_order after a while) and ends them (end_order).
#pragma once
#include <algorithm>
#include <catch2/catch.hpp>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/repair/loop/loop.hpp"
#include "controllers/repair/loop/policy_loop.hpp"
#include "controllers/testing/loop_world.hpp"

namespace endstate::repair::testing {

using nlohmann::json;
namespace api = endstate::v1alpha1;

// What each operator has in its own memory. It is a base of Operator, so that it outlives the manager.
struct RepairLoops {
  std::vector<std::string> alerted;  // names whose alerts have changed
  AlertBook book{[this](const std::string&, const std::string& name) { alerted.push_back(name); }};
  RepairLoop repairs;
  RepairPolicyLoop policies{book};
};

struct Operator : RepairLoops, endstate::testing::OperatorProcess {
  Operator(reconcile::SimWorld& world, reconcile::SimApi& server, const std::string& name, reconcile::SimFaults faults = {})
      : OperatorProcess(world, server, {&repairs, &policies},
                        {.program = "endstate", .instance = name, .disruptive = endstate::guard::disruptive}, faults,
                        reconcile::LeaseOptions{.name_space = "sys", .name = "op", .identity = name}) {
    manager.start();
    lease->start([this](bool leading) { manager.lead(leading); });
  }
};

struct RepairWorld : endstate::testing::LoopWorld {
  explicit RepairWorld(std::uint64_t seed, int machines = 10) : LoopWorld(seed) {
    create<api::Cluster>({{"metadata", {{"name", "blue"}}}, {"spec", {{"controlPlane", {{"type", "External"}}}}}});
    for (int i = 0; i < machines; ++i) add_machine(i);
  }
  static std::string name_of(int i) { return "m-" + std::to_string(100 + i); }

  // A Machine in service, with its Host. Each is in another rack.
  void add_machine(int i) {
    const auto name = name_of(i), host = "h-" + name;
    create<api::Machine>(
        {{"metadata", {{"name", name}, {"labels", {{"pool", "web"}}}}}, {"spec", {{"clusterName", "blue"}, {"packages", json::array()}}}});
    const json ref{{"name", host}, {"uid", "uid-" + host}};
    patch<api::Machine>(
        name,
        {{"status",
          {{"phase", "Running"}, {"nodeRef", ref}, {"hostRef", ref}, {"revision", "r1"}, {"failureDomain", "a/r" + std::to_string(i)}}}},
        "status");
    const std::string uid = object<api::Machine>(name)["metadata"]["uid"];
    const json claim{{"kind", "Machine"}, {"namespace", "default"}, {"name", name}, {"uid", uid}};
    create<api::Host>({{"metadata", {{"name", host}}}, {"spec", {{"address", "10.0.0.1"}, {"consumerRef", claim}}}});
    patch<api::Host>(host, {{"status", {{"phase", "Ready"}}}}, "status");
  }
  void add_policy(const json& workflow, const json& limits = json::object(), const std::string& mode = "Act") {
    const json when{{{"type", "Ill"}, {"forSeconds", 10}}};
    const json rule{{"name", "ill"}, {"when", when}, {"workflow", workflow}};
    create<api::RepairPolicy>({{"metadata", {{"name", "p"}}},
                               {"spec", {{"mode", mode}, {"maxUnhealthy", "100%"}, {"limits", limits}, {"rules", json::array({rule})}}}});
  }

  // ---- the machine loop ----

  std::string now() const { return reconcile::format_rfc3339(world.wall()); }
  void set_ill(int i, bool ill) {
    const json sign{{"type", "Ill"}, {"source", "Node"}, {"status", "True"}, {"since", now()}};
    patch<api::Machine>(name_of(i), {{"status", {{"signs", ill ? json::array({sign}) : json::array()}}}}, "status");
  }
  // Returns the orders that are due, by the names of their Machines.
  std::map<std::string, json> due_orders() const {
    std::map<std::string, json> out;
    for (const auto& r : all<api::Repair>()) {
      const auto order = r.value("/status/order"_json_pointer, json::object());
      if (!order.contains("id") || order["step"] == "Replace") continue;
      const std::string name = r["spec"]["subject"]["name"];
      const auto machine = object<api::Machine>(name);
      const auto status = machine.value("status", json::object());
      if (!machine.contains("metadata") || status.contains("operation") ||
          order["id"] == status.value("/lastOperation/revision"_json_pointer, ""))
        continue;
      out.emplace(name, order);
    }
    return out;
  }
  void isolate(const std::string& name, bool is_isolated) {
    const json shown{{"type", "Isolated"}, {"status", "True"}, {"reason", "Repairing"}, {"message", ""}, {"lastTransitionTime", now()}};
    patch<api::Machine>(name, {{"status", {{"conditions", is_isolated ? json::array({shown}) : json::array()}}}}, "status");
  }
  void begin_order(const std::string& name, const json& order) {
    json operation{{"id", "g"}, {"type", "Repair"}, {"owner", "repair"}, {"revision", order["id"]}, {"startTime", now()}};
    operation["step"] = order["step"];
    patch<api::Machine>(name, {{"status", {{"operation", operation}, {"blockedBy", nullptr}}}}, "status");
  }
  void refuse_order(const std::string& name) {  // by the guard, until the Machine begins it
    const json by{{"kind", "ChangeBudget"}, {"name", "b"}, {"reason", "WindowFull"}, {"message", "2 of 2"}, {"since", now()}};
    patch<api::Machine>(name, {{"status", {{"blockedBy", by}}}}, "status");
  }
  // Begins the orders that are due, and returns the names of their Machines.
  std::vector<std::string> take_orders() {
    std::vector<std::string> out;
    for (const auto& [name, order] : due_orders()) {
      begin_order(name, order);
      out.push_back(name);
    }
    return out;
  }
  // Ends the order of that Machine. If it heals, the signs are gone, too.
  void end_order(const std::string& name, bool heals, const std::string& result = "Succeeded") {
    const auto operation = object<api::Machine>(name)["status"]["operation"];
    const json last{{"id", "g"},
                    {"type", "Repair"},
                    {"revision", operation["revision"]},
                    {"result", result},
                    {"startTime", operation["startTime"]},
                    {"endTime", now()}};
    json status{{"operation", nullptr}, {"lastOperation", last}};
    if (heals) status["signs"] = json::array();
    patch<api::Machine>(name, {{"status", status}}, "status");
  }

  // Also checks before the first second, because `done` may play the machine loop.
  bool until(const std::function<bool()>& done, std::chrono::seconds limit) { return done() || LoopWorld::until(done, limit); }
  std::size_t count(const std::string& phase) const {
    const auto repairs = all<api::Repair>();
    return static_cast<std::size_t>(
        std::count_if(repairs.begin(), repairs.end(), [&](const json& r) { return r.value("/status/phase"_json_pointer, "") == phase; }));
  }
};

}  // namespace endstate::repair::testing
