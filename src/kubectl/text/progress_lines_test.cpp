#include "src/kubectl/text/progress_lines.hpp"

#include <catch2/catch.hpp>
#include <sstream>

namespace {

using endstate::kubectl::ProgressLines, endstate::kubectl::TerminalSize;

reconcile::MonoTime second(int n) { return reconcile::MonoTime{} + std::chrono::seconds(n); }

}  // namespace

TEST_CASE("a pipe gets a line for each change, and no control characters", "[kubectl][progress]") {
  std::ostringstream out;
  ProgressLines lines(out, endstate::kubectl::terminal_of(out), second(0), std::chrono::seconds(5));
  lines.show({{"a", "new"}, {"b", "x\x1b[2J"}}, second(0));
  lines.show({{"a", "too soon"}}, second(1));
  lines.show({{"a", "going"}, {"b", "x\x1b[2J"}}, second(6));
  lines.show_meanwhile({{"c", "only for terminals"}}, second(6));
  lines.show_last({{"a", "ready"}, {"b", "x\x1b[2J"}}, second(7));
  CHECK(out.str() == "   0s  a: new\n   0s  b: x [2J\n   6s  a: going\n   7s  a: ready\n");
}

TEST_CASE("on a terminal the lines replace each other and fit, and the last ones are whole", "[kubectl][progress]") {
  std::ostringstream out;
  ProgressLines lines(
      out, [] { return TerminalSize{.columns = 16, .rows = 4}; }, second(0));
  lines.show({{"a", "a state that is too long"}, {"b", "1"}, {"c", "2"}}, second(1));
  CHECK(out.str() == "a: a state that\nb: 1\n1s, and 1 more\n");
  out.str("");
  lines.show({{"a", "short"}}, second(2));
  CHECK(out.str() == "\r\x1b[3A\x1b[Ja: short\n2s\n");
  out.str("");
  lines.show_last({{"a", "a cause that is too long"}}, second(3));
  lines.erase();
  CHECK(out.str() == "\r\x1b[2A\x1b[J   3s  a: a cause that is too long\n");
}
