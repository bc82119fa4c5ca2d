// Releases through waves, and the ways back.
#include <catch2/catch.hpp>

#include "controllers/testing/fleet_scene.hpp"

using namespace endstate::channel;
using namespace endstate::channel::testing;
using api::ChannelPhase, api::ChannelResult, api::TurnResult;

TEST_CASE("a release goes wave by wave, within maxConcurrent, and costs two writes for each cluster", "[channel]") {
  auto f = released(FleetScene({"test", "prod"}, {"test-a", "prod-a", "prod-b", "prod-c", "prod-d", "prod-e"}));
  REQUIRE(f.status().phase == ChannelPhase::complete);
  f.spec().waves[0].soak = 600s;
  f.spec().waves[1].max_concurrent = api::IntOrPercent{50, true};
  f.release("1.33.2");
  f.settle();
  CHECK(f.changing() == Names{"test-a"});
  f.finish("test-a");
  CHECK(f.why() == "Soaking");
  f.wait(599s);
  CHECK(f.changing().empty());
  f.wait(1s);
  CHECK(f.changing() == Names{"prod-a", "prod-b"});
  f.finish("prod-b");
  CHECK(f.changing() == Names{"prod-a", "prod-c"});
  f.finish_all();
  CHECK(f.why() == "ReleaseComplete");
  CHECK(f.status().updated == 6);
  CHECK(f.record().waves.at(1).clusters == 5);
  CHECK(f.writes.size() == 6);
  for (const auto& [name, count] : f.writes) CHECK(count == 2);
}

TEST_CASE("a wave with nothing to try the release on holds it, unless it is optional", "[channel]") {
  FleetScene f({"canary", "prod"}, {"prod-a"});
  SECTION("it selects nothing") {}
  SECTION("its cluster has no machines") {
    f.join("canary-a");
    f.set("canary-a").spec.replicas = f.set("canary-a").status.replicas = f.set("canary-a").status.ready_replicas = 0;
  }
  SECTION("its cluster is out of sight") {
    f.join("canary-a");
    f.set_sight("canary-a", false);
  }
  f.wait(1h);
  CHECK(f.why() == "EmptyWave");
  CHECK(f.is_stalled());
  CHECK(turn_of(f.cluster("prod-a")) == nullptr);
  f.spec().waves[0].optional = true;
  f.settle();
  CHECK(f.status().phase == ChannelPhase::complete);
}

TEST_CASE("a failure takes back the clusters that onFailure names", "[channel]") {
  using Action = api::ChannelFailureAction;
  const auto [action, back] = GENERATE(std::pair(Action::rollback_all, Names{"test-a", "canary-a", "canary-b"}),
                                       std::pair(Action::rollback_wave, Names{"canary-a", "canary-b"}), std::pair(Action::pause, Names{}));
  auto f = released(FleetScene({"test", "canary", "prod"}, {"test-a", "canary-a", "canary-b", "prod-a"}));
  f.spec().on_failure.action = action;
  f.release("1.33.2");
  f.wait(10s);
  f.finish("test-a");
  f.finish("canary-a");
  f.reject_in("canary-b");
  CHECK(f.finish_all() == back);
  for (const auto& name : back) CHECK((f.turn(name).rollback == true && f.turn(name).release.id == "1.33.1"));
  CHECK(f.writes["prod-a"] == 0);
  CHECK(f.status().phase == (action == Action::pause ? ChannelPhase::failed : ChannelPhase::rolled_back));
  CHECK((f.why() == "ReleaseFailed" && f.is_stalled()));
  CHECK_THAT(f.message(), Catch::Contains("wave canary: Cluster default/canary-b: MachineSet canary-b rejected it: a machine failed"));

  SECTION("another id doesn't try it again, also not after a revert") {
    f.release("1.33.1");
    f.finish_all();
    f.release("1.33.2");
    f.spec().release.id = "again";
    CHECK(f.finish_all().empty());
    CHECK_THAT(f.message(), Catch::Contains("have failed before"));
  }
  SECTION("a higher attempt does") {
    f.spec().release.attempt = 2;
    CHECK(f.finish_all().back() == "prod-a");
    CHECK(f.status().phase == ChannelPhase::complete);
  }
}

TEST_CASE("a release that is taken back names the clusters that still run it", "[channel]") {
  auto f = released();
  f.release("1.33.2");
  f.wait(10s);
  f.finish("test-a");
  f.cluster("test-a").spec.paused = true;
  f.reject_in("prod-a");
  f.wait(10s);
  f.finish("prod-a");
  CHECK(f.status().phase == ChannelPhase::rolled_back);
  CHECK_THAT(f.message(), Catch::Contains("rolled back, except in Cluster default/test-a (the Cluster is paused: "));
  CHECK(f.status().clusters.at(0).name == "test-a");
  f.cluster("test-a").spec.paused.reset();
  CHECK(f.finish_all() == Names{"test-a"});
  CHECK_THAT(f.message(), Catch::Contains("It is rolled back. ") && Catch::EndsWith("raise release.attempt to 2"));
}

