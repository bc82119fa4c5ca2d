#include "controllers/cluster/addons/pattern.hpp"

#include <catch2/catch.hpp>
#include <string>

using endstate::addons::matches_pattern;

TEST_CASE("a pattern must match the whole value", "[addons]") {
  CHECK(*matches_pattern("^[0-9]+$", "42"));
  CHECK(*matches_pattern("a|ab", "ab"));
  CHECK_FALSE(*matches_pattern("[0-9]+", "42 }"));
  CHECK_FALSE(*matches_pattern("^[0-9]+$", "42\n"));
  CHECK_FALSE(*matches_pattern("^[0-9]+$", "42\nimport x\n7"));
}

TEST_CASE("no pattern makes the operator hang or overflow its stack", "[addons]") {
  const std::string many(1023, 'a');
  for (const auto* slow : {"(a+)+b", "(a|a)*b", "(a*)*(a*)*b", "(a?){100}a{100}b", "((((a*)*)*)*)*b"})
    CHECK_FALSE(*matches_pattern(slow, many));
  const auto why = [&](const std::string& pattern) {
    const auto result = matches_pattern(pattern, many);
    return result ? std::string("accepted") : result.error().message;
  };
  using Catch::Contains;
  CHECK_THAT(why("(a?){20000}"), Contains("too large"));
  CHECK_THAT(why("((a{99}){99}){99}"), Contains("too large"));
  CHECK_THAT(why("(){2000000000}"), Contains("too large"));
  CHECK_THAT(why("(a*)\\1"), Contains("backreferences"));
  CHECK_THAT(why("(?=(?=a*)a*)a*"), Contains("lookaheads"));
  CHECK_THAT(why(std::string(100'000, '(')), Contains("longer than"));
  CHECK_THAT(why("[a"), Contains("no regular expression"));
}
