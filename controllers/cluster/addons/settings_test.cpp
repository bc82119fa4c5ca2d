#include "controllers/cluster/addons/settings.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/addons/progress.hpp"
#include "controllers/cluster/plan.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/catalog_addons.hpp"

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
    reconcile::Plan plan;
    plan.permit = {.operation = api::operation::certificate_rotation};
    const auto out = addons::plan_settings({.cluster = std::make_shared<api::Cluster>(w.cluster)}, w.cluster.status.control_plane, plan);
    CHECK(plan.permit->operation == api::operation::certificate_rotation);
    CHECK(out.addons.empty());
  }
}

namespace {

// Version 2 is in force after version 1.
struct Updating {
  api::Cluster cluster;
  reconcile::Plan plan;
  reconcile::WallTime now = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1);
  addons::WorkloadsReport report;

  static api::ClusterAddon version(const char* name) { return {.name = "lb", .version_ref = api::NameRef{name}}; }
  Updating() {
    cluster.spec.control_plane.type = api::ControlPlaneType::external;
    cluster.spec.addons = cluster.status.control_plane.addons = {version("2")};
    cluster.status.control_plane.addon_rollouts = {{.name = "lb", .last_good = version("1")}};
    cluster.status.addons = {{.name = "lb", .state = api::AddonState::applied}};
    status().rollout = {.version = "2", .revision = addons::revision_of(version("2"))};
  }
  api::AddonStatus& status() { return cluster.status.addons[0]; }
  api::AddonResult look_after(int seconds, const char* problem, std::int64_t pods = 0, bool is_reachable = true) {
    now += std::chrono::seconds(seconds);
    status().health = api::noted(status().health, problem, now);
    report.updated_pods["lb"] = pods;
    addons::AddonsSnapshot s{.cluster = std::make_shared<api::Cluster>(cluster)};
    if (status().state == api::AddonState::pending) s.memory = std::make_shared<reconcile::Memory>();
    s.now.wall = now;
    addons::note_progress(s, is_reachable ? &report : nullptr, status(), plan);
    return status().rollout->result;
  }
  addons::SettingsPlan settings() {
    return addons::plan_settings({.cluster = std::make_shared<api::Cluster>(cluster), .now = now}, cluster.status.control_plane, plan);
  }
};

}  // namespace

TEST_CASE_METHOD(Updating, "the deadline of an AddonVersion counts from its last new pod, while that can be seen", "[addons]") {
  using api::AddonResult;
  REQUIRE(look_after(0, "pods are missing") == AddonResult::none);
  SECTION("a slow rollout goes on") { CHECK(look_after(400, "pods are missing", 1) == AddonResult::none); }
  SECTION("a lost connection") { CHECK(look_after(400, "pods are missing", 0, false) == AddonResult::none); }
  SECTION("a time without an operator") {
    status().state = api::AddonState::pending;
    CHECK(look_after(400, "it isn't applied yet") == AddonResult::none);
    status().state = api::AddonState::applied;
  }
  SECTION("a pause") {
    cluster.spec.paused = true;
    CHECK(look_after(400, "pods are missing") == AddonResult::none);
    cluster.spec.paused = false;
  }
  SECTION("a pod that crashes after a moment") { CHECK(look_after(10, "", 1) == AddonResult::none); }
  SECTION("a version that has taken all nodes down") { cluster.spec.control_plane.type = api::ControlPlaneType::hosted; }
  CHECK(look_after(20, "pods are missing") == AddonResult::none);
  CHECK(look_after(300, "pods are missing") == AddonResult::failed);
  CHECK(look_after(1, "") == AddonResult::failed);
  CHECK(look_after(30, "") == AddonResult::complete);
  CHECK(look_after(900, "a node has died") == AddonResult::complete);
}

TEST_CASE_METHOD(Updating, "a failed AddonVersion is rolled back, and no other edit comes with that permit", "[addons][guard]") {
  status().rollout->result = api::AddonResult::failed;
  SECTION("while it is wanted") {}
  SECTION("while an update of the control plane waits") { plan.permit = {.operation = api::operation::control_plane_update}; }
  SECTION("while the next one waits") { cluster.spec.addons = {version("3")}; }
  SECTION("while another add-on waits") { cluster.spec.addons.push_back({.name = "dns", .version_ref = api::NameRef{"dns-1"}}); }
  const auto out = settings();
  CHECK(out.addons == std::vector{version("1")});
  REQUIRE(plan.permit);
  CHECK(plan.permit->operation == api::operation::control_plane_rollback);
}

TEST_CASE_METHOD(Updating, "an add-on with versions isn't removed by a failure, nor by a spec that lacks it", "[addons]") {
  SECTION("its first version has failed") {
    status().rollout->result = api::AddonResult::failed;
    cluster.status.control_plane.addon_rollouts.clear();
    CHECK_THAT(settings().rejection, Catch::StartsWith("add-on lb failed with 2: "));
  }
  SECTION("it is left out") { cluster.spec.addons.clear(); }
  CHECK(settings().addons == std::vector{version("2")});
  CHECK_FALSE(plan.permit);
}