TEST_CASE("a set that asks for a package which the complete release lacks shows at the channel", "[channel]") {
  auto f = released();
  f.set("prod-a").spec.template_.spec.packages.push_back({.name = "runtime", .from_channel = true});
  f.wait(10s);
  CHECK((f.why() == "NotInRelease" && f.is_stalled() && f.subscribed("prod-a") == "NotInRelease"));
  f.set("prod-a").spec.template_.spec.packages.pop_back();
  f.wait(10s);
  CHECK((!f.is_stalled() && f.subscribed("prod-a") == "Subscribed"));
}

TEST_CASE("a wave of new clusters waits for Ready machines, until its deadline without calling a person", "[channel]") {
  FleetScene f;
  f.set("test-a").status.ready_replicas = 0;
  f.finish_all();
  CHECK((f.status().wave == "test" && !f.is_stalled() && f.status().waves.at(0).phase == api::WavePhase::progressing));
  f.wait(24h);
  CHECK((f.why() == "EmptyWave" && f.is_stalled()));
  f.set("test-a").status.ready_replicas = 2;
  f.finish_all();
  CHECK(f.status().phase == ChannelPhase::complete);
}

TEST_CASE("the first release of a channel goes back to what each cluster ran before", "[channel]") {
  FleetScene f({"all"}, {"all-a"});
  f.join("all-b", "1.33.0");
  f.release("1.33.2");
  f.settle();
  f.finish("all-a");
  f.reject_in("all-b");
  f.finish_all();
  CHECK(f.turn("all-a").release.packages.at(0).version_ref.name == "k-1.33.1");
  CHECK(f.turn("all-b").release.packages.at(0).version_ref.name == "k-1.33.0");
}

TEST_CASE("maxClusters tolerates failed clusters, and the channel names them", "[channel]") {
  auto f = released();
  f.spec().on_failure.max_clusters = api::IntOrPercent{1};
  f.release("1.33.2");
  f.wait(10s);
  f.finish("test-a");
  f.reject_in("prod-a");
  CHECK(f.finish_all() == Names{"prod-b"});
  CHECK((f.status().phase == ChannelPhase::complete && f.why() == "ClusterFailed" && f.is_stalled()));
  CHECK(f.status().clusters.at(0).name == "prod-a");
  f.spec().release.attempt = 2;
  CHECK(f.finish_all() == Names{"prod-a"});
  CHECK_FALSE(f.is_stalled());
}

TEST_CASE("a revert goes to all waves at once, without gates and soak", "[channel]") {
  auto f = released();
  f.release("1.33.2");
  f.finish_all();
  for (auto& wave : f.spec().waves) wave.soak = 1h, wave.approval = api::WaveApproval{.before = true, .group = "sre"};
  f.release("1.33.1");
  SECTION("all go back") { CHECK(f.finish_all() == Names{"test-a", "prod-a", "prod-b"}); }
  SECTION("a paused cluster holds nobody up, and follows later") {
    f.cluster("prod-a").spec.paused = true;
    f.wait(10s);
    for (const auto* name : {"test-a", "prod-b"}) f.finish(name);
    f.cluster("prod-a").spec.paused.reset();
    CHECK(f.finish_all() == Names{"prod-a"});
  }
  CHECK(f.turn("prod-a").rollback == true);
  CHECK(f.record().way_back == true);
  CHECK(f.status().phase == ChannelPhase::complete);
}

TEST_CASE("a release that replaces another one goes back to the last good one, and not to that", "[channel]") {
  auto f = released();
  f.release("1.33.2");
  f.wait(10s);
  f.finish("test-a");
  f.release("1.33.3");
  f.wait(10s);
  CHECK(f.status().history.at(1).result == ChannelResult::superseded);
  CHECK((f.turn("test-a").release.id == "1.33.3" && f.turn("test-a").previous.id == "1.33.1"));
}

TEST_CASE("a soak that another release has cut short is made up for", "[channel]") {
  auto f = released();
  f.spec().waves[0].soak = 1h;
  f.release("1.33.2");
  f.finish_all();
  f.release("1.33.9");
  f.wait(10s);
  f.release("1.33.2");
  CHECK(f.finish_all().empty());
  CHECK(f.why() == "Soaking");
}

TEST_CASE("a cluster without progress fails at its deadline, and no planned wait counts", "[channel]") {
  const bool has_new_leader = GENERATE(false, true);
  auto f = released();
  f.spec().waves[0].progress_deadline = 600s;
  f.release("1.33.2");
  f.wait(10s);
  SECTION("a freeze") {
    f.set("test-a").status.rollout->blocked_by = api::BlockedBy{.kind = "ChangeBudget", .reason = "ScheduleClosed", .since = f.s.now};
    f.wait(48h);
    f.set("test-a").status.rollout = api::RolloutStatus{.last_progress_time = f.s.now};
  }
  SECTION("a pause of the channel") {
    f.spec().paused = true;
    f.settle();
    f.wait(48h);
    CHECK(f.status().phase == ChannelPhase::paused);
    f.spec().paused.reset();
    f.settle();
  }
  SECTION("a gap in the sight") {
    f.cluster("test-a").status.blind = {{f.s.now, f.s.now + 200s}};
    f.wait(200s);
  }
  f.wait(599s);
  CHECK(f.turn("test-a").result == TurnResult::none);
  if (has_new_leader) {
    f.s.seen_since = f.s.now;
    f.wait(59s);
    CHECK(f.turn("test-a").result == TurnResult::none);
  }
  f.wait(1s);
  CHECK_THAT(f.record().message.str(), Catch::Contains("no progress for 10m"));
}

