#include "src/helm/runner.hpp"

#include <atomic>
#include <catch2/catch.hpp>

#include "src/helm/values.hpp"

using namespace endstate;

namespace {

constexpr std::size_t mib = 1U << 20;

// Its Helm works until the test lets it end.
struct Workshop {
  std::atomic<int> begun = 0, may_end = 0;
  std::atomic<std::size_t> last_share = 0;
  std::string error;
  HelmRunner runner{{.room = [] { return 600 * mib; },
                     .now = [] { return reconcile::MonoTime(); },
                     .credentials = [](const std::string&) { return Result<reconcile::Credentials>(); },
                     .work =
                         [this](const auto&, const auto&, std::size_t memory, const std::stop_token& stop) {
                           last_share = memory;
                           const int own = ++begun;
                           while (may_end < own && !stop.stop_requested()) std::this_thread::yield();
                           return error.empty() ? Result<addons::HelmContent>() : reconcile::fail(reconcile::Code::invalid, error);
                         }}};

  void start(const std::string& release) {
    const addons::HelmTask task{.verb = addons::HelmVerb::uninstall, .cluster_uid = "c", .release = release, .id = "1"};
    REQUIRE(runner.start({.operation = reconcile::write::Start{task}}));
  }
  addons::HelmRun ended(const std::string& release) {
    while (runner.runs_of("c").at(release).writing.is_running) std::this_thread::yield();
    return runner.runs_of("c").at(release).writing;
  }
  void await_begun(int count) const {
    while (begun < count) std::this_thread::yield();
  }
};

}  // namespace

TEST_CASE_METHOD(Workshop, "a run of Helm waits while others have the memory, and isn't started twice", "[helm]") {
  for (const char* release : {"a", "a", "b", "c"}) start(release);
  await_begun(2);
  CHECK(runner.runs_of("c").at("c").writing.is_running);
  CHECK(begun == 2);
  may_end = 3;
  for (const char* release : {"a", "b", "c"}) CHECK(ended(release).error.empty());
  CHECK(begun == 3);
}

TEST_CASE_METHOD(Workshop, "a run that lacked memory gets more, up to all that is left", "[helm]") {
  error = helm_lacks_memory;
  may_end = 3;
  for (const std::size_t share : {256 * mib, 512 * mib, 600 * mib}) {
    start("a");
    ended("a");
    CHECK(last_share == share);
  }
  CHECK(ended("a").failures == 3);
}

TEST_CASE_METHOD(Workshop, "with the leadership, runs of Helm end, and waiting ones never begin", "[helm]") {
  for (const char* release : {"a", "b", "c"}) start(release);
  await_begun(2);
  runner.stop_all();
  CHECK(runner.runs_of("c").empty());
  may_end = 3;
  start("d");
  ended("d");
  CHECK(begun == 3);
  CHECK(runner.runs_of("c").size() == 1);
}

TEST_CASE("a confined program has no variable of ours, and ends with its time", "[helm]") {
  const Confinement limits{256 * mib, mib, std::chrono::seconds(20)};
  CHECK(output_of({{"env"}, {"A=1"}, limits}) == "A=1\n");
  CHECK_FALSE(output_of({{"head", "-c", "2000000", "/dev/zero"}, {}, limits}));
  CHECK_FALSE(output_of({{"dd", "if=/dev/zero", "of=/dev/null", "bs=300M", "count=1"}, {}, limits}));
  CHECK_THAT(output_of({{"sleep", "60"}, {}, Confinement{256 * mib, mib}}).error().message, Catch::Contains("hasn't ended"));
}