TEST_CASE_METHOD(Updating, "nothing brings back the version that an irreversible one has replaced", "[addons]") {
  status().rollout->irreversible = true;
  status().rollout->result = api::AddonResult::failed;
  auto next = settings();
  CHECK(next.addons == std::vector{version("2")});
  CHECK_THAT(next.rejection, Catch::Contains("irreversible and stays"));
  cluster.status.control_plane.addon_rollouts = next.rollouts;
  cluster.spec.addons = {version("1")};
  next = settings();
  CHECK(next.addons == std::vector{version("2")});
  CHECK_THAT(next.rejection, Catch::Contains("can't return to 1"));
  cluster.spec.addons = {version("3")};
  CHECK(settings().addons == std::vector{version("3")});
}

namespace {

// A Hosted cluster with one machine. Its package of the catalog has the add-on `network`.
struct CatalogUpdating : Updating {
  cluster::HostedFacts facts;

  CatalogUpdating() {
    cluster = {};
    cluster.spec.control_plane.type = api::ControlPlaneType::hosted;
    cluster.status.machines = {.replicas = 1, .ready_replicas = 1};
    cluster.status.addons = {{.name = "network", .state = api::AddonState::applied}};
    run("1");
  }
  void run(const char* name) {
    api::ClusterPackageVersion package{.metadata = {.name = name, .labels = {{api::label::catalog, "v1.37.3"}}}};
    package.spec.addons = {{.name = "network", .manifest = name}};
    facts.packages[name] = std::make_shared<api::ClusterPackageVersion>(package);
    cluster.status.control_plane.package_version = name;
    store();
  }
  addons::SettingsPlan store() {
    auto& plane = cluster.status.control_plane;
    plan = {};
    auto out = addons::plan_settings({.cluster = std::make_shared<api::Cluster>(cluster), .hosted = facts, .now = now}, plane, plan);
    plane.addons = out.addons;
    plane.addon_rollouts = out.rollouts;
    if (const auto& entry = plane.addons.at(0); !status().rollout || status().rollout->revision != addons::revision_of(entry))
      status().rollout = {.version = version_of(entry), .revision = addons::revision_of(entry), .start_time = now};
    return out;
  }
  void works() {
    look_after(1, "");
    REQUIRE(look_after(30, "") == api::AddonResult::complete);
    store();
  }
};

}  // namespace

TEST_CASE_METHOD(CatalogUpdating, "an add-on of the catalog comes with its package, and is rolled back by itself", "[addons][guard]") {
  const auto first = cluster.status.control_plane.addons;
  CHECK((addons::has_catalog_version(first.at(0)) && !plan.permit && addons::settings_in_force(cluster)));
  works();
  bool is_upgrade = false;
  SECTION("after an upgrade") {
    is_upgrade = true;
    run("2");
    CHECK_FALSE(plan.permit);
  }
  SECTION("after an edit of its values") {
    cluster.spec.addons = {{.name = "network", .values = {{"overlay", "false"}}}};
    CHECK_FALSE(addons::settings_in_force(cluster));
    store();
    CHECK(plan.permit.value().operation == api::operation::control_plane_update);
  }
  CHECK((addons::is_rolling_out(cluster) && addons::settings_in_force(cluster)));
  const auto tried = addons::version_in_force(cluster, "network");
  CHECK(addons::lacks_catalog_version(cluster, status(), tried) == is_upgrade);
  look_after(1, "pods are missing");
  REQUIRE(look_after(300, "pods are missing") == api::AddonResult::failed);
  CHECK(store().addons == first);
  CHECK(plan.permit.value().operation == api::operation::control_plane_rollback);
  CHECK_THAT(store().rejection, Catch::Contains("is rolled back to catalog.network."));
  CHECK((cluster.status.control_plane.addons == first && !plan.permit && addons::settings_in_force(cluster)));
  works();
  CHECK(addons::lacks_catalog_version(cluster, status(), tried) == is_upgrade);
  CHECK(store().blames_settings == !is_upgrade);

  // The next attempt of a release tries its version again, with a permit, but not the user's values.
  cluster.spec.channel_ref = api::NameRef{"stable"};
  cluster.spec.package_version = api::PackageVersionRef{.from_channel = true};
  cluster.status.history = {{.package_version = cluster.status.control_plane.package_version, .end_time = now - std::chrono::hours(1)}};
  cluster.status.channel = {.name = "stable", .release = {.control_plane = addons::package_of(cluster)}, .start_time = now};
  CHECK((store().addons != first) == is_upgrade);
  CHECK(plan.permit.has_value() == is_upgrade);
}

TEST_CASE_METHOD(CatalogUpdating, "a version of the catalog isn't blamed for pods that were missing anyway", "[addons]") {
  SECTION("it has never worked") {}
  SECTION("it was unwell before") {
    works();
    look_after(1, "pods are missing");
    now += std::chrono::seconds(1);
  }
  SECTION("the cluster has no machines") {
    works();
    cluster.status.machines = {};
  }
  run("2");
  look_after(1, "pods are missing");
  CHECK(look_after(900, "pods are missing") == api::AddonResult::none);
  CHECK_FALSE(addons::is_rolling_out(cluster));
}

TEST_CASE_METHOD(CatalogUpdating, "no rollback takes a network from reflectors to a full mesh", "[addons]") {
  works();
  status().objects = {{"apps/v1", "DaemonSet", "daemonsets", "kube-system", addons::reflector_daemons}};
  cluster.spec.addons = {{.name = "network", .values = {{"reflectors", "2"}}}};
  store();
  CHECK(store().rollouts.empty());
  CHECK(addons::wanted_reflectors(cluster) == 2);
}
