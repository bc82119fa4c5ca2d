#include "src/kubectl/upgrade/edits.hpp"

#include <catch2/catch.hpp>

#include "controllers/testing/fleet_scene.hpp"
#include "src/kubectl/upgrade/follow.hpp"

using namespace endstate;
using namespace endstate::channel::testing;
using Catch::Contains;

TEST_CASE("upgrade cluster edits the control plane and the catalog's packages, or says why not", "[kubectl][upgrade]") {
  FleetScene f({"test"}, {"test-a"});
  f.make_hosted("test-a");
  for (auto& package : f.s.packages) edit(package).metadata.labels.set(v1alpha1::label::catalog, "v1");
  const auto upgrade_to = [&](std::size_t version) {
    return kubectl::upgrade_edits(
        {f.s.clusters[0], f.s.sets, f.s.packages, f.s.control_planes, f.s.control_planes[version], {f.s.packages[version]}});
  };
  CHECK_THAT(upgrade_to(5).error().message, Contains("edit the release of its ReleaseChannel"));
  f.cluster("test-a").spec.package_version = v1alpha1::PackageVersionRef{"v1.33.1"};
  f.set("test-a").spec.template_.spec.packages = {{"own", {"own-1"}}, {"kubelet", {"k-1.33.1"}}};
  const auto up = upgrade_to(5).value();
  REQUIRE(up.edits.size() == 2);
  CHECK((up.edits[0].change == "v1.33.1 -> v1.34.1" && up.edits[1].change == "k-1.33.1 -> k-1.34.1"));
  CHECK_THAT(up.edits[1].patch, Contains("/spec/template/spec/packages/1/versionRef/name"));
  CHECK(upgrade_to(2).value().edits.empty());
  CHECK_FALSE(up.leaves_kubelets);
  edit(f.s.packages[2]).metadata.labels = {};
  CHECK(upgrade_to(5).value().leaves_kubelets);
  CHECK_THAT(upgrade_to(0).error().message, Contains("can't go down from Kubernetes 1.33 to 1.29"));
  f.cluster("test-a").status.control_plane.package_version = "v1.29.1";
  CHECK_THAT(upgrade_to(2).error().message, Contains("upgrade to 1.30 first"));
}

TEST_CASE("an upgrade isn't over while an add-on is behind, refused or has become unhealthy", "[kubectl][upgrade]") {
  using Is = kubectl::Progress::Verdict;
  const reconcile::WallTime start{std::chrono::hours(100)};
  v1alpha1::Cluster c;
  c.status.control_plane.package_version = "new";
  c.status.history.emplace_back().start_time = start;
  auto& addon = c.status.addons.emplace_back();
  const auto verdict = [&](int hours) { return kubectl::progress_of_addons(c, start + std::chrono::hours(hours)).verdict; };
  addon.state = v1alpha1::AddonState::applied;
  addon.package_version = "old";
  CHECK(verdict(0) == Is::going);
  addon.package_version = "new";
  CHECK(verdict(0) == Is::complete);
  addon.health.problem = "no pod is ready";
  CHECK(verdict(0) == Is::complete);  // as before the upgrade
  addon.health.since = start;
  CHECK(verdict(0) == Is::going);
  CHECK(verdict(1) == Is::failed);
  addon.state = v1alpha1::AddonState::failed;
  CHECK(verdict(0) == Is::failed);
}
