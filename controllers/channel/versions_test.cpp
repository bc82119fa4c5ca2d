// Releases that don't fit, and the order of control plane and machines.
#include <catch2/catch.hpp>

#include "controllers/testing/fleet_scene.hpp"

using namespace endstate::channel;
using namespace endstate::channel::testing;
using api::ControlPlaneOrder;

namespace {

FleetScene hosted() {
  FleetScene f({"test", "prod"}, {"test-a", "prod-a"});
  f.make_hosted("test-a");
  f.make_hosted("prod-a");
  f.release_with_control_plane("1.33.1");
  return released(std::move(f));
}

Text wanted_by(FleetScene& f, const char* name) {
  return wanted_control_plane(f.cluster(name), f.s.channel.get(), sets_in(f.s, {"default", name}));
}

}  // namespace

TEST_CASE("a release that is wrong for all is refused before the first cluster", "[channel][versions]") {
  auto f = hosted();
  std::string reason, words;
  SECTION("a package doesn't exist") { f.release("1.33.9"), reason = "PackageNotFound", words = "MachinePackageVersion k-1.33.9"; }
  SECTION("a control plane doesn't exist") {
    f.spec().release.control_plane = {{"v9"}}, reason = "PackageNotFound", words = "ClusterPackageVersion v9";
  }
  SECTION("its kubelet is too new") {
    f.spec().release.packages[0].version_ref = {"k-1.34.1"}, reason = "VersionSkew", words = "would be newer";
  }
  SECTION("its kubelet is too old") {
    f.spec().release.packages[0].version_ref = {"k-1.29.1"}, reason = "VersionSkew", words = "1.30 to 1.33";
  }
  SECTION("a control plane of the last wave couldn't go back") {
    f.cluster("test-a").spec.package_version = api::PackageVersionRef{"v1.34.1"};
    f.release_with_control_plane("1.34.1"), reason = "OneWay", words = "Cluster default/prod-a";
  }
  CHECK(f.finish_all().empty());
  CHECK((f.why() == reason && f.is_stalled()));
  CHECK_THAT(f.message(), Catch::Contains(words));
}

TEST_CASE("a cluster that the release doesn't fit says so from the start, and holds its wave", "[channel][versions]") {
  auto f = released(FleetScene({"test", "prod"}, {"test-a", "prod-a"}));
  f.release("1.33.2");
  std::string reason;
  SECTION("its API server is older") { f.cluster("prod-a").status.control_plane.version = "v1.32.1", reason = "VersionSkew"; }
  SECTION("a set asks for another package") {
    f.set("prod-a").spec.template_.spec.packages.push_back({.name = "cni", .from_channel = true}), reason = "NotInRelease";
  }
  f.wait(10s);
  CHECK(f.subscribed("prod-a") == reason);
  CHECK(f.finish_all() == Names{"test-a"});
  CHECK((f.why() == reason && f.is_stalled()));
}

TEST_CASE("a control plane goes up first and down last", "[channel][versions]") {
  auto f = hosted();
  f.release_with_control_plane("1.33.2");
  f.wait(10s);
  CHECK((f.turn("test-a").control_plane == ControlPlaneOrder::first && wanted_by(f, "test-a") == "v1.33.2"));
  CHECK(wanted_by(f, "prod-a") == "v1.33.1");
  f.spec().paused = true;
  CHECK(wanted_by(f, "test-a") == "v1.33.1");  // it hasn't begun
  f.cluster("test-a").status.control_plane.upgrade_plan = {{.to = "v1.33.2", .state = api::PlanStepState::running, .start_time = f.s.now}};
  CHECK(wanted_by(f, "test-a") == "v1.33.2");
  f.spec().paused.reset();
  f.finish("test-a");
  f.reject_in("prod-a");
  f.wait(10s);
  f.finish("prod-a");
  CHECK((f.turn("test-a").control_plane == ControlPlaneOrder::last && wanted_by(f, "test-a") == "v1.33.2"));
  f.set("test-a").status.channel->packages = f.turn("test-a").release.packages;
  CHECK(wanted_by(f, "test-a") == "v1.33.1");
}

TEST_CASE("a control plane that has gone one way stays when the machines go back", "[channel][versions]") {
  auto f = hosted();
  f.release_with_control_plane("1.34.1");
  f.spec().release.one_way = true;
  f.wait(10s);
  f.finish("test-a");
  auto& status = f.cluster("prod-a").status;
  status.control_plane.rejected_package_version = "v1.34.1";
  status.history = {{.package_version = "v1.34.1", .message = "etcd: it failed"}};
  f.finish_all();
  CHECK_THAT(f.record().message.str(), Catch::Contains("the control plane failed with v1.34.1: etcd: it failed"));
  CHECK((f.turn("test-a").control_plane == ControlPlaneOrder::stays && wanted_by(f, "test-a") == "v1.34.1"));
  CHECK(f.turn("test-a").message == "the control plane stays at v1.34.1: it can't go down");
  CHECK(f.set("test-a").status.channel->packages.at(0).version_ref.name == "k-1.33.1");
}

TEST_CASE("a control plane without a turn keeps its version, and a new one has none", "[channel][versions]") {
  auto f = hosted();
  f.cluster("test-a").status.channel.reset();
  CHECK(wanted_by(f, "test-a") == "v1.33.1");
  f.cluster("test-a").status = {};
  CHECK(wanted_by(f, "test-a").empty());
}
