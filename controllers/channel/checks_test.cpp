#include <catch2/catch.hpp>
#include <set>

#include "controllers/testing/fleet_scene.hpp"

using namespace endstate::channel;
using namespace endstate::channel::testing;

namespace {

FleetScene checked(const Names& clusters, std::chrono::seconds soak) {
  auto f = released(FleetScene({"test", "prod"}, clusters));
  auto& wave = f.spec().waves[0];
  wave.soak = soak;
  wave.checks = {{.name = "errors",
                  .source_ref = {"prometheus"},
                  .query = "errors_$(cluster)_",
                  .operator_ = api::CheckOperator::less,
                  .threshold = "1",
                  .interval = 60s,
                  .count = 2}};
  f.release("1.33.2");
  return f;
}

void wait_minutes(FleetScene& f, int minutes) {
  for (int i = 0; i < minutes; ++i) f.wait(60s);
}

}  // namespace

TEST_CASE("a check is asked until the soak is over, and a late bad answer fails the cluster", "[channel][checks]") {
  auto f = checked({"test-a", "prod-a"}, 1h);
  f.finish_all();
  wait_minutes(f, 50);
  CHECK(f.why() == "Soaking");
  SECTION("it stays good") {
    wait_minutes(f, 12);
    CHECK(f.changing() == Names{"prod-a"});
  }
  SECTION("it turns bad") {
    f.metric = [](const std::string&) { return "7"; };
    wait_minutes(f, 1);
    CHECK(f.record().message == "Cluster default/test-a: check errors failed: 7, wanted < 1");
    CHECK(f.finish_all() == Names{"test-a"});
  }
}

TEST_CASE("unknown makes no progress and rejects nothing, and heals by itself", "[channel][checks]") {
  auto f = checked({"test-a", "test-b", "prod-a"}, 0s);
  const auto sources = f.s.metric_sources;
  std::string reason = "AnalysisInconclusive";
  SECTION("no answer") {
    f.metric = [](const std::string&) { return ""; };
  }
  SECTION("no data") {
    f.metric = [](const std::string&) { return "NaN"; };
  }
  SECTION("no source") { f.s.metric_sources.clear(), reason = "MetricSourceNotFound"; }
  f.wait(10s);
  f.finish("test-a");
  wait_minutes(f, 30);
  CHECK((f.why() == reason && f.is_stalled() && f.record().result == api::ChannelResult::none));
  f.metric = [](const std::string&) { return "0"; };
  f.s.metric_sources = sources;
  wait_minutes(f, 2);
  f.finish_all();
  wait_minutes(f, 2);
  CHECK(f.changing() == Names{"prod-a"});
}

TEST_CASE("the clusters of a large wave take turns with their checks while they soak", "[channel][checks]") {
  Names clusters{"prod-a"};
  for (int i = 100; i < 160; ++i) clusters.push_back("test-" + std::to_string(i));
  auto f = checked(clusters, 1h);
  f.spec().waves[0].max_concurrent = api::IntOrPercent{100, true};
  f.finish_all();
  std::set<std::string> asked;
  f.metric = [&](const std::string& url) { return asked.insert(url), "0"; };
  wait_minutes(f, 10);
  CHECK(asked.size() == 60);
  CHECK(f.status().checks.size() == api::max_check_queries);
  wait_minutes(f, 55);
  CHECK(f.changing() == Names{"prod-a"});
}
