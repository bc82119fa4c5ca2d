#define CATCH_CONFIG_MAIN
#include <catch2/catch.hpp>
#include <cstdlib>
#include <iostream>

#ifdef CATCH_VERSION_MAJOR  // only the header of version 2 defines it
using CatchListener = Catch::TestEventListenerBase;
using AssertionHandled = bool;
#else
#include <catch2/catch_all.hpp>
#include <catch2/reporters/catch_reporter_event_listener.hpp>
#include <catch2/reporters/catch_reporter_registrars.hpp>
using CatchListener = Catch::EventListenerBase;
using AssertionHandled = void;
int main(int argc, char** argv) { return Catch::Session().run(argc, argv); }
#endif

namespace {

// Passes the name of the running test case to the simulator, which writes it into its traces (reconcile/sim/sim_trace.hpp).
struct TracedCase : CatchListener {
  using CatchListener::CatchListener;
  void testCaseStarting(const Catch::TestCaseInfo& test) override { ::setenv("SIM_TRACE_CASE", test.name.c_str(), 1); }
};
CATCH_REGISTER_LISTENER(TracedCase)

// Catch2 2 can't skip a case. One that can't run here warns that "nothing was tested", and this prints a line for it, which hack/test.sh
// counts as skipped.
struct SkippedCase : CatchListener {
  using CatchListener::CatchListener;
  void testCaseStarting(const Catch::TestCaseInfo& test) override { name = test.name; }
  AssertionHandled assertionEnded(const Catch::AssertionStats& stats) override {
    const auto& result = stats.assertionResult;
    const std::string message(result.getMessage());
    if (result.getResultType() == Catch::ResultWas::Warning && message.ends_with("nothing was tested")) why = message;
    return static_cast<AssertionHandled>(true);
  }
  void testCaseEnded(const Catch::TestCaseStats& stats) override {
    if (!why.empty()) std::cout << "\nskipped - " << name << " (" << why << ")\n";
    why.clear();
    CatchListener::testCaseEnded(stats);
  }
  std::string name, why;
};
CATCH_REGISTER_LISTENER(SkippedCase)

}  // namespace
