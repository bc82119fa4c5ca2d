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

TEST_CASE("a map that is made from an earlier one equals one that is made anew", "[console]") {
  FleetPicture all;
  for (const std::string name : {"a", "b", "c"}) {
    add_object<api::Machine>(all, "shop", name, R"("spec":{"clusterName":"c"},"status":{"hostRef":{"name":")" + name + "\"}}");
    add_object<api::Host>(all, "shop", name);
  }
  add_object<api::Machine>(all, "shop", "d", R"("spec":{"clusterName":"other"})");
  const auto map_with = [&](unsigned objects, const MachineMap* earlier) {
    FleetPicture some;
    some.objects = all.objects;
    each_list(some.objects, [&](auto& list) { std::erase_if(list, [&](const auto&) { return ((objects >>= 1U) & 1U) == 0; }); });
    return map_of(some, {"shop", "c"}, earlier);
  };
  CHECK(map_with(255, nullptr)->rows.size() == 3);
  for (unsigned before = 0; before < 256; before += 2)
    for (unsigned after = 0; after < 256; after += 2)
      REQUIRE((map_with(after, map_with(before, nullptr).get())->rows == map_with(after, nullptr)->rows));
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
