#include "controllers/cluster/hosted/release/release.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <numeric>
#include <set>
#include <utility>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/testing.hpp"

using namespace endstate::cluster;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;
namespace reason = api::reason;
using api::ReleaseResult;

namespace {

// Simulates the meta cluster: a part needs some time for a new version, and some versions never become healthy.
struct World {
  ReleaseInput in;
  std::set<std::pair<std::string, ControlPlanePart>> broken;
  std::vector<std::string> history;
  ReleaseDecision last;
  bool guard_refuses = false;  // refuses everything except rollbacks

  World() {
    for (const auto* v : {"v1.32.1", "v1.33.1", "v1.33.10", "v1.33.9", "v1.34.4", "v1.35.0"}) add(v, v);
    in.wanted = "v1.33.1";
    in.limits.fill(300s);
    in.now = WallTime{1'000'000s};
  }
  void add(const std::string& name, const std::string& version, const std::string& etcd = "r/etcd:3.6.4",
           std::vector<reconcile::Text> args = {}) {
    api::ClusterPackageVersionSpec spec;
    spec.kubernetes_version = version;
    spec.components.etcd.image = etcd;
    spec.components.kube_api_server.args = std::move(args);
    in.versions[name] = facts_of(spec);
  }
  ReleaseDecision pass(bool store = true) {
    last = plan_release(in);
    if (!store) return last;
    in.current = last.current;
    in.rejected = last.rejected;
    in.steps = last.steps;
    if (!last.failure.empty()) in.failure = last.failure;
    if (last.end) history.push_back(last.end->package + ":" + std::to_string(static_cast<int>(last.end->result)));
    if (!last.decided && !(guard_refuses && last.phase == ReleasePhase::updating))
      for (std::size_t i = 0; i < 4; ++i)
        if (!last.targets[i].empty() && (!in.parts[i].exists || in.parts[i].package != last.targets[i])) {
          in.parts[i] = {true, last.targets[i], false, {}};
        }
    return last;
  }
  void tick(std::chrono::seconds by = 10s) {
    in.now += by;
    for (std::size_t i = 0; i < 4; ++i) in.parts[i].settled = in.parts[i].exists && !broken.contains({in.parts[i].package, all_parts[i]});
  }
  void settle(int rounds = 200) {
    for (int i = 0; i < rounds; ++i) {
      pass();
      tick();
    }
  }
  bool all(const std::string& package) const {
    return std::all_of(in.parts.begin(), in.parts.end(), [&](const PartNow& p) { return p.package == package && p.settled; });
  }
  std::string packages() const {
    std::string out;
    for (const auto& p : in.parts) out += p.package + " ";
    return out;
  }
};
World running(const std::string& at) {
  World w;
  w.in.wanted = at;
  w.settle(5);
  REQUIRE(w.in.current == at);
  w.history.clear();
  return w;
}

}  // namespace

TEST_CASE("a new control plane gets the wanted version in all parts at once, and is done when all are healthy", "[hosted][release]") {
  World w;
  const auto p = w.pass();
  CHECK(p.phase == ReleasePhase::creating);
  for (const auto& t : p.targets) CHECK(t == "v1.33.1");
  CHECK(w.in.current.empty());
  w.tick();
  const auto done = w.pass();
  CHECK(done.phase == ReleasePhase::steady);
  CHECK(done.current == "v1.33.1");
  REQUIRE(done.end);
  CHECK(done.end->result == ReleaseResult::complete);
  // The reference may be changed during the creation.
  World other;
  other.broken.insert({"v1.33.1", ControlPlanePart::etcd});
  other.settle(3);
  other.in.wanted = "v1.34.4";
  other.settle(3);
  CHECK(other.in.current == "v1.34.4");
  World nothing;
  nothing.in.wanted = "gone";
  CHECK(nothing.pass().problem->reason == reason::package_not_found);
}

TEST_CASE("a release: one part after the other, each when the one before is done", "[hosted][release]") {
  auto w = running("v1.33.1");
  w.in.wanted = "v1.34.4";
  std::vector<std::string> seen;
  for (int i = 0; i < 20; ++i) {
    w.pass();
    if (seen.empty() || seen.back() != w.packages()) seen.push_back(w.packages());
    w.tick();
  }
  CHECK(seen == std::vector<std::string>{"v1.34.4 v1.33.1 v1.33.1 v1.33.1 ", "v1.34.4 v1.34.4 v1.33.1 v1.33.1 ",
                                         "v1.34.4 v1.34.4 v1.34.4 v1.33.1 ", "v1.34.4 v1.34.4 v1.34.4 v1.34.4 "});
  CHECK(w.in.current == "v1.34.4");
  CHECK(w.history == std::vector<std::string>{"v1.34.4:1"});
  CHECK(w.in.steps.size() == 4);
}

