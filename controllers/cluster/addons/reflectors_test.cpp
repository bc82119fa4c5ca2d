#include "controllers/cluster/addons/reflectors.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/addons/settings.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/plan/testing.hpp"

using namespace endstate;
using namespace std::chrono_literals;

namespace {

// Nodes a, b, c, ..., the oldest first, of which a and b share a rack.
struct ReflectedCluster {
  v1alpha1::Cluster cluster;
  std::map<char, reconcile::Node> nodes;
  std::string deleted, leaving;  // their Machines wait for a permit; they have one
  reconcile::WallTime now{std::chrono::sys_days(std::chrono::year(2027) / 1 / 1)};

  ReflectedCluster() {
    cluster.metadata = {.name = "prod", .name_space = "team"};
    cluster.spec.control_plane.type = v1alpha1::ControlPlaneType::hosted;
    cluster.spec.addons = cluster.status.control_plane.addons = {{.name = "network", .values = {{"reflectors", "2"}}}};
    cluster.status.addons.emplace_back().name = "network";
    auto& daemons = cluster.status.addons[0].objects.emplace_back();
    daemons.api_version = "apps/v1", daemons.name = "kube-router-reflector";
    for (char name = 'a'; name <= 'j'; ++name) {
      nodes[name].metadata = {.name = std::string(1, name), .uid = "uid", .creation_timestamp = now + std::chrono::seconds(name)};
      nodes[name].status.conditions = {{.type = "Ready", .status = reconcile::ConditionStatus::true_}};
    }
  }
  void silence(char name) { nodes[name].status.conditions[0].status = reconcile::ConditionStatus::unknown; }
  static void merge_into(reconcile::Labels& map, const nlohmann::json& patch) {
    for (const auto& [key, value] : patch.items()) value.is_null() ? map.erase(key) : map.set(key, value.get<std::string>());
  }
  std::size_t pass() {
    addons::ReflectorsSnapshot s{.cluster = std::make_shared<v1alpha1::Cluster>(cluster), .now = now};
    for (const auto& [name, node] : nodes) {
      s.nodes.push_back(std::make_shared<reconcile::Node>(node));
      auto machine = std::make_shared<v1alpha1::Machine>();
      machine->status.node_ref = v1alpha1::UidRef{node.metadata.name, {}};
      machine->status.failure_domain = name == 'b' ? "a" : node.metadata.name;
      if ((deleted + leaving).find(name) != std::string::npos) machine->metadata.deletion_timestamp = now;
      if (leaving.find(name) != std::string::npos)
        machine->status.operation = v1alpha1::Operation{.type = v1alpha1::OperationType::delete_};
      s.machines.push_back(machine);
    }
    const auto plan = addons::plan_reflectors(s);
    for (const auto& action : plan.actions) {
      CHECK(action.cluster == "team/prod");
      const auto patch = reconcile::body_of(action)["metadata"];
      auto& meta = nodes.at(action.name.view()[0]).metadata;
      merge_into(meta.labels, patch.value("labels", nlohmann::json::object()));
      merge_into(meta.annotations, patch["annotations"]);
    }
    return plan.actions.size();
  }
  std::string reflectors_after(std::chrono::minutes time) {
    now += time;
    pass();
    CHECK(pass() == 0);
    std::string out;
    for (const auto& [name, node] : nodes) {
      const auto& notes = node.metadata.annotations;
      CHECK((notes.get("kube-router.io/node.asn") == "64512" && notes.has("kube-router.io/rr.client")));
      CHECK(notes.has("kube-router.io/rr.server") == node.metadata.labels.has(addons::reflector_label));
      if (notes.has("kube-router.io/rr.server")) out += name;
    }
    return out;
  }
};

}  // namespace

TEST_CASE_METHOD(ReflectedCluster, "a reflector that is lost or closed gets a successor, and retires when that has settled", "[addons]") {
  REQUIRE(reflectors_after(0min) == "ac");
  now += 10min;
  SECTION("it is silent") { silence('a'); }
  SECTION("it is cordoned") { nodes['a'].spec.unschedulable = true; }
  SECTION("endstate drains it") { nodes['a'].spec.taints = {{.key = v1alpha1::taint::isolated}}; }
  CHECK(reflectors_after(0min) == "abc");
  CHECK(reflectors_after(4min) == "abc");
  CHECK(reflectors_after(1min) == "bc");
}

