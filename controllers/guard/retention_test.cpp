#include "controllers/guard/retention.hpp"

#include <catch2/catch.hpp>

#include "reconcile/plan/testing.hpp"

using namespace endstate;
using namespace endstate::guard;

namespace {

namespace api = v1alpha1;

std::string write_for(const api::ChangeBudget& budget, LiveClusters selected) {
  const auto action = plan_retention(budget, selected);
  return !action ? "none" : action->verb() == reconcile::Verb::json_patch ? "remove" : "add";
}

}  // namespace

TEST_CASE("a Cluster counts for its budget while it has machines", "[guard]") {
  api::Cluster cluster;
  LiveClusters counted;
  counted.add(cluster);
  cluster.status.machines.emplace();
  counted.add(cluster);
  CHECK(counted == LiveClusters{0, 0});
  cluster.status.machines->replicas = 1;
  counted.add(cluster);
  CHECK(counted == LiveClusters{1, 0});
  SECTION("it is deleted") { cluster.metadata.deletion_timestamp = reconcile::WallTime{}; }
  SECTION("it is about to be") { cluster.metadata.annotations.set(api::annotation::delete_protection, api::protection::cascading); }
  counted.add(cluster);
  CHECK(counted == LiveClusters{2, 1});
}

TEST_CASE("a budget that is deleted with its Clusters goes after their machines", "[guard]") {
  api::ChangeBudget budget;
  budget.metadata.name = "prod";
  budget.metadata.uid = "uid";
  budget.metadata.resource_version = "1";
  CHECK(write_for(budget, {0, 0}) == "none");
  CHECK(write_for(budget, {2, 1}) == "none");  // the API server refuses its deletion
  CHECK(write_for(budget, {2, 2}) == "add");
  budget.metadata.finalizers = {api::finalizer::in_use};
  CHECK(write_for(budget, {2, 1}) == "remove");
  budget.metadata.deletion_timestamp = reconcile::WallTime{};
  CHECK(write_for(budget, {2, 1}) == "none");
  CHECK(write_for(budget, {0, 0}) == "remove");
  budget.metadata.annotations.set(api::annotation::confirm_delete, "true");
  CHECK(write_for(budget, {2, 2}) == "remove");
}