TEST_CASE("a part that isn't healthy delays the next one until its deadline", "[hosted][release]") {
  auto w = running("v1.33.1");
  w.in.wanted = "v1.34.4";
  w.broken.insert({"v1.34.4", ControlPlanePart::api_server});
  w.pass(), w.tick(), w.pass(), w.tick();
  const auto started = w.in.now;
  while (w.in.now - started < 250s) {
    w.pass();
    CHECK(w.packages() == "v1.34.4 v1.34.4 v1.33.1 v1.33.1 ");
    w.tick();
  }
}

TEST_CASE("a broken version is rejected and rolled back automatically until the reference is changed", "[hosted][release]") {
  const auto part =
      GENERATE(ControlPlanePart::etcd, ControlPlanePart::api_server, ControlPlanePart::controller_manager, ControlPlanePart::scheduler);
  const bool says_so = GENERATE(true, false);
  auto w = running("v1.33.1");
  w.add("v1.34.4", "v1.34.4", "r/etcd:3.6.4", {"--emulated-version=1.33"});  // it can be rolled back whichever part fails
  w.in.wanted = "v1.34.4";
  w.broken.insert({"v1.34.4", part});
  for (int i = 0; i < 100; ++i) {
    w.pass();
    w.tick();
    for (auto& p : w.in.parts) p.failure = says_so && !p.settled ? "ProgressDeadlineExceeded" : "";
  }
  CHECK(w.all("v1.33.1"));
  CHECK(w.in.current == "v1.33.1");
  CHECK(w.in.rejected == "v1.34.4");
  CHECK(w.last.problem->reason == reason::release_rejected);
  CHECK(w.last.phase == ReleasePhase::steady);
  CHECK(w.history == std::vector<std::string>{"v1.34.4:3", "v1.34.4:2"});
  w.in.wanted = "v1.33.1";
  w.settle(5);
  CHECK(w.in.rejected.empty());
  CHECK_FALSE(w.last.problem);
  CHECK(w.all("v1.33.1"));
  w.broken.clear();
  w.in.wanted = "v1.34.4";
  w.settle();
  CHECK(w.in.current == "v1.34.4");
}

TEST_CASE("a rejection is stored before anything is rolled back", "[hosted][release]") {
  auto w = running("v1.33.1");
  w.in.wanted = "v1.34.4";
  w.broken.insert({"v1.34.4", ControlPlanePart::etcd});
  w.pass();
  w.tick();
  w.pass();  // starts the step's deadline
  w.tick(301s);
  const auto p = w.pass();
  CHECK(p.decided);
  CHECK(p.rejected == "v1.34.4");
  CHECK(w.in.parts[0].package == "v1.34.4");
  CHECK(w.pass().phase == ReleasePhase::rolling_back);
  CHECK(w.in.parts[0].package == "v1.33.1");
}

TEST_CASE("with onFailure Pause, a failed release stops where it is until the reference is changed", "[hosted][release]") {
  auto w = running("v1.33.1");
  w.in.pause_on_failure = true;
  w.in.wanted = "v1.34.4";
  w.broken.insert({"v1.34.4", ControlPlanePart::api_server});
  w.settle(100);
  CHECK(w.packages() == "v1.34.4 v1.34.4 v1.33.1 v1.33.1 ");
  CHECK(w.last.problem->reason == reason::release_failed);
  CHECK(w.in.rejected.empty());
  w.in.wanted = "v1.33.1";
  w.settle(10);
  CHECK(w.all("v1.33.1"));
}

TEST_CASE("the reference is changed back, or to a third version, during a release", "[hosted][release]") {
  auto w = running("v1.33.1");
  w.in.wanted = "v1.34.4";
  w.pass(), w.tick(), w.pass();
  REQUIRE(w.packages() == "v1.34.4 v1.34.4 v1.33.1 v1.33.1 ");
  SECTION("back") {
    w.in.wanted = "v1.33.1";
    CHECK(w.pass().phase == ReleasePhase::rolling_back);
    w.settle(5);
    CHECK(w.all("v1.33.1"));
    CHECK(w.history == std::vector<std::string>{"v1.34.4:4"});
    CHECK(w.last.phase == ReleasePhase::steady);
  }
  SECTION("to a third version: parts whose steps haven't started stay as they are") {
    w.in.wanted = "v1.33.10";
    w.pass();
    CHECK(w.packages() == "v1.34.4 v1.33.10 v1.33.1 v1.33.1 ");
    w.settle(20);
    CHECK(w.all("v1.33.10"));
    CHECK(w.in.current == "v1.33.10");
  }
}

