#include "controllers/cluster/addons/workloads.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "reconcile/kube/kind.hpp"
#include "reconcile/parse/decode.hpp"

using namespace endstate;

namespace {

// Returns what is wrong with an add-on whose only DaemonSet has these nodes, or "".
std::string fault_of_daemons(v1alpha1::AddonStatus addon, const std::string& name, int nodes, int available) {
  addon.objects.push_back({.api_version = "apps/v1", .kind = "DaemonSet", .name_space = "net", .name = name});
  const auto query = addons::judge_workloads({addon}, "", {}, {}).queries.at(0);
  const nlohmann::json object{
      {"metadata", {{"name", name}, {"namespace", "net"}}},
      {"status", {{"desiredNumberScheduled", nodes}, {"updatedNumberScheduled", nodes}, {"numberAvailable", available}}}};
  reconcile::Pool pool;
  const auto item = query.items->make();
  REQUIRE(reconcile::decode(object.dump(), *query.items->type, item.get(), pool));
  reconcile::Memory memory;
  memory.facts[query.id] = {.at = reconcile::MonoTime{} + std::chrono::seconds(1), .items = {item}};
  const auto report = addons::judge_workloads({addon}, "", memory, {});
  REQUIRE(report.known);
  return report.faults.empty() ? "" : report.faults.front().text;
}

}  // namespace

TEST_CASE("a version whose DaemonSet fits no node any more isn't healthy", "[addons]") {
  v1alpha1::AddonStatus addon;
  addon.rollout = v1alpha1::AddonProgress{};
  CHECK(fault_of_daemons(addon, "speaker", 0, 0).empty());
  addon.rollout->daemon_sets = {"net/speaker"};
  CHECK(fault_of_daemons(addon, "speaker", 0, 0) == "DaemonSet net/speaker has lost all its nodes");
  addon.rollout->result = v1alpha1::AddonResult::complete;  // then it is the nodes that have gone
  CHECK(fault_of_daemons(addon, "speaker", 0, 0).empty());
}

TEST_CASE("route reflectors are healthy while one of them works", "[addons]") {
  CHECK(fault_of_daemons({}, "kube-router-reflector", 3, 1).empty());
  CHECK_THAT(fault_of_daemons({}, "kube-router-reflector", 3, 0), Catch::EndsWith("has 0 of 3 pods available"));
  CHECK_THAT(fault_of_daemons({}, "kube-router", 3, 1), Catch::EndsWith("has 1 of 3 pods available"));
}
