#include "controllers/observe/changes.hpp"

#include <catch2/catch.hpp>

#include "controllers/observe/channel_metrics.hpp"
#include "controllers/testing/fleet_scene.hpp"

using namespace endstate;
using namespace endstate::channel::testing;
using Catch::Contains;

TEST_CASE("the change log has a line for each beginning and each result, and a new leader repeats the recent ones", "[observe][changes]") {
  auto f = released();
  const auto before = f.cluster("test-a");
  CHECK(observe::change_lines(&before, before, {}).empty());
  f.release("1.33.2");
  f.wait(48h);
  const auto begun = f.cluster("test-a");
  const auto lines = observe::change_lines(&before, begun, {});
  REQUIRE(lines.size() == 1);
  CHECK_THAT(lines[0], Contains(R"("type":"Turn","namespace":"default","name":"test-a","event":"Started")") && Contains("k-1.33.2"));
  CHECK(observe::change_lines(nullptr, begun, f.s.now - 24h) == lines);
  f.finish_all();
  CHECK_THAT(observe::change_lines(&begun, f.cluster("test-a"), {}).at(0), Contains(R"("event":"Complete")"));
  const auto releases = observe::change_lines(nullptr, *f.s.channel, f.s.now - 24h);
  REQUIRE(releases.size() == 1);
  CHECK_THAT(releases[0], Contains(R"("type":"Release")") && Contains(R"("author":"alice")"));
}

TEST_CASE("a text in the change log stays on its line", "[observe][changes]") {
  v1alpha1::MachineSet set;
  set.status.history = {
      {.revision = "r", .message = "one\n\"two\"", .start_time = reconcile::WallTime(1h), .result = v1alpha1::ChangeResult::rejected}};
  CHECK_THAT(observe::change_lines(nullptr, set, {}).at(0), Contains(R"("message":"one\n\"two\"")") && Contains(R"("event":"Rejected")"));
}

TEST_CASE("the gauges of a channel show its waves, and what it waits for", "[observe][channel]") {
  auto f = released();
  f.spec().waves[1].approval = v1alpha1::WaveApproval{.before = true, .count = 2, .group = "sre"};
  f.release("1.33.2");
  f.finish_all();
  std::map<std::string, double> gauges;
  for (const auto& family : observe::channel_metrics({.clusters = f.s.clusters, .channels = {f.s.channel}}))
    for (const auto& series : family.series) {
      std::string key(family.name);
      for (const auto& value : series.values) key.append(" ").append(value);
      gauges[key] = series.value;
    }
  CHECK(gauges["channel_phase stable Progressing"] == 1);
  CHECK(gauges["channel_approvals_missing stable prod Before"] == 2);
  CHECK(gauges["channel_clusters stable prod Waiting"] == 2);
  CHECK(gauges["cluster_release_info default test-a stable 1.33.2 Complete"] == 1);
}
