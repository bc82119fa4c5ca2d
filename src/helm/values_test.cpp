#include "src/helm/values.hpp"

#include <catch2/catch.hpp>

using namespace endstate;

TEST_CASE("values are merged as Helm merges its files", "[helm]") {
  auto values = parse_chart_values("a: {b: 1, c: [1, 2]}\nd: on\n").value();
  merge_chart_values(values, parse_chart_values("a: {b: null, c: [3]}").value());
  CHECK(values.dump() == R"({"a":{"b":null,"c":[3]},"d":true})");
  CHECK(parse_chart_values("# none\n").value().empty());
  CHECK_FALSE(parse_chart_values("replicas=2"));
}

TEST_CASE("a large integer is given to Helm in a way that keeps its digits", "[helm]") {
  const auto values = parse_chart_values("small: 999999\nids: [1, {a.b: 1000000}]\ntext: '2000000'").value();
  CHECK(large_integers_in(values) == std::vector<std::pair<std::string, std::string>>{{"ids[1].a\\.b", "1000000"}});
}

TEST_CASE("Helm's errors are passed on without warnings and without secret values", "[helm]") {
  CHECK(helm_error_in("W0101 deprecated\nError: it is wrong\n\nUse --debug flag", {}) == "it is wrong");
  CHECK(helm_error_in("Error: hush-hush is too short, as aHVzaC1odXNo", {"hush-hush"}) == "*** is too short, as ***");
  CHECK_THAT(helm_error_in("Error: yaml: unknown anchor 'hush' referenced", {"*hush"}), !Catch::Contains("hush"));
  CHECK(helm_error_in(R"(Error: "" is invalid: patch: Invalid value: "{\"data\":{\"key\":\"generated\"}}": json: no)", {}) ==
        R"("" is invalid: patch: Invalid value: ...: json: no)");
  CHECK(helm_error_in("fatal error: runtime: out of memory\n\ngoroutine 1", {}) == helm_lacks_memory);
}
