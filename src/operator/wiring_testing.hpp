// The whole operator on simulated API servers with a simulated fleet, for tests.
#pragma once
#include <algorithm>
#include <catch2/catch.hpp>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/testing/loop_world.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/sim/sim_fence.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/fleet/fleet.hpp"
#include "src/operator/wiring.hpp"

namespace endstate::wiring_testing {

using namespace std::chrono_literals;
using nlohmann::json;
using reconcile::Call, reconcile::resource_of, reconcile::SimApi, reconcile::SimEnv, reconcile::SimFence, reconcile::SimWorld,
    reconcile::Verb;
namespace api = v1alpha1;

inline constexpr std::string_view kubeconfig_text =
    R"({"current-context":"c","contexts":[{"name":"c","context":{"cluster":"c","user":"u"}}],"clusters":[{"name":"c","cluster":{"server":"https://business:6443","certificate-authority-data":"Q0E="}}],"users":[{"name":"u","user":{"token":"operators"}}]})";

// An operator's process. As in main.cpp, it uses the meta API server's time; `wrong` is the error of its local clock.
struct Operator {
  SimEnv env;
  reconcile::Metrics metrics{"endstate"};
  reconcile::Leadership leadership;
  Wiring wiring;
  std::vector<std::string> machine_statuses;  // the statuses that it wrote

  Operator(SimWorld& world, SimFence& meta, SimApi& business, const std::string& name, std::chrono::microseconds wrong)
      : env(world, name),
        leadership(
            env,
            {.name_space = "endstate-system", .name = "endstate-operator", .identity = name, .fence = fence_options(name, name + ":8080")},
            reconcile::seed_log(name)),
        wiring(env, leadership, {.identity = name}, metrics, reconcile::seed_log(name)) {
    env.serve("", meta.as(name));
    env.reachable(std::string(kubeconfig_text), business);
    env.jump_wall(wrong);
    env.follow_server_time();
    env.clock_jumped = [this](auto before, auto after) { wiring.clock_jumped(before, after); };
    env.on_send = [this](const Call& c) {
      if (c.resource == &resource_of<api::Machine> && c.subresource == "status" && c.verb != Verb::get) machine_statuses.push_back(c.body);
    };
    wiring.start();
    leadership.start([this](bool leading) { wiring.lead(leading, without_leader_since(leadership, env.now().wall)); });
  }
};

struct World {
  SimWorld world;
  SimApi meta{world}, business{world};
  SimFence fence{world, meta, fence_options({}, {})};
  SimEnv hosts_env{world, "fleet"};
  std::unique_ptr<fleet::Fleet> hosts;
  std::unique_ptr<Operator> op;
  mutable std::vector<std::string> last_texts;  // of parsed_machines()
  mutable std::vector<json> last_machines;

  // `far`: the machines belong to another cluster, which is connected by a kubeconfigSecret.
  explicit World(std::uint64_t seed, std::uint32_t size, bool far = false) : world(seed) {
    for (const std::string version : {"k-1", "k-2", "k-3"})
      create<api::MachinePackageVersion>("", {{"metadata", {{"name", version}}},
                                              {"spec",
                                               {{"packageName", "kubelet"},
                                                {"version", "1.34." + version.substr(2)},
                                                {"install", {{"method", "Archive"}, {"artifacts", json::array()}}}}}});
    json plane{{"type", "External"}};
    if (far) {
      plane["kubeconfigSecret"] = {{"name", "kc"}};
      create<reconcile::Secret>("default", {{"metadata", {{"name", "kc"}}}, {"data", {{"value", reconcile::to_base64(kubeconfig_text)}}}});
    }
    create<api::Cluster>("default", {{"metadata", {{"name", "blue"}}}, {"spec", {{"controlPlane", plane}}}});
    hosts_env.serve("", meta);
    hosts_env.serve("business", business);
    hosts_env.follow_server_time();
    fleet::FleetOptions options;
    options.hosts = size;
    options.settings.pace.scale = 1;
    if (far) options.business = "business";
    hosts = std::make_unique<fleet::Fleet>(hosts_env, options, fleet::FleetHooks{}, reconcile::no_log());
    hosts->start();
  }
  void lead(const std::string& name, std::chrono::microseconds wrong = 0s) {
    op = std::make_unique<Operator>(world, fence, business, name, wrong);
  }
  void kill() { op->env.kill(); }  // its lease then expires