TEST_CASE_METHOD(ReflectedCluster, "a reflector that is being deleted retires only when another one works", "[addons]") {
  REQUIRE(reflectors_after(0min) == "ac");
  now += 10min;
  SECTION("one goes when its successor has started, and the last waits for a successor") {
    leaving = "a", deleted = "bc";
    CHECK(reflectors_after(0min) == "acd");
    CHECK(reflectors_after(1min) == "cd");
    leaving = "ac";
    CHECK(reflectors_after(1min) == "cde");
    CHECK(reflectors_after(3min) == "de");
  }
  SECTION("successors that aren't healthy don't count") {
    leaving = "ac";
    for (auto& node : nodes) node.second.spec.taints = {{.key = v1alpha1::taint::not_ready}};
    REQUIRE(reflectors_after(0min) == "abcd");
    CHECK(reflectors_after(60min) == "abcd");
  }
  SECTION("deletions that wait for a permit change nothing") {
    deleted = "abcdefghij";
    CHECK(reflectors_after(60min) == "ac");
  }
  SECTION("the last nodes need none") {
    leaving = "abcdefghij";
    CHECK(reflectors_after(0min).empty());
  }
}

TEST_CASE_METHOD(ReflectedCluster, "reflectors stay while all nodes are silent, and a deleted one is replaced", "[addons]") {
  REQUIRE(reflectors_after(0min) == "ac");
  nodes.erase('c');
  CHECK(reflectors_after(0min) == "ad");
  for (const auto& node : nodes) silence(node.first);
  CHECK(reflectors_after(60min) == "ad");
}

TEST_CASE_METHOD(ReflectedCluster, "reflectors that have just come back don't retire their successors", "[addons]") {
  REQUIRE(reflectors_after(0min) == "ac");
  silence('a'), silence('c');
  REQUIRE(reflectors_after(10min) == "abcd");
  for (const char name : {'a', 'c'})
    nodes[name].status.conditions[0] = {.type = "Ready", .status = reconcile::ConditionStatus::true_, .last_transition_time = now + 2min};
  CHECK(reflectors_after(2min) == "abcd");
  CHECK(reflectors_after(3min) == "bd");
}

TEST_CASE_METHOD(ReflectedCluster, "Nodes lose their roles with the add-on network", "[addons]") {
  REQUIRE(reflectors_after(0min) == "ac");
  SECTION("it is disabled") { cluster.status.control_plane.addons[0].enabled = false; }
  SECTION("it is replaced") { cluster.status.control_plane.addons[0].version_ref = v1alpha1::NameRef{"cilium"}; }
  CHECK_FALSE(addons::looks_after_roles(cluster));
  cluster.status.addons[0].objects.clear();
  REQUIRE(addons::looks_after_roles(cluster));
  pass();
  for (const auto& [name, node] : nodes) CHECK((node.metadata.annotations.empty() && node.metadata.labels.empty()));
}

TEST_CASE_METHOD(ReflectedCluster, "reflectors whose pods don't work close only a few nodes", "[addons]") {
  std::string chosen;
  for (int round = 0; round < 10; ++round) {
    chosen = reflectors_after(6min);
    for (const char name : chosen) nodes[name].spec.taints = {{.key = v1alpha1::taint::not_ready}};
    CHECK(reflectors_after(1min) == chosen);
    if (chosen.size() == 6) break;
  }
  CHECK(reflectors_after(60min).size() == 6);
}

TEST_CASE_METHOD(ReflectedCluster, "a network with reflectors doesn't go back to a full mesh", "[addons]") {
  bool is_reported = false;
  SECTION("its entry is left out") { cluster.spec.addons.clear(); }
  SECTION("its value is left out") { cluster.spec.addons[0].values = {}; }
  SECTION("its value is 0") { cluster.spec.addons[0].values = {{"reflectors", "0"}}, is_reported = true; }
  reconcile::Plan plan;
  const auto settings =
      addons::plan_settings({.cluster = std::make_shared<v1alpha1::Cluster>(cluster)}, cluster.status.control_plane, plan);
  CHECK(settings.addons == cluster.status.control_plane.addons);
  CHECK(settings.rejection.empty() != is_reported);
}
