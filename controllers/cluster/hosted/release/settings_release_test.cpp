// Tests the release of a Cluster's own flags, feature gates and resources.
#include <catch2/catch.hpp>

#include "controllers/cluster/hosted/testing_meta.hpp"

namespace {

using namespace endstate::cluster;
using namespace endstate::cluster::meta_testing;

struct TunedCluster : MetaCluster {
  TunedCluster() : MetaCluster(running(1)) {
    own().kube_api_server = {.args = {"--event-ttl=3h"}, .resources = {.limits = {{"memory", "300Mi"}}}};
    settle(10);
  }
  api::ClusterComponents& own() {
    auto& components = cluster.spec.control_plane.components;
    return components ? *components : components.emplace();
  }
  const reconcile::Workload& part(const std::string& name = "apiserver") const { return facts.workloads.at("hz-a-" + name); }
  json amounts() const { return json::parse(part().spec.raw.view())["template"]["spec"]["containers"][0]["resources"]; }
  const api::ControlPlaneStatus& plane() const { return cluster.status.control_plane; }
  void spoil() {
    fatal_flag = "--no-such";
    own().kube_api_server.args = {"--no-such=1"};
  }
  void upgrade() { cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"}; }
};

TEST_CASE_METHOD(TunedCluster, "a Cluster's settings change only their component, and outlive an upgrade and a lost status", "[hosted]") {
  CHECK(part("etcd").metadata.generation == 1);
  CHECK(part("scheduler").metadata.generation == 1);
  upgrade();
  settle(40);
  REQUIRE(plane().package_version == "v1.34.4");
  const auto generation = part().metadata.generation;
  cluster.status = {};
  settle(10);
  CHECK(part().metadata.generation == generation);
  CHECK(flag_of(part(), "--event-ttl") == "3h");
  CHECK(amounts() == json{{"limits", {{"memory", "300Mi"}}}, {"requests", {{"cpu", "250m"}, {"memory", "300Mi"}}}});
  own() = {.feature_gates = {{"Later", false}}};
  settle(20);
  CHECK(amounts()["limits"] == json{{"memory", "12032Mi"}});
  CHECK(flag_of(part("scheduler"), "--feature-gates") == "Later=false");
  CHECK_FALSE(flag_of(part("etcd"), "--feature-gates"));
}

TEST_CASE_METHOD(TunedCluster, "a flag that stops the API server is rolled back, and doesn't fail the next version", "[hosted]") {
  const auto good = part().spec.raw;
  spoil();
  settle(5);
  REQUIRE(flag_of(part(), "--no-such"));
  SECTION("at its deadline") { settle(75); }
  SECTION("by an abort, also in a pause") {
    cluster.spec.paused = GENERATE(false, true);
    settle(2);
    cluster.metadata.annotations.set(api::annotation::reject, "v1.33.1");
    settle(10);
    CHECK_FALSE(cluster.metadata.annotations.has(api::annotation::reject));
  }
  CHECK(json::parse(part().spec.raw.view()) == json::parse(good.view()));
  CHECK(why("Stalled") == "SettingsRejected");
  CHECK(plane().rejected_package_version.empty());
  cluster.spec.paused = false;
  upgrade();
  settle(40);
  CHECK(plane().package_version == "v1.34.4");
  CHECK(flag_of(part(), "--event-ttl") == "3h");
  CHECK(why("Stalled") == "SettingsRejected");
}

TEST_CASE_METHOD(TunedCluster, "settings that fail in the middle of an upgrade take no API server down a minor version", "[hosted]") {
  broken.insert("v1.34.4/scheduler");
  upgrade();
  settle(100);
  REQUIRE(why("Stalled") == "ReleaseFailed");
  spoil();
  settle(5);
  REQUIRE(flag_of(part(), "--no-such"));
  for (int i = 0; i < 90; ++i) {
    settle(1);
    REQUIRE(part().metadata.annotations.get(api::annotation::package_version) == "v1.34.4");
  }
  CHECK(flag_of(part(), "--event-ttl") == "3h");
}

TEST_CASE_METHOD(TunedCluster, "settings are released while the Cluster names a version that is refused", "[hosted]") {
  cluster.spec.package_version = api::PackageVersionRef{"no-such"};
  settle(3);
  own().kube_api_server.args = {"--event-ttl=4h"};
  settle(20);
  CHECK(flag_of(part(), "--event-ttl") == "4h");
  CHECK(why("Stalled") == "PackageNotFound");
}

TEST_CASE_METHOD(TunedCluster, "an upgrade that runs keeps its settings", "[hosted]") {
  upgrade();
  for (int i = 0; i < 30 && part("etcd").metadata.annotations.get(api::annotation::package_version) != "v1.34.4"; ++i) settle(1);
  SECTION("when they are spoiled") { spoil(); }
  SECTION("when its steps are of format 4") {
    for (auto& step : cluster.status.control_plane.upgrade_plan) step.from_settings = step.to_settings = {};
  }
  for (int i = 0; i < 40 && plane().package_version != "v1.34.4"; ++i, settle(1)) REQUIRE(flag_of(part(), "--event-ttl") == "3h");
  CHECK(plane().package_version == "v1.34.4");
}

TEST_CASE_METHOD(TunedCluster, "a Cluster's settings that can't work or would lose data change nothing", "[hosted]") {
  auto& server = own().kube_api_server;
  SECTION("a flag") { server.args = {GENERATE("--etcd-prefix=/new", "--emulated-version=1.32")}; }
  SECTION("an amount") { server.resources.requests.set("memory", GENERATE("2GB", "-1", "1Gi")); }
  SECTION("a resource") { server.resources.limits.set("mem", "1Gi"); }
  writes = 0;
  settle(5);
  CHECK(writes == 0);
  CHECK(why("Stalled") == "SettingsInvalid");
  CHECK(is("Ready", ConditionStatus::true_));
}

}  // namespace
