// An undo, and the evidence that a wave needs.
#include <catch2/catch.hpp>

#include "controllers/channel/record.hpp"
#include "controllers/testing/fleet_scene.hpp"

using namespace endstate::channel;
using namespace endstate::channel::testing;
using api::ChannelPhase;

namespace {

FleetScene undone() {
  auto f = released();
  f.release("1.33.2");
  f.finish_all();
  f.release("1.33.1");
  return f;
}

}  // namespace

TEST_CASE("an undo holds before the channel's loop has seen it", "[channel]") {
  auto f = undone();
  edit(f.s.channel).metadata.generation = 2;
  CHECK(why_held(f.cluster("prod-a"), f.s.channel.get()).value().reason == "ReleaseUndone");
}

TEST_CASE("on the way back no cluster waits for another", "[channel]") {
  auto f = undone();
  f.cluster("prod-a").spec.paused = true;
  f.set_sight("test-a", false);
  f.wait(10s);
  for (const auto* name : {"test-a", "prod-a", "prod-b"}) CHECK((f.turn(name).rollback == true && f.turn(name).release.id == "1.33.1"));
  f.finish("prod-b");
  f.wait(48h);
  CHECK(f.status().phase != ChannelPhase::complete);
  CHECK_THAT(f.message(), Catch::Contains("1 of 3 clusters are back") && Catch::Contains("default/prod-a") && Catch::Contains("kubectl"));
}

TEST_CASE("a way back isn't over while a machine keeps the undone version", "[channel]") {
  auto f = undone();
  f.finish_all();
  REQUIRE(f.status().phase == ChannelPhase::complete);
  f.set("prod-a").status.channel->behind = "1 of 3 machines still have other versions";
  f.wait(10s);
  CHECK((f.why() == "NotTakenBack" && f.is_stalled()));
}

TEST_CASE("what was undone stays undone until the attempt is raised", "[channel]") {
  auto f = undone();
  f.wait(10s);
  SECTION("Git is applied in the middle of the way back") {}
  SECTION("or after it, and the status is lost") {
    f.finish_all();
    const auto history = f.status().history;
    edit(f.s.channel).status = {};
    recall_decisions({.record = ChannelRecord{nullptr, history}}, edit(f.s.channel).status.history);
  }
  f.release("1.33.2");
  f.finish_all();
  CHECK((f.why() == "ReleaseUndone" && f.is_stalled()));
  for (const auto* name : {"test-a", "prod-a", "prod-b"}) CHECK(f.turn(name).release.id == "1.33.1");
  f.spec().release.attempt = 2;
  f.wait(10s);
  CHECK(f.changing() == Names{"test-a"});
  CHECK_FALSE(f.turn("test-a").rollback);
}

TEST_CASE("a cluster doesn't keep undone versions because the release that was to replace them was itself replaced", "[channel]") {
  auto f = undone();
  f.wait(10s);
  f.release("1.33.3");
  f.wait(10s);
  REQUIRE(f.turn("test-a").release.id == "1.33.3");
  f.release("1.33.2");
  f.wait(10s);
  CHECK((f.turn("test-a").rollback == true && f.turn("test-a").release.id == "1.33.1"));
  CHECK_THAT(f.turn("test-a").message.str(), Catch::EndsWith("was replaced, and what ran before it was rolled back"));
}

TEST_CASE("a cluster that joins with undone versions goes back, whatever the channel has done since", "[channel]") {
  auto f = undone();
  f.finish_all();
  std::string good = "1.33.1";
  SECTION("nothing") {}
  SECTION("Git has applied them again") { f.release("1.33.2"); }
  SECTION("a release waits for an approval") {
    f.spec().waves[1].approval = api::WaveApproval{.before = true, .group = "sre"};
    f.release("1.33.3");
  }
  SECTION("a release has completed") { f.release(good = "1.33.3"); }
  f.finish_all();
  f.join("prod-away", "1.33.2");
  f.join("prod-old", "1.33.0");
  f.wait(10s);
  CHECK(f.turn("prod-away").release.id == good);
  CHECK(f.turn("prod-away").rollback == true);
  CHECK_FALSE(f.turn("prod-old").rollback);
}

