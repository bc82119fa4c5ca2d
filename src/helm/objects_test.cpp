#include "src/helm/objects.hpp"

#include <catch2/catch.hpp>

TEST_CASE("a key that a chart makes at random hides no change of another key", "[helm]") {
  const auto secret = [](const char* token, const char* url) {
    return endstate::addons::WantedObject{.keys = {{"token", token}, {"url", url}}};
  };
  CHECK(endstate::differs_only_at_random(secret("1", "a"), secret("2", "a"), secret("3", "a")));
  CHECK_FALSE(endstate::differs_only_at_random(secret("1", "a"), secret("2", "b"), secret("3", "b")));
  CHECK_FALSE(endstate::differs_only_at_random({.keys = {{"token", "1"}}}, secret("2", "a"), secret("3", "a")));
}
