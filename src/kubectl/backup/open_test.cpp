#include "src/kubectl/backup/open.hpp"

#include <catch2/catch.hpp>

using namespace endstate::kubectl;
using namespace std::chrono_literals;

TEST_CASE("a time of day is the last one up to now, in whatever zone", "[kubectl][backup]") {
  const auto noon = parse_moment("2026-01-31 12:00", {}).value();
  CHECK(parse_moment("", noon) == noon);
  CHECK(parse_moment("09:00", noon) == noon - 3h);
  CHECK(parse_moment("12:00:01", noon) == noon - 24h + 1s);
  CHECK(parse_moment("20260131-090000", noon) == reconcile::parse_rfc3339("2026-01-31T09:00:00Z"));
  for (const char* wrong : {"9", "25:00", "09:00 yesterday", "2026-01-31"}) CHECK_FALSE(parse_moment(wrong, noon));
}
