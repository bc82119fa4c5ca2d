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
  std::string given(std::string_view name) { return turn(name).cluster_class.value_or(api::GivenValue{"none"}).name.str(); }
  void complete_with(const Text& name) {
    for (const char* one : {"test-a", "prod-a", "prod-b"}) {
      REQUIRE(given(one) == name.str());
      gets(one, name, api::ClassResult::complete);
    }
  }
};

// Adopted clusters: their sets name kubeadm's programs, and their members run v1.33.1.
struct KubeadmScene : FleetScene {
  KubeadmScene() {
    for (auto& version : s.control_planes)
      edit(version).metadata.annotations.set(api::annotation::machine_packages, "k-" + version->metadata.name.str().substr(1));
    for (const char* name : {"test-a", "prod-a", "prod-b"}) {
      set(name).spec.template_.spec.packages = {{"kubeadm", {"theirs"}}, {"kubelet", {"theirs"}}};
      set(name).status.channel.reset();
      cluster(name).spec.control_plane = {.type = api::ControlPlaneType::machines};
      cluster(name).spec.control_plane.machine_set_ref = {name};
      cluster(name).status.control_plane.version = "v1.33.1";
    }
  }
  void release_number(const char* number, bool one_way = false) {
    for (int pass = 0; pass < 2; ++pass) {  // the channel is decoded again after its status was written
      spec().release = {.id = number, .author = "alice", .kubernetes_version = number};
      spec().release.one_way = one_way;
      complete(edit(s.channel));
      last = plan_in_full(s);
      carry_out(last, s);
    }
    settle();
  }
  void gets(std::string_view name, const Text& number, const Text& progress = {}) {
    s.now += 10s;
    cluster(name).status.resolved = api::Resolved{.complete = true, .kubernetes_version = number, .progress = progress};
    cluster(name).status.control_plane.version = number;
    settle();
  }
  void fails_in(std::string_view name, const Text& number, const Text& editor = "ReleaseChannel/stable") {
    set(name).status.update_revision = "bad";
    set(name).status.history = {{.revision = "bad", .field_manager = editor}};
    set(name).status.rejected_revisions = {{.revision = "bad", .message = "a machine failed", .time = s.now}};
    gets(name, number, "it is being rolled out");
  }
  std::string given(std::string_view name) { return given_number(cluster(name)).str(); }
};

}  // namespace

TEST_CASE("a release gives its number to clusters of kubeadm, wave by wave", "[channel]") {
  KubeadmScene f;
  f.release_number("v1.33.2");
  CHECK(f.given("test-a") == "v1.33.2");
  f.gets("test-a", "v1.33.2", "MachineSet test-a is being rolled out");
  CHECK(f.given("prod-a").empty());
  SECTION("to the end") {
    for (const char* name : {"test-a", "prod-a", "prod-b"}) {
      REQUIRE(f.given(name) == "v1.33.2");
      f.gets(name, "v1.33.2");
    }
    CHECK(f.record().result == api::ChannelResult::complete);
    f.gets("test-a", "v1.33.2", "another rollout is under way");
    f.release("1.33.3");  // which has no number
    f.settle();
    REQUIRE(f.turn("test-a").release.id == "1.33.3");
    CHECK(f.given("test-a") == "v1.33.2");
  }
  SECTION("also if a set rejects an edit of its owner") {
    f.fails_in("test-a", "v1.33.2", "kubectl");
    CHECK(f.turn("test-a").result == api::TurnResult::none);
    CHECK(f.given("test-a") == "v1.33.2");
  }
  SECTION("but not beyond a wave in which no machine runs it") {
    f.set("test-a").spec.replicas = 0;
    f.set("test-a").status.replicas = f.set("test-a").status.ready_replicas = 0;
    f.gets("test-a", "v1.33.2");
    CHECK(f.why() == "EmptyWave");
    CHECK(f.given("prod-a").empty());
  }
  SECTION("and back, if a set rejects it") {
    f.fails_in("test-a", "v1.33.2");
    CHECK(f.given("test-a") == "v1.33.1");
    f.gets("test-a", "v1.33.1");
    CHECK(f.record().result == api::ChannelResult::rolled_back);
    CHECK(f.given("prod-a").empty());
  }
}

TEST_CASE("where endstate runs only the workers, their version counts", "[channel]") {
  KubeadmScene f;
  f.cluster("test-a").spec.control_plane = {.type = api::ControlPlaneType::external};
  f.cluster("test-a").status.control_plane.version = "v1.33.9";
  f.set("test-a").spec.template_.spec.packages = {{"kubeadm", {"k-1.33.0"}}};
  f.release_number("v1.33.2");
  CHECK(f.turn("test-a").kubernetes_version == api::GivenValue{"v1.33.2", "v1.33.0"});
}

TEST_CASE("a cluster of kubeadm gets a new minor version only one way, and no older one", "[channel]") {
  KubeadmScene f;
  f.release_number("v1.33.0");
  CHECK(f.subscribed("test-a") == "AheadOfRelease");
  f.release_number("v1.34.1");
  CHECK(f.subscribed("test-a") == "OneWay");
  CHECK(f.given("test-a").empty());
  f.release_number("v1.34.1", true);
  REQUIRE(f.given("test-a") == "v1.34.1");
  f.fails_in("test-a", "v1.34.1");
  CHECK(f.turn("test-a").rollback == true);
  CHECK(f.given("test-a") == "v1.34.1");
  CHECK(endstate::channel::keeps_undone_number(f.cluster("test-a")));
}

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
  SECTION("to that of a release which the history has forgotten") {
    f.release_class(before = "good");
    f.complete_with("good");
    for (std::size_t i = 0; i <= api::max_release_records; ++i) {
      const auto version = "1.33." + std::to_string(40 + i);
      f.s.packages.insert(f.s.packages.end() - 1,  // they are sorted
                          std::make_shared<api::MachinePackageVersion>(api::MachinePackageVersion{
                              .metadata = {.name = "k-" + version}, .spec = {.package_name = "kubelet", .version = version}}));
      f.release(version);
      REQUIRE(f.finish_all().size() == 3);
    }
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
