#define CATCH_CONFIG_MAIN
#include <catch2/catch.hpp>
#include <cstdlib>

namespace {

// Passes the name of the running test case to the simulator, which writes it into its traces (reconcile/sim/sim_trace.hpp).
struct TracedCase : Catch::TestEventListenerBase {
  using TestEventListenerBase::TestEventListenerBase;
  void testCaseStarting(const Catch::TestCaseInfo& test) override { ::setenv("SIM_TRACE_CASE", test.name.c_str(), 1); }
};
CATCH_REGISTER_LISTENER(TracedCase)

// Catch2 2 can't skip a case. One that can't run here warns that "nothing was tested", and this prints a line for it, which hack/test.sh
// counts as skipped.
struct SkippedCase : Catch::TestEventListenerBase {
  using TestEventListenerBase::TestEventListenerBase;
  bool assertionEnded(const Catch::AssertionStats& stats) override {
    const auto& result = stats.assertionResult;
    if (result.getResultType() == Catch::ResultWas::Warning && result.getMessage().ends_with("nothing was tested"))
      why = result.getMessage();
    return true;
  }
  void testCaseEnded(const Catch::TestCaseStats& stats) override {
    if (!why.empty()) stream << "\nskipped - " << stats.testInfo.name << " (" << why << ")\n";
    why.clear();
    TestEventListenerBase::testCaseEnded(stats);
  }
  std::string why;
};
CATCH_REGISTER_LISTENER(SkippedCase)

}  // namespace