TEST_CASE("a cluster that joins with failed versions goes back only to a release from before them", "[channel]") {
  auto f = released();
  f.release("1.33.2");
  f.wait(10s);
  f.reject_in("test-a");
  f.finish_all();
  const std::string good = GENERATE("1.33.1", "1.33.3");
  if (good == "1.33.3") f.release(good);
  f.finish_all();
  f.join("prod-away", "1.33.2");
  f.wait(10s);
  CHECK(f.turn("prod-away").release.id == good);
  CHECK(f.turn("prod-away").rollback.value_or(false) == (good == "1.33.1"));
}

TEST_CASE("the record outlives its channel as long as a Cluster names that", "[channel]") {
  auto f = released();
  f.s.channel = nullptr;
  f.s.record = ChannelRecord{std::make_shared<reconcile::ControllerRevision>(), {}};
  const auto deletes = [&] {
    return std::ranges::any_of(plan(f.s).actions, [](const reconcile::Action& a) { return a.verb() == reconcile::Verb::remove; });
  };
  CHECK_FALSE(deletes());
  f.s.clusters.clear();
  CHECK(deletes());
}

TEST_CASE("a soak counts only while the cluster is well", "[channel]") {
  auto f = released();
  f.spec().waves[0].soak = 600s;
  f.release("1.33.2");
  f.wait(10s);
  f.finish("test-a");
  f.wait(500s);
  const api::HealthNote unwell{"3 of 4 are unwell", f.s.now};
  SECTION("its machines recover") {
    f.set("test-a").status.channel->health = unwell;
    f.wait(500s);
    CHECK((f.why() == "UnwellWithRelease" && f.changing().empty()));
    f.set("test-a").status.channel->health = {{}, f.s.now};
    f.wait(599s);
    CHECK(f.changing().empty());
    f.wait(1s);
    CHECK(f.changing() == Names{"prod-a"});
  }
  SECTION("an add-on doesn't") {
    f.cluster("test-a").status.addons = {{.name = "coredns", .health = unwell}};
    f.wait(1h);
    CHECK(f.finish_all() == Names{"test-a"});
    CHECK_THAT(f.message(), Catch::Contains("unhealthy for") && Catch::Contains("add-on coredns"));
  }
}

TEST_CASE("what an earlier attempt has broken counts against a retried release", "[channel]") {
  auto f = released();
  f.spec().waves[0].soak = 600s;
  f.spec().on_failure.action = GENERATE(api::ChannelFailureAction::pause, api::ChannelFailureAction::rollback_all);
  f.release("1.33.2");
  f.wait(10s);
  f.finish("test-a");
  const api::HealthNote unwell{"3 of 4 are unwell", f.s.now};
  for (int attempt = 2; attempt <= 3; ++attempt) {
    f.set("test-a").status.channel->health = unwell;
    f.wait(2h);
    f.finish_all();
    REQUIRE(has_failed(f.record()));
    f.spec().release.attempt = attempt;
    f.finish_all();
    f.set("test-a").status.channel->health = unwell;
    f.wait(700s);
    CHECK((f.why() == "UnwellWithRelease" && f.changing().empty()));
  }
  f.set("test-a").status.channel->health = {{}, f.s.now};
  f.wait(600s);
  CHECK(f.changing() == Names{"prod-a"});
  CHECK(f.turn("prod-a").first_attempt_time == WallTime{});
}

TEST_CASE("a version that only a later wave would get holds the release", "[channel]") {
  FleetScene scene;
  scene.make_hosted("prod-a");
  scene.release_with_control_plane("1.33.1");
  auto f = released(scene);
  f.release_with_control_plane("1.33.2");
  CHECK(f.finish_all() == Names{"test-a"});
  f.wait(2h);
  CHECK(f.why() == "EmptyWave");
  CHECK_THAT(f.message(), Catch::Contains("v1.33.2"));
}
