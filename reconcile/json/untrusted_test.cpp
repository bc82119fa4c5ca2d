#include "reconcile/json/untrusted.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <string>

TEST_CASE("untrusted JSON is discarded if it is invalid or nested too deeply", "[json]") {
  using reconcile::parse_untrusted;
  CHECK(parse_untrusted(R"({"a":[1]})", 2)["a"][0] == 1);
  CHECK(parse_untrusted(R"({"a":[[1]]})", 2).is_discarded());
  CHECK(parse_untrusted(R"({"a":)", 2).is_discarded());
  CHECK(parse_untrusted("", 2).is_discarded());
  CHECK(parse_untrusted(std::string(1'000'000, '['), 16).is_discarded());
  CHECK(parse_untrusted(std::string(1'000'000, '[') + std::string(1'000'000, ']'), 16).is_discarded());
}

TEST_CASE("a text is read from untrusted JSON whatever that is", "[json]") {
  using reconcile::parse_untrusted, reconcile::text_at;
  const auto object = parse_untrusted(R"({"a":"b","n":1})", 2);
  CHECK(text_at(object, "a") == "b");
  CHECK(text_at(object, "n").empty());
  CHECK(text_at(object, "missing").empty());
  for (const auto* other : {"[\"a\"]", "\"a\"", "null", "no JSON"}) CHECK(text_at(parse_untrusted(other, 2), "a").empty());
}