TEST_CASE("minor versions are upgraded one at a time, through the newest patch release of each", "[hosted][release]") {
  auto w = running("v1.32.1");
  w.in.wanted = "v1.34.4";
  const auto first = w.pass();
  CHECK(first.began);
  REQUIRE(first.steps.size() == 8);
  CHECK((first.steps[0].to == "v1.33.10" && first.steps[7].to == "v1.34.4"));  // 10 is more than 9
  std::vector<std::string> seen;
  for (int i = 0; i < 40; ++i) {
    w.pass();
    if (seen.empty() || seen.back() != w.in.current) seen.push_back(w.in.current);
    // Never two minors apart.
    std::set<int> minors;
    for (const auto& p : w.in.parts) minors.insert(w.in.versions.at(p.package).kubernetes->minor);
    CHECK(*minors.rbegin() - *minors.begin() <= 1);
    w.tick();
  }
  CHECK(seen == std::vector<std::string>{"v1.32.1", "v1.33.10", "v1.34.4"});
  CHECK(w.in.steps.size() == 8);
  CHECK(w.history == std::vector<std::string>{"v1.34.4:1"});
}

TEST_CASE("a release through several versions that fails returns to the last completed version", "[hosted][release]") {
  auto w = running("v1.32.1");
  w.in.wanted = "v1.34.4";
  w.broken.insert({"v1.34.4", ControlPlanePart::api_server});
  w.settle();
  CHECK(w.all("v1.33.10"));
  CHECK(w.in.rejected == "v1.34.4");
}

TEST_CASE("impossible releases are refused before anything is changed", "[hosted][release]") {
  struct Row {
    std::string from, to;
    std::string_view reason;
  };
  const Row rows[] = {{"v1.33.1", "gone", reason::package_not_found},
                      {"v1.33.1", "v1.32.1", reason::downgrade_refused},
                      {"v1.33.1", "v2.0.0", reason::version_skew},
                      {"v1.30.0", "v1.33.1", reason::version_skew},
                      {"old-etcd", "v1.33.1", {}},
                      {"v1.33.1", "old-etcd", reason::downgrade_refused},
                      {"v1.33.10", "v1.33.1", {}}};
  for (const auto& row : rows) {
    World w;
    w.add("v2.0.0", "v2.0.0");
    w.add("v1.30.0", "v1.30.0");
    w.add("old-etcd", "v1.33.5", "r/etcd:3.5.21-0");
    w.in.wanted = row.from;
    w.settle(5);
    REQUIRE(w.in.current == row.from);
    w.in.wanted = row.to;
    INFO(row.from << " -> " << row.to);
    const auto before = w.packages();
    const auto p = w.pass();
    if (row.reason.empty()) {
      CHECK_FALSE(p.problem);
      continue;
    }
    REQUIRE(p.problem);
    CHECK(p.problem->reason == row.reason);
    CHECK(w.packages() == before);
    CHECK(w.in.current == row.from);
  }
}

TEST_CASE("a downgrade by a minor version is possible only while the API server emulates the older one", "[hosted][release]") {
  World w;
  w.add("new-emulating", "v1.34.4", "r/etcd:3.6.4", {"--emulated-version=1.33"});
  w.in.wanted = "v1.33.1";
  w.settle(5);
  w.in.wanted = "new-emulating";
  w.settle(20);
  REQUIRE(w.in.current == "new-emulating");
  SECTION("before it is committed") {
    w.in.wanted = "v1.33.1";
    w.settle(20);
    CHECK(w.all("v1.33.1"));
  }
  SECTION("but not further") {
    w.in.wanted = "v1.32.1";
    CHECK(w.pass().problem->reason == reason::downgrade_refused);
  }
  SECTION("and not after") {
    w.in.wanted = "v1.34.4";
    w.settle(20);
    w.in.wanted = "v1.33.1";
    CHECK(w.pass().problem->reason == reason::downgrade_refused);
  }
}

