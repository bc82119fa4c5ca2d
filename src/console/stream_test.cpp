#include "src/console/stream.hpp"

#include <catch2/catch.hpp>

#include "src/console/model/testing.hpp"

using namespace endstate::console;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

Ref<FleetPicture> picture_with(const std::map<std::string, std::string>& revisions, Staleness stale = {}) {
  const auto picture = std::make_shared<FleetPicture>();
  for (const auto& [name, revision] : revisions) add_machine(*picture, name, revision);
  picture->stale = std::move(stale);
  return picture;
}

}  // namespace

TEST_CASE("a tab gets the whole map once, and then only the rows that differ", "[console]") {
  const WallTime now{1000s};
  TabStream stream({"clusters/shop/c/map", "overview"});
  const auto first = stream.news(picture_with({{"a", "1"}, {"b", "1"}, {"d", "1"}, {"e", "1"}}), now);
  CHECK_THAT(first, Contains("event: freshness") && Contains(R"(["a","z/r","Changing","1",""])") && Contains(R"("path":"overview")"));
  CHECK(stream.news(picture_with({{"a", "1"}, {"b", "1"}, {"d", "1"}, {"e", "1"}}), now + 1s).empty());
  CHECK(stream.news(picture_with({{"b", "2"}, {"c", "1"}, {"d", "1"}}), now + 2s) ==
        event_text("changes", R"({"path":"clusters/shop/c/map","status":200,"body":{"machines":[["b","z/r","Changing","2",""],)"
                              R"(["c","z/r","Changing","1",""]],"gone":["a","e"]}})"));
}

TEST_CASE("a tab hears every three seconds how fresh the data is, and at once when that changes", "[console]") {
  const WallTime now{1000s};
  TabStream stream({});
  CHECK_THAT(stream.news(picture_with({}), now), Contains(R"("staleSince":null)"));
  CHECK(stream.news(picture_with({}), now + 2s).empty());
  CHECK(!stream.news(picture_with({}), now + 3s).empty());
  CHECK_THAT(stream.news(picture_with({}, {now, "away"}), now + 4s), Contains(R"("staleSince":"1970-01-01T00:16:40Z")"));
}

TEST_CASE("no path can end an event early, or put CSV into it", "[console]") {
  TabStream stream({"hosts?format=csv&q=a\n\nevent: end"});
  const auto news = stream.news(picture_with({}), WallTime{1000s});
  CHECK(std::ranges::count(news, '\n') == 6);
  CHECK_THAT(news, Contains(R"("hosts":[])"));
  CHECK(parse_address("hosts?q=a+b%2Bc").get("q") == "a b+c");
}
