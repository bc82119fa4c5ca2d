// Test worlds for control loops. LoopWorld is a simulated API server, whose objects a test writes and reads as JSON. OperatorProcess runs
// the tested loops with the real runtime.
//
//   struct World : LoopWorld {
//     ClusterLoop clusters;
//     OperatorProcess op{world, server, {&clusters}};  // the last member, because everything that it uses must outlive it
//     World() : LoopWorld(1, "prod") {
//       create<api::Cluster>({{"metadata", {{"name", "blue"}}}});
//       op.manager.start();
//     }
//   };
//   World w;
//   REQUIRE(w.until([&] { return condition_of(w.object<api::Cluster>("blue"), "Ready").value("status", "") == "True"; }, 60s));
//
// Only for tests.
#pragma once
#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reconcile/cache/caches.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/kube/kind.hpp"
#include "reconcile/run/lease.hpp"
#include "reconcile/run/manager.hpp"
#include "reconcile/sim/seeds.hpp"
#include "reconcile/sim/sim_api.hpp"
#include "reconcile/sim/toy.hpp"

namespace endstate::testing {

using nlohmann::json;

// Returns the condition of that type in the object's status, or an empty object.
inline json condition_of(const json& object, std::string_view type) {
  for (const auto& c : object.value("/status/conditions"_json_pointer, json::array()))
    if (c.value("type", "") == type) return c;
  return json::object();
}

// Returns an object of a C++ type as JSON, with its apiVersion and kind.
template <class T>
std::string manifest(const T& object) {
  const auto& r = reconcile::resource_of<T>;
  return reconcile::encode_object(reconcile::api_version(r), r.kind, reconcile::type_of<T>, &object);
}

// Writes and reads objects of any server as users and other controllers do. If the server refuses a write, the test fails.
struct Objects {
  template <class T>
  static void create(reconcile::SimApi& server, const std::string& name_space, const json& body) {
    must(server, {.verb = reconcile::Verb::create, .resource = &reconcile::resource_of<T>, .name_space = name_space, .body = body.dump()});
  }
  // A merge patch.
  template <class T>
  static void patch(reconcile::SimApi& server, const std::string& name_space, const std::string& name, const json& body,
                    const std::string& subresource = {}) {
    must(server, {.verb = reconcile::Verb::merge_patch,
                  .resource = &reconcile::resource_of<T>,
                  .name_space = name_space,
                  .name = name,
                  .subresource = subresource,
                  .body = body.dump()});
  }
  template <class T>
  static void remove(reconcile::SimApi& server, const std::string& name_space, const std::string& name) {
    must(server, {.verb = reconcile::Verb::remove, .resource = &reconcile::resource_of<T>, .name_space = name_space, .name = name});
  }
  // Returns an empty object if there is none.
  template <class T>
  static json object(const reconcile::SimApi& server, const std::string& name_space, const std::string& name) {
    return json::parse(server.get(reconcile::resource_of<T>, name_space, name).value_or("{}"));
  }
  static void must(reconcile::SimApi& server, reconcile::Call call) {
    if (const auto done = server.request(std::move(call)); !done) FAIL(done.error().message);
  }
};

// The API server of the meta cluster, with the same functions for its objects. They are in one namespace.
struct LoopWorld {
  reconcile::SimWorld world;
  reconcile::SimApi server{world};
  std::string name_space;             // cluster-scoped kinds ignore it
  std::function<void()> each_second;  // null, or plays what isn't tested (hosts, Jobs) before each second of until()

  explicit LoopWorld(std::uint64_t seed = 1, std::string of_objects = "default") : world(seed), name_space(std::move(of_objects)) {}

  template <class T>
  void create(const json& body) {
    Objects::create<T>(server, name_space, body);
  }
  // Creates an object of a C++ type, in the namespace that it names.
  template <class T>
  void create_typed(const T& typed) {
    Objects::must(server, {.verb = reconcile::Verb::create,
                           .resource = &reconcile::resource_of<T>,
                           .name_space = typed.metadata.name_space.str(),
                           .body = manifest(typed)});
  }
  template <class T>
  void patch(const std::string& name, const json& body, const std::string& subresource = {}) {
    Objects::patch<T>(server, name_space, name, body, subresource);
  }
  template <class T>
  void remove(const std::string& name) {
    Objects::remove<T>(server, name_space, name);
  }
  template <class T>
  json object(const std::string& name) const {
    return Objects::object<T>(server, name_space, name);
  }
  // Returns the objects of all namespaces.
  template <class T>
  std::vector<json> all() const {
    std::vector<json> out;
    for (const auto& text : server.list(reconcile::resource_of<T>)) out.push_back(json::parse(text));
    return out;
  }

  // Runs until `done`, which is checked after each second. Returns false if it is still false after `limit`.
  bool until(const std::function<bool()>& done, std::chrono::seconds limit) {
    for (std::chrono::seconds t{}; t < limit; t += std::chrono::seconds(1)) {
      if (each_second) each_second();
      world.run_for(std::chrono::seconds(1));
      if (done()) return true;
    }
    return false;
  }
};

using Loops = std::vector<const reconcile::Loop*>;

// A process of the operator that runs only these loops. It begins with manager.start(), and its guard grants everything unless the test
// closes it. It always leads, unless it is given a Lease to compete for.
struct OperatorProcess {
  reconcile::Log log;
  reconcile::SimEnv env;
  reconcile::Caches caches;
  reconcile::toy::ToyGuard guard;
  reconcile::Metrics metrics{"test"};
  std::unique_ptr<reconcile::Leadership> lease;  // null: it always leads
  reconcile::Manager manager;

  OperatorProcess(reconcile::SimWorld& world, reconcile::SimApi& server, Loops loops,
                  reconcile::ManagerOptions options = {.program = "endstate"}, reconcile::SimFaults faults = {},
                  const std::optional<reconcile::LeaseOptions>& election = {})
      : log(reconcile::seed_log(election ? election->identity : "op")),
        env(world, "op", faults),
        caches(env, log),
        guard(env),
        lease(election ? std::make_unique<reconcile::Leadership>(env, *election, log) : nullptr),
        manager(env, caches, guard, std::move(loops), with_lease(std::move(options), lease.get()), metrics, log) {
    env.serve("", server);
  }

 private:
  static reconcile::ManagerOptions with_lease(reconcile::ManagerOptions options, reconcile::Leadership* leadership) {
    options.lease = leadership;
    return options;
  }
};

}  // namespace endstate::testing