TEST_CASE("a downgrade is limited by the version that the API server emulates, not by its binary alone", "[hosted][release]") {
  struct Row {
    std::string from, to;
    bool allowed;
  };
  const std::string plain = "v1.34.4", early = "emulating", earlier = "emulating-older", next = "next", older = "v1.33.1",
                    oldest = "v1.32.1";
  const std::vector<Row> rows{
      {older, early, true},                                                  // the first of two steps
      {early, older, true},                                                  // and its rollback
      {early, plain, true},                                                  // the commit
      {plain, older, false},                                                 // which is final
      {plain, early, false},                                                 // also with the same binary, if it emulates again
      {early, earlier, false}, {early, oldest, false}, {plain, next, true},  // 1.35 as 1.34
      {next, plain, true},                                                   // can be rolled back
      {next, early, false},                                                  // but not to 1.33
  };
  for (const auto& row : rows) {
    World w;
    w.add(early, "v1.34.4", "r/etcd:3.6.4", {"--emulated-version=1.33"});
    w.add(earlier, "v1.34.4", "r/etcd:3.6.4", {"--emulated-version=kube=1.32"});
    w.add(next, "v1.35.0", "r/etcd:3.6.4", {"--emulated-version=1.34"});
    w.in.wanted = row.from;
    w.settle(5);
    REQUIRE(w.in.current == row.from);
    w.in.wanted = row.to;
    INFO(row.from << " to " << row.to);
    const auto p = w.pass();
    CHECK(!p.problem == row.allowed);
    if (p.problem) {
      CHECK(p.problem->reason == reason::downgrade_refused);
      CHECK(p.problem->message.find("--emulated-version") != std::string::npos);
      CHECK(w.all(row.from));
    }
    w.settle(20);
    CHECK(w.in.current == (row.allowed ? row.to : row.from));
  }
}

TEST_CASE("etcd isn't downgraded once all its members were upgraded by a minor version", "[hosted][release]") {
  World w;
  w.add("old", "v1.33.5", "r/etcd:3.5.21-0");
  w.in.wanted = "old";
  w.settle(5);
  w.in.wanted = "v1.34.4";
  SECTION("all members were up when the API server failed") {
    w.broken.insert({"v1.34.4", ControlPlanePart::api_server});
    w.settle();
    CHECK(w.packages() == "v1.34.4 old old old ");
    CHECK(w.last.phase == ReleasePhase::steady);
    CHECK(w.in.rejected == "v1.34.4");
  }
  SECTION("a member failed") {
    w.broken.insert({"v1.34.4", ControlPlanePart::etcd});
    w.settle();
    CHECK(w.packages() == "old old old old ");
  }
}

TEST_CASE("the deadline of a step starts when it is applied, so a step that may not start doesn't fail", "[hosted][release]") {
  auto w = running("v1.33.1");
  w.in.wanted = "v1.34.4";
  SECTION("a freeze from the beginning") {
    w.guard_refuses = true;
    w.settle(400);  // an hour and more
    CHECK(w.all("v1.33.1"));
    CHECK(w.in.rejected.empty());
    CHECK_FALSE(w.last.problem);
    w.guard_refuses = false;
    w.settle(20);
    CHECK(w.all("v1.34.4"));
  }
  SECTION("a freeze when etcd was upgraded: nothing is rolled back during it") {
    w.pass(), w.tick();
    REQUIRE(w.packages() == "v1.34.4 v1.33.1 v1.33.1 v1.33.1 ");
    w.guard_refuses = true;
    w.settle(400);
    CHECK(w.packages() == "v1.34.4 v1.33.1 v1.33.1 v1.33.1 ");
    CHECK(w.in.rejected.empty());
  }
  SECTION("a part that was changed and doesn't become healthy is still rolled back") {
    w.broken.insert({"v1.34.4", ControlPlanePart::api_server});
    w.pass(), w.tick(), w.pass(), w.tick();
    w.guard_refuses = true;  // rollbacks are never delayed
    const auto begun = w.in.now;
    while (!w.all("v1.33.1") && w.in.now - begun < 1000s) w.pass(), w.tick();
    CHECK(w.in.now - begun < 400s);
    CHECK(w.in.rejected == "v1.34.4");
  }
}

