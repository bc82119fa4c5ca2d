#include "controllers/channel/preview/preview.hpp"

#include <catch2/catch.hpp>

#include "controllers/testing/fleet_scene.hpp"

using namespace endstate::channel;
using namespace endstate::channel::testing;

TEST_CASE("the preview says when each cluster changes at the earliest, and what holds it", "[channel][preview]") {
  auto f = released(FleetScene({"test", "prod"}, {"test-a", "prod-a", "prod-b", "prod-c"}));
  f.spec().waves[0].soak = 1h;
  f.spec().waves[1].max_concurrent = api::IntOrPercent{2};
  f.spec().waves[1].approval = api::WaveApproval{.before = true, .count = 2, .group = "sre"};
  f.release("1.33.2");
  const auto play = [&] { return preview_channel(f.s, [](const auto&, const auto&, WallTime) { return ClusterWork{10min, 3}; }); };
  SECTION("all can take it") {
    const auto preview = play();
    CHECK((preview.completes && preview.duration == 90min));
    CHECK((preview.waves[1].begin == 70min && preview.waves[1].approvals == "2 of sre, before"));
    CHECK((preview.clusters.back().name == "prod-c" && preview.clusters.back().begin == 80min));
  }
  SECTION("one is paused") {
    f.cluster("prod-a").spec.paused = true;
    const auto preview = play();
    const std::string pause = "the Cluster is paused: kubectl endstate rollout resume cluster/prod-a -n default";
    CHECK((!preview.completes && preview.why == "Cluster default/prod-a: " + pause));
    CHECK((!preview.clusters.back().begin && preview.clusters.back().holds == std::vector<Text>{pause}));
  }
  SECTION("it is under way") {
    f.wait(10s);
    CHECK(play().duration == 90min);
  }
}

TEST_CASE("the preview of a first release counts the machines that empty sets will get", "[channel][preview]") {
  FleetScene f;
  const std::int64_t wanted = GENERATE(0, 3);
  for (const char* name : {"test-a", "prod-a", "prod-b"}) {
    auto& set = f.set(name);
    set.spec.replicas = wanted;
    set.status.replicas = set.status.ready_replicas = 0;
    set.status.channel = api::ChannelPackages{};
  }
  const auto preview = preview_channel(f.s, [](const auto&, const auto&, WallTime) { return ClusterWork{10min, 3}; });
  CHECK(preview.completes == (wanted > 0));
}