TEST_CASE("a cluster that is out of sight is awaited, then skipped, and needs a place when it is back", "[channel]") {
  auto f = released();
  f.release("1.33.2");
  f.wait(10s);
  f.finish("test-a");
  f.set_sight("prod-a", false);
  f.wait(299s);
  CHECK(f.changing() == Names{"prod-a"});
  f.wait(1s);
  CHECK(f.turn("prod-a").result == TurnResult::skipped);
  CHECK(why_held(f.cluster("prod-a"), f.s.channel.get()));
  CHECK(f.status().clusters.at(0).state == api::SubscriberState::out_of_sight);
  f.set_sight("prod-a", true);
  f.wait(10s);
  CHECK(f.changing() == Names{"prod-b"});
  CHECK(f.finish_all() == Names{"prod-b", "prod-a"});
  CHECK(f.status().updated == 3);
}

TEST_CASE("a cluster that joins gets what its wave has, and never less than it runs", "[channel]") {
  auto f = released();
  f.spec().waves[1].approval = api::WaveApproval{.before = true, .group = "sre"};
  f.release("1.33.2");
  f.finish_all();
  f.join("test-new", "1.33.0");
  f.join("prod-new", "1.33.0");
  f.join("prod-ahead", "1.33.3");
  f.finish_all();
  CHECK(f.turn("test-new").release.id == "1.33.2");
  CHECK(f.turn("prod-new").release.id == "1.33.1");
  CHECK((turn_of(f.cluster("prod-ahead")) == nullptr && f.subscribed("prod-ahead") == "AheadOfRelease"));
  f.cluster("test-a").metadata.labels.set("tier", "prod");
  CHECK(f.finish_all().empty());
  CHECK(f.turn("test-a").release.id == "1.33.2");
}

TEST_CASE("a cluster that was relabelled proves nothing for its new wave before it has soaked there", "[channel]") {
  auto f = released(FleetScene({"test", "canary", "prod"}, {"test-a", "canary-a", "prod-a"}));
  f.spec().waves[1].soak = 1h;
  f.release("1.33.2");
  f.wait(10s);
  f.finish("test-a");
  f.cluster("canary-a").spec.channel_ref.reset();
  f.cluster("test-a").metadata.labels.set("tier", "canary");
  CHECK(f.finish_all().empty());
  CHECK(f.why() == "Soaking");
  CHECK(f.s.clusters.size() == 2);  // the one that has left has no turn any more
}

TEST_CASE("a cluster that can't take part says why, and holds nobody", "[channel]") {
  auto f = released();
  f.join("prod-x");
  std::string reason;
  SECTION("its namespace has no leave") { f.cluster("prod-x").metadata.name_space = "tenant", reason = "NotPermitted"; }
  SECTION("no wave selects it") { f.cluster("prod-x").metadata.labels = {}, reason = "NoWave"; }
  SECTION("nothing says fromChannel") {
    f.set("prod-x").spec.template_.spec.packages = {{"kubelet", {"k-1.33.1"}}}, reason = "NothingFollows";
  }
  f.release("1.33.2");
  CHECK(f.finish_all() == Names{"test-a", "prod-a", "prod-b"});
  CHECK(f.subscribed("prod-x") == reason);
  CHECK((f.why() == "ReleaseComplete" && f.status().clusters.at(0).reason == reason));
}

TEST_CASE("the subscribers of a channel that is gone keep their turns, and nothing goes on", "[channel]") {
  auto f = released();
  f.release("1.33.2");
  f.wait(10s);
  f.s.channel.reset();
  f.settle();
  CHECK(f.subscribed("test-a") == "ChannelNotFound");
  CHECK(f.turn("test-a").release.id == "1.33.2");
  CHECK(why_held(f.cluster("test-a"), nullptr)->reason == "ChannelNotFound");
}

TEST_CASE("a new leader gives no turn before it has seen those of the old one", "[channel]") {
  auto f = released();
  f.release("1.33.2");
  f.wait(10s);
  f.s.caught_up = false;
  reach_turn({"default", "test-a"}, f.s);
  const auto first = plan(f.s);
  REQUIRE(first.actions.size() == 1);
  CHECK((first.actions[0].get<reconcile::write::Patch>() != nullptr && first.actions[0].mark == "caught up" && !first.status));
  f.s.caught_up = true;
  CHECK(plan(f.s).status->first);
}

TEST_CASE("the history keeps the last complete release, however many follow", "[channel]") {
  auto f = released();
  for (int attempt = 1; attempt < 30; ++attempt) {
    f.release("1.33.2");
    f.spec().release.attempt = attempt;
    f.wait(10s);
  }
  CHECK(f.status().history.size() == 20);
  CHECK(f.status().history.front().release.id == "1.33.1");
}
