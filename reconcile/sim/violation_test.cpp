#include "reconcile/sim/violation.hpp"

#include <catch2/catch.hpp>

using namespace reconcile;

namespace {

struct Bounded {
  Text name;
  std::optional<std::int64_t> count;
  std::vector<Text> words;
};
consteval auto describe(const Bounded*) {
  return object(
      "Bounded has bounds.",
      field<&Bounded::name>("name", "name is a name.", {.required = true, .min_length = 1, .max_length = 5, .pattern = "^[a-z]*$"}),
      field<&Bounded::count>("count", "count is a number.", {.minimum = 1, .maximum = 3}),
      field<&Bounded::words>("words", "words lists words.", {.max_length = 3, .max_items = 2}));
}

}  // namespace

TEST_CASE("a value that its schema would refuse is named with its field", "[sim][violation]") {
  CHECK(find_violation(Bounded{"abc", 2, {"a", "b"}}).empty());
  CHECK(find_violation(Bounded{"abc", {}, {}}).empty());
  CHECK(find_violation(Bounded{"", {}, {}}) == "name: 0 bytes is less than 1");
  CHECK(find_violation(Bounded{"abcdef", {}, {}}).empty());
  CHECK(find_violation(Bounded{"aB", {}, {}}) == "name: \"aB\" doesn't match ^[a-z]*$");
  CHECK(find_violation(Bounded{"a", 4, {}}) == "count: 4 is more than 3");
  CHECK(find_violation(Bounded{"a", {}, {"a", "b", "c"}}) == "words: 3 items is more than 2");
}