TEST_CASE("a pause extends a step's deadline, and a part's own failure counts only after some time", "[hosted][release]") {
  const auto at = [](int s) { return WallTime{std::chrono::seconds(s)}; };
  const api::UpgradeStep begun{.component = "etcd", .from = {}, .to = "b", .state = api::PlanStepState::running, .start_time = at(100)};
  auto waits = begun, done = begun;
  waits.start_time = {};
  done.state = api::PlanStepState::done;
  const auto out = after_pause({begun, waits, done}, at(150), at(1'000));
  CHECK(out[0].start_time == at(950));  // 50 s had passed
  CHECK(out[1].start_time == WallTime{});
  CHECK(out[2].start_time == at(100));
  CHECK(after_pause({begun}, at(50), at(1'000))[0].start_time == at(1'000));

  auto w = running("v1.33.1");
  w.in.patience = 200s;
  w.in.wanted = "v1.34.4";
  w.broken.insert({"v1.34.4", ControlPlanePart::etcd});
  w.pass(), w.tick();
  w.in.parts[0].failure = "ProgressDeadlineExceeded";
  CHECK(w.pass().rejected.empty());
  w.tick(200s);
  CHECK(w.pass().rejected == "v1.34.4");
}

TEST_CASE("after the API server's upgrade to a newer minor version there is no rollback; a user must decide", "[hosted][release]") {
  const auto part = GENERATE(ControlPlanePart::controller_manager, ControlPlanePart::scheduler);
  const auto i = static_cast<std::size_t>(part);
  auto w = running("v1.33.1");
  w.add("mended", "v1.34.5");
  w.in.wanted = "v1.34.4";
  w.broken.insert({"v1.34.4", part});
  std::string failures;
  for (int round = 0; round < 200; ++round) {
    w.pass();
    if (!w.last.failure.empty()) failures += w.last.failure;
    w.tick();
  }
  CHECK(failures == std::string(component_name(part)) + ": not all of its pods became available in 300 s");  // reported once
  CHECK(w.last.problem->reason == reason::release_failed);
  CHECK(w.last.problem->message.find("300 s") != std::string::npos);
  CHECK(w.last.phase == ReleasePhase::stopped);
  CHECK(w.in.parts[0].package == "v1.34.4");
  CHECK(w.in.parts[1].package == "v1.34.4");
  CHECK(w.in.parts[i].package == "v1.33.1");  // the failed part has its last version again: it may be one minor version older
  CHECK(w.in.current == "v1.33.1");
  CHECK(w.in.rejected.empty());
  SECTION("the reference is changed back: refused, as it would be after the release") {
    for (const auto* older : {"v1.33.1", "v1.33.10", "v1.32.1"}) {
      w.in.wanted = older;
      w.settle(60);
      CHECK(w.last.problem->reason == reason::downgrade_refused);
      CHECK(w.in.parts[1].package == "v1.34.4");
      CHECK(w.in.parts[i].package == "v1.33.1");
    }
    w.broken.clear();
    w.in.wanted = "v1.34.4";  // an edit back and forth retries it
    w.settle(20);
    CHECK(w.all("v1.34.4"));
  }
  SECTION("the reference is changed to a fixed version") {
    w.in.wanted = "mended";
    w.settle(20);
    CHECK(w.all("mended"));
    CHECK(w.in.current == "mended");
    CHECK_FALSE(w.last.problem);
  }
  SECTION("the reference is changed to a version whose API server fails: it returns to the last healthy one, not further") {
    w.broken.insert({"mended", ControlPlanePart::api_server});
    w.in.wanted = "mended";
    w.settle(100);
    CHECK(w.in.parts[1].package == "v1.34.4");
    CHECK(w.last.problem->reason == reason::release_failed);
  }
  SECTION("the reference is changed to the next minor version") {
    w.in.wanted = "v1.35.0";
    w.settle(40);
    CHECK(w.all("v1.35.0"));
  }
}

TEST_CASE("downgrades and rollbacks use the reverse order", "[hosted][release]") {
  World w;
  w.add("emulating", "v1.34.4", "r/etcd:3.6.4", {"--emulated-version=1.33"});
  const auto order = [&] {
    std::vector<std::string> seen;
    for (int i = 0; i < 200; ++i) {
      w.pass();
      if (seen.empty() || seen.back() != w.packages()) seen.push_back(w.packages());
      w.tick();
    }
    return seen;
  };
  const std::string o = "v1.33.1 ", n = "emulating ";
  w.in.wanted = "v1.33.1";
  w.settle(5);
  SECTION("an ordinary release") {
    w.in.wanted = "emulating";
    w.settle(20);
    w.in.wanted = "v1.33.1";
    CHECK(order() == std::vector<std::string>{n + n + n + o, n + n + o + o, n + o + o + o, o + o + o + o});
    CHECK(w.in.current == "v1.33.1");
  }
  SECTION("a failure of the last part") {
    w.broken.insert({"emulating", ControlPlanePart::scheduler});
    w.in.wanted = "emulating";
    CHECK(order() == std::vector<std::string>{n + o + o + o, n + n + o + o, n + n + n + o, n + n + n + n, n + n + n + o, n + n + o + o,
                                              n + o + o + o, o + o + o + o});
  }
  SECTION("a failure of the API server: it is rolled back first, because nothing after it was changed") {
    w.broken.insert({"emulating", ControlPlanePart::api_server});
    w.in.wanted = "emulating";
    CHECK(order() == std::vector<std::string>{n + o + o + o, n + n + o + o, n + o + o + o, o + o + o + o});
  }
  SECTION("a failed downgrade is rolled back, the API server first") {
    w.in.wanted = "emulating";
    w.settle(20);
    w.broken.insert({"v1.33.1", ControlPlanePart::api_server});
    w.in.wanted = "v1.33.1";
    CHECK(order() == std::vector<std::string>{n + n + n + o, n + n + o + o, n + o + o + o, n + n + o + o, n + n + n + o, n + n + n + n});
    CHECK(w.in.rejected == "v1.33.1");
  }
  SECTION("a part that doesn't become healthy in a rollback delays the next one only until its deadline") {
    w.broken.insert({"emulating", ControlPlanePart::scheduler});
    w.in.wanted = "emulating";
    while (w.in.rejected.empty()) w.pass(), w.tick();
    w.broken.insert({"v1.33.1", ControlPlanePart::scheduler});
    w.settle(60);
    CHECK(w.packages() == o + o + o + o);
    CHECK(w.last.phase == ReleasePhase::rolling_back);
    w.broken.clear();
    w.settle(3);
    CHECK(w.history.back() == "emulating:2");
  }
}

TEST_CASE("no release to a minor version that doesn't work with the cluster's kubelets, or while they are unknown", "[hosted][release]") {
  const auto kubelets = [](std::vector<std::string> versions) {
    std::vector<std::shared_ptr<const reconcile::Node>> nodes;
    for (const auto& v : versions) {
      reconcile::Node n;
      n.metadata.name = "n" + std::to_string(nodes.size());
      n.status.node_info.kubelet_version = v;
      nodes.push_back(std::make_shared<const reconcile::Node>(n));
    }
    return kubelets_of(nodes);
  };
  auto w = running("v1.33.1");
  w.in.wanted = "v1.35.0";
  SECTION("kubelets are too old: it stops before that minor version and names the machines") {
    w.in.kubelets = kubelets({"v1.33.1", "v1.31.2", "v1.31.9"});
    w.settle(40);
    CHECK(w.all("v1.34.4"));
    CHECK(w.last.problem->reason == reason::version_skew);
    CHECK(w.last.problem->message.find("2 machines have one (n1, n2)") != std::string::npos);
    w.in.kubelets = kubelets({"v1.33.1", "v1.32.0"});
    w.settle(20);
    CHECK(w.all("v1.35.0"));
    CHECK(w.history == std::vector<std::string>{"v1.35.0:1"});
  }
  SECTION("kubelets are too new for a downgrade") {
    w.add("emulating", "v1.34.4", "r/etcd:3.6.4", {"--emulated-version=1.33"});
    w.in.wanted = "emulating";
    w.settle(20);
    w.in.kubelets = kubelets({"v1.34.0"});
    w.in.wanted = "v1.33.1";
    CHECK(w.pass().problem->reason == reason::version_skew);
    CHECK(w.all("emulating"));
  }
  SECTION("the cluster can't be seen: a release to another minor version doesn't start, others do") {
    w.in.kubelets.known = false;
    w.settle(20);
    CHECK(w.all("v1.33.1"));
    CHECK(w.last.problem->reason == reason::waiting_for_connection);
    CHECK(w.in.steps.empty());
    w.in.wanted = "v1.33.10";
    w.settle(20);
    CHECK(w.all("v1.33.10"));
  }
  SECTION("the cluster can't be seen during a release: its steps can still fail") {
    w.in.wanted = "v1.34.4";
    w.broken.insert({"v1.34.4", ControlPlanePart::api_server});
    w.pass(), w.tick(), w.pass();
    w.in.kubelets.known = false;
    w.settle(60);
    CHECK(w.all("v1.33.1"));
    CHECK(w.in.rejected == "v1.34.4");
  }
  struct Row {
    const char *kubelet, *to;
    bool good;
  };
  for (const Row& row :
       {Row{"v1.31.0", "v1.34.4", true}, Row{"v1.30.9", "v1.34.4", false}, Row{"v1.34.9", "v1.34.0", true},
        Row{"v1.35.0", "v1.34.4", false}, Row{"v1.25.0", "v1.27.1", true}, Row{"v1.24.0", "v1.27.1", false}, Row{"", "v1.34.4", true}}) {
    api::ClusterPackageVersionSpec spec;
    spec.kubernetes_version = row.to;
    INFO(row.kubelet << " with " << row.to);
    CHECK(skew_of(kubelets({row.kubelet}), facts_of(spec)).empty() == row.good);
  }
}

TEST_CASE("intermediate versions are of the same line, no pre-releases, and respect emulated versions", "[hosted][release]") {
  World w;
  w.in.versions.clear();
  const auto add = [&](const std::string& name, const std::string& version, const std::string& line = {},
                       std::vector<reconcile::Text> args = {}) {
    w.add(name, version, "r/etcd:3.6.4", std::move(args));
    w.in.versions[name].line = line;
  };
  const auto way = [&](const std::string& from, const std::string& to) {
    std::string out;
    const auto found = way_to(w.in.versions, w.in.versions.at(from), to);
    for (const auto& hop : found.hops) out += hop + " ";
    return found.missing ? "no " + text(*found.missing) : out;
  };
  add("34", "v1.34.4"), add("35", "v1.35.9"), add("rc", "v1.35.10-rc.1"), add("nightly", "v1.35.11-alpha.0.12"), add("36", "v1.36.0");
  add("gpu35", "v1.35.12", "gpu"), add("gpu36", "v1.36.0", "gpu"), add("edge36", "v1.36.0", "edge");
  CHECK(way("34", "36") == "35 36 ");
  CHECK(way("34", "gpu36") == "gpu35 gpu36 ");
  CHECK(way("34", "edge36") == "no 1.35");
  CHECK(way("34", "rc") == "rc ");  // requested by a user
  add("34as33", "v1.34.4", {}, {"--emulated-version=1.33"}), add("35as34", "v1.35.20", {}, {"--emulated-version=1.34"});
  add("36as34", "v1.36.0", {}, {"--emulated-version=1.34"});
  CHECK(way("34as33", "35") == "34 35 ");  // otherwise it would skip the behaviour of 1.34
  CHECK(way("34as33", "34") == "34 ");
  CHECK(way("34as33", "35as34") == "35as34 ");
  CHECK(way("34", "36as34") == "35as34 36as34 ");
  CHECK(way("36", "35") == "35 ");

  const std::vector<std::string> sorted{"v1.35.0-alpha.1", "v1.35.0-alpha.1.2", "v1.35.0-alpha.beta",
                                        "v1.35.0-beta.2",  "v1.35.0-beta.11",   "v1.35.0-rc.1",
                                        "v1.35.0",         "v1.35.9",           "v1.35.10"};
  for (std::size_t a = 0; a < sorted.size(); ++a)
    for (std::size_t b = 0; b < sorted.size(); ++b) {
      INFO(sorted[a] << " " << sorted[b]);
      CHECK(older(sorted[a], sorted[b]) == (a < b));
    }
  CHECK_FALSE(older("v1.35.0+a", "v1.35.0+b"));
}

TEST_CASE("no Hosted cluster is created with Kubernetes before 1.30, but an existing one can be upgraded", "[hosted][release]") {
  World w;
  w.add("v1.29.3", "v1.29.3"), w.add("v1.29.4", "v1.29.4");
  w.in.wanted = "v1.29.3";
  const auto p = w.pass();
  CHECK(p.problem->reason == reason::version_skew);
  CHECK(p.problem->message.find("ValidatingAdmissionPolicy") != std::string::npos);
  CHECK_FALSE(w.in.parts[0].exists);
  for (auto& part : w.in.parts) part = {true, "v1.29.3", true, {}, {}};
  w.in.current = "v1.29.3";
  w.in.wanted = "v1.29.4";
  w.settle(20);
  CHECK(w.all("v1.29.4"));
}

TEST_CASE("etcd isn't downgraded while a member restarts, nor by a later release of the older minor version", "[hosted][release]") {
  World w;
  w.add("old", "v1.33.5", "r/etcd:3.5.21-0"), w.add("old2", "v1.33.6", "r/etcd:3.5.21-0");
  w.in.wanted = "old";
  w.settle(5);
  w.in.wanted = "v1.34.4";
  w.broken.insert({"v1.34.4", ControlPlanePart::api_server});
  w.settle();
  REQUIRE(w.packages() == "v1.34.4 old old old ");
  w.in.parts[0].settled = false;
  w.pass();
  CHECK(w.packages() == "v1.34.4 old old old ");
  w.tick();
  w.in.wanted = "old2";
  w.settle(20);
  CHECK(w.packages() == "v1.34.4 old2 old2 old2 ");
  CHECK(w.in.current == "old2");
}

TEST_CASE("the minor version is read from a version or an image tag, unless it is malformed", "[hosted][release]") {
  CHECK(minor_of("v1.34.4") == Minor{1, 34});
  CHECK(minor_of("1.34") == Minor{1, 34});
  CHECK(minor_of("v1.34.0-rc.1+x") == Minor{1, 34});
  for (const auto* bad : {"", "v1", "v1.", "latest", "v1.x"}) CHECK_FALSE(minor_of(bad));
  CHECK(minor_of_image("registry.example.com:5000/etcd:3.6.4-0") == Minor{3, 6});
  CHECK(minor_of_image("etcd:v3.5.21@sha256:00") == Minor{3, 5});
  for (const auto* bad : {"etcd", "registry.example.com:5000/etcd", "etcd:latest", "etcd@sha256:00"}) CHECK_FALSE(minor_of_image(bad));
  api::ClusterPackageVersionSpec spec;
  spec.components.kube_api_server.args = {"--v=2", "--emulated-version=kube=1.33"};
  CHECK(facts_of(spec).emulated == Minor{1, 33});
}

// Checks that the API server is never downgraded below a minor version that it ran without emulation, and that its clients are never newer
// than it.
struct Rules {
  Minor floor{};

  void look(const World& w) {
    const auto version = [&](std::size_t i) { return w.in.versions.at(w.in.parts[i].package); };
    for (const auto& s : w.in.steps)
      if (s.component == component_name(ControlPlanePart::api_server) && s.state == api::PlanStepState::done &&
          w.in.parts[1].package == s.to)
        floor = std::max(floor, *behaves_as(version(1)));
    REQUIRE(*version(1).kubernetes >= floor);
    for (const std::size_t i : {2, 3}) {
      const auto a = *version(1).kubernetes, b = *version(i).kubernetes;
      REQUIRE(b <= a);
      REQUIRE(a.minor - b.minor <= 1);
    }
  }
};

TEST_CASE("releases keep the version skew policy and end, with random edits, refusals, pauses, crashes and failures", "[hosted][release]") {
  const std::vector<std::string> names{"v1.32.1", "v1.33.1", "v1.33.10", "v1.34.4", "34as33", "33as32"};
  // The last two seeds found a bug: a scheduler that failed at 1.33 while the API server was upgraded to 1.34 was two minor versions
  // behind, or blocked the release forever.
  std::vector<unsigned> seeds(600);
  std::iota(seeds.begin(), seeds.end(), 1);
  seeds.insert(seeds.end(), {5654, 6676});
  for (const unsigned seed : seeds) {
    Random random(seed * 2654435761u);
    auto w = running("v1.32.1");
    w.add("34as33", "v1.34.4", "r/etcd:3.6.4", {"--emulated-version=1.33"});
    w.add("33as32", "v1.33.10", "r/etcd:3.6.4", {"--emulated-version=1.32"});
    Rules rules;
    std::optional<WallTime> paused;
    for (int i = 0; i < 500; ++i) {
      if (i < 250 && random(15) == 0) w.in.wanted = names[random(6)];
      if (i < 250 && random(25) == 0) w.broken.insert({names[1 + random(5)], all_parts[random(4)]});
      if (i < 250 && random(20) == 0) w.guard_refuses = !w.guard_refuses;
      if (i == 250) w.broken.clear(), w.guard_refuses = false;
      if (!paused && i < 250 && random(40) == 0) paused = w.in.now;
      if (paused && (i >= 250 || random(5) == 0)) w.in.steps = after_pause(w.in.steps, *std::exchange(paused, std::nullopt), w.in.now);
      INFO("seed " << seed << ", round " << i << ": " << w.packages() << " wanted " << w.in.wanted << " current " << w.in.current);
      if (!paused) w.pass(random(4) != 0);  // the operator may die before anything is stored
      rules.look(w);
      w.tick(random(10) == 0 ? 200s : 10s);
    }
    INFO("seed " << seed << ": " << w.packages() << " wanted " << w.in.wanted << " current " << w.in.current);
    CHECK((w.all(w.in.current) || w.last.phase == ReleasePhase::stopped));
    CHECK((w.in.current == w.in.wanted || w.last.problem));
  }
}
