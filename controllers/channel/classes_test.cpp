// Releases that name a class, or a number of Kubernetes.
#include <catch2/catch.hpp>

#include "controllers/testing/fleet_scene.hpp"

using namespace endstate::channel;
using namespace endstate::channel::testing;

namespace {

struct ClassScene : FleetScene {
  ClassScene() : FleetScene(released()) {
    for (const char* name : {"good", "bad"}) s.classes.push_back(std::make_shared<api::ClusterClass>(api::ClusterClass{{.name = name}}));
    for (const char* name : {"test-a", "prod-a", "prod-b"}) gets(name, "standard", api::ClassResult::complete);
  }
  void release_class(const std::string& name) {
    spec().release.id = "with-" + name;
    spec().release.class_ref = {name};
    settle();
  }
  // As the Cluster's own loops report it.
  void gets(std::string_view name, const Text& given, api::ClassResult result) {
    s.now += 10s;
    auto& status = cluster(name).status;
    status.resolved = api::Resolved{.complete = true, .cluster_class = given, .own_class = "standard"};
    status.class_rollout = {given, result, s.now};
    settle();
  }
  std::string given(std::string_view name) { return turn(name).cluster_class.value_or(api::GivenClass{"none"}).name.str(); }
  void complete_with(const Text& name) {
    for (const char* one : {"test-a", "prod-a", "prod-b"}) {
      REQUIRE(given(one) == name.str());
      gets(one, name, api::ClassResult::complete);
    }
  }
};

}  // namespace

TEST_CASE("a class that fails in the first wave gets no further, and is taken back", "[channel]") {
  ClassScene f;
  std::string before = "standard";
  SECTION("to the Cluster's own") {}
  SECTION("to that of an earlier release, although the last one named none") {
    f.release_class(before = "good");
    f.complete_with("good");
    f.release("1.33.2");
    REQUIRE(f.finish_all().size() == 3);
  }
  f.release_class("bad");
  CHECK(f.given("test-a") == "bad");
  f.gets("test-a", "bad", api::ClassResult::none);
  CHECK(f.given("prod-a") != "bad");
  f.gets("test-a", "bad", api::ClassResult::failed);
  CHECK(f.turn("test-a").rollback == true);
  CHECK(f.given("test-a") == before);
  f.gets("test-a", before, api::ClassResult::complete);
  CHECK(f.record().result == api::ChannelResult::rolled_back);
  CHECK(f.given("prod-a") != "bad");
}

TEST_CASE("a Cluster that names its class keeps it, and a missing class stops the release", "[channel]") {
  ClassScene f;
  f.cluster("prod-a").spec.class_ref = {"standard"};
  f.release_class("missing");
  CHECK_THAT(f.message(), Catch::Contains("ClusterClass missing doesn't exist"));
  f.release_class("good");
  f.gets("test-a", "good", api::ClassResult::complete);
  CHECK(f.given("prod-a") == "none");
  CHECK(f.given("prod-b") == "good");
}

TEST_CASE("a release's number stands for a control plane and its packages", "[channel]") {
  auto f = released();
  f.make_hosted("test-a");
  for (auto& version : f.s.control_planes)
    edit(version).metadata.annotations.set(api::annotation::machine_packages, "k-" + version->metadata.name.str().substr(1));
  const auto release = [&](const char* number) {
    for (int pass = 0; pass < 2; ++pass) {  // the channel is decoded again after its status was written
      f.spec().release = {.id = number, .author = "alice", .kubernetes_version = number};
      complete(edit(f.s.channel));
      f.last = plan_in_full(f.s);
      carry_out(f.last, f.s);
    }
  };
  f.s.adding = {"v1.33.9", {.error = "no route"}};
  release("v1.33.9");
  CHECK(f.why() == "VersionNotFound");
  CHECK_THAT(f.message(), Catch::Contains("catalog add v1.33.9"));
  release("v1.33.2");
  CHECK(f.turn("test-a").release.control_plane == "v1.33.2");
  CHECK(f.turn("test-a").release.packages == std::vector<api::PackageSlot>{{"kubelet", {"k-1.33.2"}}});
}
