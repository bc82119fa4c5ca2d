#include "controllers/cluster/addons/settings.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/plan.hpp"

using namespace endstate;
namespace api = v1alpha1;

namespace {

struct World {
  api::Cluster cluster;

  World() {
    cluster.metadata = {.name = "hz-a", .name_space = "prod", .uid = "u1", .generation = 2, .finalizers = {api::finalizer::cluster}};
    cluster.spec.control_plane.type = api::ControlPlaneType::hosted;
    cluster.spec.package_version = api::PackageVersionRef{"v1"};
    cluster.spec.addons = {{.name = "network", .enabled = false}, {.name = "coredns", .values = {{"replicas", "4"}}}};
  }
  // Stores what is written without a permit, and returns the plan that follows.
  reconcile::Plan settle() {
    for (int i = 0; i < 5; ++i) {
      cluster::ClusterSnapshot s{.cluster = std::make_shared<api::Cluster>(cluster)};
      s.hosted.synced = true;
      s.now = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1);
      auto out = cluster::plan_in_full(s);
      if (!out.plan.status->changed) return out.plan;
      cluster.status = *out.status;
    }
    FAIL("the status doesn't settle");
    return {};
  }
};

}  // namespace

TEST_CASE("a new cluster's settings of add-ons are in force at once", "[addons]") {
  World w;
  CHECK_FALSE(w.settle().permit);
  CHECK(w.cluster.status.control_plane.addons == w.cluster.spec.addons);
}

TEST_CASE("an edit of the settings of add-ons is stored only with the lock of a ControlPlaneUpdate", "[addons][guard]") {
  World w;
  w.cluster.status.control_plane.package_version = "v1";
  SECTION("an edit") {
    const auto plan = w.settle();
    CHECK(w.cluster.status.control_plane.addons.empty());
    REQUIRE(plan.permit);
    CHECK(plan.permit->operation == api::operation::control_plane_update);
    const auto& lock = plan.actions.at(0);
    CHECK(lock.guarded);
    const auto status = nlohmann::json::parse(reconcile::encode_body(lock))["status"];
    CHECK(status["controlPlane"]["addons"].size() == 2);
    CHECK(status["operations"][0]["id"] == plan.permit->id());
  }
  SECTION("not while the Cluster is paused") {
    w.cluster.spec.paused = true;
    CHECK_FALSE(w.settle().permit);
    CHECK(w.cluster.status.control_plane.addons.empty());
  }
  SECTION("a disabled add-on that is left out stays disabled, until it is listed again") {
    w.cluster.status.control_plane.addons = {w.cluster.spec.addons[0]};
    w.cluster.spec.addons.clear();
    CHECK_FALSE(w.settle().permit);
    CHECK(w.cluster.status.control_plane.addons.size() == 1);
    w.cluster.spec.addons = {{.name = "network"}};
    CHECK(w.settle().permit);
  }
  SECTION("another order is no edit") {
    w.cluster.status.control_plane.addons = {w.cluster.spec.addons[1], w.cluster.spec.addons[0]};
    CHECK_FALSE(w.settle().permit);
  }
  SECTION("another permit goes first") {
    cluster::HostedPlan plan;
    plan.permit = {.operation = api::operation::certificate_rotation};
    addons::plan_settings(w.cluster, plan);
    CHECK(plan.permit->operation == api::operation::certificate_rotation);
    CHECK(plan.status.addons.empty());
  }
}