  template <class T>
  void create(const std::string& name_space, const json& body) {
    testing::Objects::create<T>(meta, name_space, body);
  }
  template <class T>
  void patch(const std::string& name_space, const std::string& name, const json& body) {
    testing::Objects::patch<T>(meta, name_space, name, body);
  }
  void make_set(int replicas) {
    const auto one_step = json::array({{{"name", "all"}, {"updated", "100%"}}});
    create<api::MachineSet>("default", {{"metadata", {{"name", "web"}, {"annotations", {{"endstate.dev/skip-preflight", "all"}}}}},
                                        {"spec",
                                         {{"clusterName", "blue"},
                                          {"replicas", replicas},
                                          {"selector", {{"matchLabels", {{"pool", "web"}}}}},
                                          {"rollout", {{"maxUnavailable", replicas}, {"machineTimeoutSeconds", 300}, {"steps", one_step}}},
                                          {"template", {{"metadata", {{"labels", {{"pool", "web"}}}}}, {"spec", packages("k-1")}}}}}});
  }
  static json packages(const std::string& version) { return {{"packages", {{{"name", "kubelet"}, {"versionRef", {{"name", version}}}}}}}; }
  void upgrade(const std::string& version) {
    patch<api::MachineSet>("default", "web", {{"spec", {{"template", {{"spec", packages(version)}}}}}});
  }
  void budget(const json& spec) { create<api::ChangeBudget>("", {{"metadata", {{"name", "b"}}}, {"spec", spec}}); }
  // Valid until the next call. Tests ask five times in a simulated second, so only what has changed is parsed again.
  const std::vector<json>& parsed_machines() const {
    auto texts = meta.list(resource_of<api::Machine>);
    last_machines.resize(texts.size());
    for (std::size_t i = 0; i < texts.size(); ++i)
      if (i >= last_texts.size() || texts[i] != last_texts[i]) last_machines[i] = json::parse(texts[i]);
    last_texts = std::move(texts);
    return last_machines;
  }
  std::vector<json> machines() const { return parsed_machines(); }
  template <class F>
  int count(F matches) const {
    const auto& all = parsed_machines();
    return static_cast<int>(std::count_if(all.begin(), all.end(), matches));
  }
  static std::string ready(const json& m) {
    const auto c = testing::condition_of(m, "Ready");
    return c.empty() ? "" : c["status"].get<std::string>() + "/" + c.value("reason", "");
  }
  int are_ready() const {
    return count([](const json& m) { return ready(m).starts_with("True"); });
  }
  int under_way() const {
    return count([](const json& m) { return m.contains("/status/operation"_json_pointer); });
  }
  // Returns the number of updates that ended with this result.
  int ended(const std::string& result) const {
    return count([&](const json& m) {
      return m.value("/status/lastOperation/type"_json_pointer, "") == "Update" &&
             m.value("/status/lastOperation/result"_json_pointer, "") == result;
    });
  }
  bool reports_open() const {
    return op->metrics.text().find("endstate_guard_breaker_open{budget=\"b\",cluster=\"default/blue\"} 1") != std::string::npos;
  }
  json the_budget() const { return json::parse(meta.get(resource_of<api::ChangeBudget>, "", "b").value_or("{}")); }
  bool until(const std::function<bool()>& done, std::chrono::nanoseconds limit = 10min) {
    for (const auto end = world.now() + limit; world.now() < end; world.run_for(200ms))
      if (done()) return true;
    return done();
  }
  // Creates the set and waits until all its `replicas` machines are ready.
  void settle(int replicas) {
    make_set(replicas);
    REQUIRE(until([&] { return are_ready() == replicas; }));
  }
};

}  // namespace endstate::wiring_testing
