#include "src/kubectl/client/plain.hpp"

#include <catch2/catch.hpp>

TEST_CASE("no control character reaches the terminal, also none of eight bits", "[client]") {
  CHECK(endstate::kubectl::plain("a\x1b[2J \u009b2J \u00a7\u00e9") == "a [2J  2J \u00a7\u00e9");
}
