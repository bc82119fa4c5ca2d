#include "src/kubectl/client/phases.hpp"

#include <catch2/catch.hpp>
#include <sstream>

using namespace endstate::kubectl;

TEST_CASE("phases: a dry run only checks, a failure ends the run, and the next run leaves out what is done", "[kubectl]") {
  std::string ran, failing = "c";
  const auto phase = [&](const std::string& name, bool changes) {
    const auto run = [&, name] {
      ran += name;
      return name == failing ? exit_code::server : exit_code::good;
    };
    return CommandPhase{name, "works", run, changes, [&, name] { return name == "b" && ran.find('b') != std::string::npos; }};
  };
  const std::vector phases{phase("a", false), phase("b", true), phase("c", false), phase("d", true)};
  std::ostringstream out;
  CHECK(run_phases(phases, true, out, out) == exit_code::good);
  CHECK(out.str() == "[1/4] a: works\n[2/4] b: works (dry run)\n[3/4] c: works (dry run)\n[4/4] d: works (dry run)\n");
  CHECK(run_phases(phases, false, out, out) == exit_code::server);
  CHECK_THAT(out.str(), Catch::EndsWith("the phase c hasn't ended; run the same command again to go on\n"));
  failing.clear();
  CHECK(run_phases(phases, false, out, out) == exit_code::good);
  CHECK(ran == "aabcacd");
}
