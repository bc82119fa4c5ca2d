#include "controllers/machine_set/preview/preview.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/machine_set/testing.hpp"

using namespace endstate::machine_set;
using namespace endstate::machine_set::testing;
using reconcile::Text;
namespace api = endstate::v1alpha1;

namespace {

Ref<api::ChangeBudget> budget(std::string_view name, api::ChangeBudgetSpec spec) {
  auto b = std::make_shared<api::ChangeBudget>();
  b->metadata.name = name;
  b->spec = std::move(spec);
  return b;
}
api::BudgetLimit updates(std::vector<api::BudgetWindow> windows, std::optional<api::IntOrPercent> at_once = std::nullopt) {
  api::BudgetLimit l;
  l.name = "updates";
  l.operations = {api::BudgetOperation::machine_update};
  l.windows = std::move(windows);
  l.max_concurrent = at_once;
  return l;
}

Ref<api::MachinePackageVersion> package(std::string_view name, api::Disruption disruption = api::Disruption::restart_service) {
  auto p = std::make_shared<api::MachinePackageVersion>();
  p->metadata.name = name;
  p->spec.disruption = disruption;
  return p;
}

PreviewInput input(const Scene& scene) {
  const auto s = scene.snapshot();
  PreviewInput in{.set = s.set, .cluster = s.cluster, .machines = s.machines, .revisions = s.revisions, .after = s.after, .now = scene.now};
  in.packages = {package("v1"), package("v2"), package("v3")};
  return in;
}
Preview simulate(const Scene& scene) { return preview(input(scene)); }

Scene with_steps(std::int64_t replicas) {
  auto scene = settled(replicas, "v1");
  auto canary = step_of("canary", {1, false});
  canary.pause = api::Pause{.type = api::PauseType::duration, .seconds = seconds(300)};
  auto half = step_of("half", {50, true});
  half.pause = api::Pause{.type = api::PauseType::promotion};
  scene.set.spec.rollout.steps = {canary, half};
  return scene;
}

std::vector<std::string> names(const std::vector<Text>& all) {
  std::vector<std::string> out;
  for (const auto& t : all) out.push_back(t.str());
  return out;
}
bool says(const std::vector<Text>& all, std::string_view what) {
  return std::any_of(all.begin(), all.end(), [&](const Text& t) { return t.view().find(what) != std::string_view::npos; });
}

}  // namespace

TEST_CASE("nothing changes, nothing happens", "[preview]") {
  const auto result = simulate(settled(5, "v1"));
  CHECK(result.end == PreviewEnd::nothing);
  CHECK(result.steps.empty());
  CHECK(result.touched == 0);
  CHECK(result.problems.empty());
}

TEST_CASE("a change goes through its steps, each machine once", "[preview]") {
  auto scene = with_steps(10);
  edit_template(scene, "v2");
  scene.revisions.pop_back();  // it isn't stored yet: the preview makes it
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  REQUIRE(result.end == PreviewEnd::complete);
  CHECK(result.from == revision_for("v1"));
  CHECK(result.to == revision_for("v2"));
  REQUIRE(result.steps.size() == 3);
  CHECK(result.steps[0].name == "canary");
  CHECK(result.steps[1].name == "half");
  CHECK(result.steps[2].name == "rest");
  CHECK(result.steps[0].updates == 1);
  CHECK(result.steps[1].updates == 4);
  CHECK(result.steps[2].updates == 5);
  CHECK(result.touched == 10);
  std::set<std::string> once;
  for (const auto& s : result.steps)
    for (const auto& m : s.updated) CHECK(once.insert(m.str()).second);
  CHECK(once.size() == 10);
  CHECK(result.steps[0].then == "pauses 5m");
  CHECK(result.steps[1].then == "waits for a person to promote it, at most 1d");
  CHECK(says(result.assumptions, "promotes"));
}

TEST_CASE("a cluster that can't be seen now gives a warning, and the simulation goes on as if it could be seen", "[preview]") {
  auto scene = with_steps(10);
  edit_template(scene, "v2");
  scene.cluster.sight = {.seen = false, .since = scene.now, .why = "connection refused"};
  const auto result = simulate(scene);
  CHECK(result.end == PreviewEnd::complete);
  CHECK(says(result.warnings, "can't be seen now (connection refused)"));
}

TEST_CASE("machines without an owner are adopted, and no others are created for them", "[preview]") {
  Scene scene;
  scene.set = set_of(3, "v1");
  auto in = input(scene);
  in.exists = false;
  for (const auto* name : {"a", "b"}) in.orphans.push_back(std::make_shared<api::Machine>(machine_of(scene.set, name, "v1")));
  const auto result = preview(in);
  INFO(reconcile::encode(result));
  CHECK(result.end == PreviewEnd::complete);
  CHECK(result.touched == 1);
  REQUIRE(result.steps.size() == 1);
  CHECK(result.steps[0].creations == 1);
  CHECK(says(result.assumptions, "2 machines without an owner"));
}

TEST_CASE("times: one machine at a time, its minute, the pause", "[preview]") {
  auto scene = with_steps(10);  // maxUnavailable: 10 % of 10
  edit_template(scene, "v2");
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  REQUIRE(result.steps.size() == 3);
  CHECK(result.machine_time == seconds(60));
  CHECK(result.steps[0].begin == seconds(0));
  CHECK(result.steps[0].machines_done == seconds(60));
  CHECK(result.steps[0].end == seconds(360));
  CHECK(result.steps[1].end == seconds(600));
  CHECK(result.duration == seconds(900));
  CHECK(result.steps[1].most_at_once == 1);
  REQUIRE(result.steps[1].limits.size() == 1);
  CHECK(result.steps[1].limits[0].kind == "MachineSet");
  CHECK(result.steps[1].limits[0].message == "rollout.maxUnavailable: 1 at once");
}

TEST_CASE("the time of an update is taken from the set's other machines", "[preview]") {
  auto scene = settled(4, "v1");
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{4, false};
  int took = 100;
  for (auto& m : scene.machines) {
    api::LastOperation last;
    last.id = "g";
    last.type = api::OperationType::update;
    last.revision = m.status.revision;
    last.start_time = epoch;
    last.end_time = epoch + seconds(took += 10);
    m.status.last_operation = last;
  }
  edit_template(scene, "v2");
  auto result = simulate(scene);
  CHECK(result.machine_time == seconds(130));
  CHECK(result.duration == seconds(130));
  auto in = input(scene);
  in.machine_time = seconds(7);
  CHECK(preview(in).duration == seconds(7));
}

TEST_CASE("a package that drains gives a warning, and takes longer", "[preview]") {
  auto scene = settled(1, "v1");
  edit_template(scene, "v2");
  auto in = input(scene);
  in.packages = {package("v1", api::Disruption::drain), package("v2", api::Disruption::drain)};
  const auto result = preview(in);
  CHECK(result.drains);
  CHECK(result.machine_time == default_machine_time + default_drain_time);
  CHECK(says(result.warnings, "drained"));
}

TEST_CASE("a budget with a full window delays the update, and the preview names the budget", "[preview]") {
  auto scene = settled(6, "v1");
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{100, true};
  edit_template(scene, "v2");
  auto in = input(scene);
  api::ChangeBudgetSpec spec;
  spec.limits = {updates({{.duration = seconds(600), .max = 2}})};
  in.budgets = {budget("slow", spec)};
  const auto result = preview(in);
  INFO(reconcile::encode(result));
  CHECK(result.end == PreviewEnd::complete);
  CHECK(result.touched == 6);
  REQUIRE(result.steps.size() == 1);
  REQUIRE(result.steps[0].limits.size() == 1);
  CHECK(result.steps[0].limits[0].kind == "ChangeBudget");
  CHECK(result.steps[0].limits[0].name == "slow");
  CHECK(result.steps[0].limits[0].reason == "WindowFull");
  CHECK(result.steps[0].limits[0].machines == 4);
  // 2 at once, 2 after the first window, 2 after the second.
  CHECK(result.duration >= seconds(2 * 600 + 60));
  CHECK(result.duration <= seconds(2 * 750 + 60));  // a preview may be late by a quarter of a wait
}

TEST_CASE("a budget for the whole cluster counts unavailable machines of other sets", "[preview]") {
  auto scene = settled(4, "v1");
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{4, false};
  edit_template(scene, "v2");
  auto in = input(scene);
  api::ChangeBudgetSpec spec;
  spec.max_unavailable = api::IntOrPercent{2, false};
  in.budgets = {budget("all", spec)};
  auto broken = machine_of(scene.set, "stranger", "v1");
  set_ready(broken, api::ConditionStatus::false_, "NodeUnhealthy", epoch);
  in.others = {std::make_shared<api::Machine>(broken)};
  const auto result = preview(in);
  INFO(reconcile::encode(result));
  CHECK(result.end == PreviewEnd::complete);
  REQUIRE(result.steps.size() == 1);
  CHECK(result.steps[0].most_at_once == 1);  // one place is taken already
  CHECK(result.steps[0].limits[0].reason == "MaxUnavailable");
  CHECK(result.duration == seconds(240));
}

TEST_CASE("a budget that allows nothing ends the preview", "[preview]") {
  auto scene = settled(2, "v1");
  edit_template(scene, "v2");
  auto in = input(scene);
  api::ChangeBudgetSpec spec;
  spec.limits = {updates({{.duration = seconds(60), .max = 0}})};
  in.budgets = {budget("never", spec)};
  const auto result = preview(in, {.length = std::chrono::hours(48)});
  CHECK(result.end == PreviewEnd::cut);
  CHECK(result.why == "the preview ends after 2 days; it goes on after that");
  REQUIRE(result.steps.size() == 1);
  CHECK(result.steps[0].limits[0].name == "never");
}

TEST_CASE("a breaker's checks keep the results that they have now, however long the preview is", "[preview]") {
  auto scene = settled(6, "v1");
  edit_template(scene, "v2");
  auto in = input(scene);
  api::MetricCheck check;
  check.name = "errors";
  api::ChangeBudgetSpec spec;
  spec.breaker = api::Breaker{};
  spec.breaker->checks = {check};
  in.budgets = {budget("careful", spec)};
  api::CheckStatus found;
  found.name = check.name;
  found.time = in.now - seconds(30);
  const auto end_with = [&](api::CheckResult result) {
    found.result = result;
    in.ledger.emplace().checks = {{.budget = "careful", .checks = {found}}};
    return preview(in, {.length = std::chrono::hours(1)}).end;
  };
  const auto unanswered = preview(in);
  INFO(reconcile::encode(unanswered));
  CHECK(unanswered.end == PreviewEnd::complete);
  CHECK(unanswered.duration == seconds(6 * 60));  // one machine after the other
  CHECK(says(unanswered.assumptions, "checks of breakers"));
  CHECK(end_with(api::CheckResult::passed) == PreviewEnd::complete);
  CHECK(end_with(api::CheckResult::failed) != PreviewEnd::complete);
}

TEST_CASE("a budget's window holds nothing while a person has broken the glass", "[preview]") {
  auto scene = settled(2, "v1");
  edit_template(scene, "v2");
  auto in = input(scene);
  api::ChangeBudgetSpec spec;
  spec.limits = {updates({{.duration = seconds(60), .max = 0}})};
  in.budgets = {budget("never", spec)};
  in.cluster.break_glass = true;
  CHECK(preview(in).end == PreviewEnd::complete);
}

TEST_CASE("a change of replicas is previewed with the names of the machines", "[preview]") {
  SECTION("created by name") {
    auto scene = settled(3, "v1");
    scene.set.spec.replicas = 5;
    scene.set.status.next_ordinal = 3;
    const auto result = simulate(scene);
    INFO(reconcile::encode(result));
    REQUIRE(result.steps.size() == 1);
    CHECK(result.steps[0].name == "replicas");
    CHECK(names(result.steps[0].created) ==
          std::vector<std::string>{machine_name("workers", "set-uid", 3), machine_name("workers", "set-uid", 4)});
    CHECK(result.end == PreviewEnd::complete);
  }
  SECTION("deleted by name, and the choice is the plan's own") {
    auto scene = settled(5, "v1");
    scene.machines[2].metadata.annotations.set(api::annotation::delete_machine, "");
    scene.set.spec.replicas = 4;
    const auto result = simulate(scene);
    REQUIRE(result.steps.size() == 1);
    CHECK(names(result.steps[0].deleted) == std::vector<std::string>{scene.machines[2].metadata.name.str()});
    CHECK(result.end == PreviewEnd::complete);
  }
  SECTION("no host is left") {
    auto scene = settled(3, "v1");
    scene.set.spec.replicas = 5;
    auto in = input(scene);
    in.free_hosts = std::vector<Text>{"hz/r1"};
    const auto result = preview(in);
    INFO(reconcile::encode(result));
    CHECK(result.end == PreviewEnd::stuck);
    REQUIRE(result.steps.size() == 1);
    REQUIRE(result.steps[0].limits.size() == 1);
    CHECK(result.steps[0].limits[0].reason == "NoFreeHost");
    CHECK(result.steps[0].limits[0].machines == 1);
  }
}

TEST_CASE("the preview of a new set counts the machines that are created, without their names", "[preview]") {
  Scene scene;
  scene.set = set_of(3, "v1");
  scene.set.metadata.uid = {};
  scene.set.metadata.finalizers.clear();
  auto in = input(scene);
  in.exists = false;
  const auto result = preview(in);
  INFO(reconcile::encode(result));
  CHECK(result.end == PreviewEnd::complete);
  REQUIRE(result.steps.size() == 1);
  CHECK(result.steps[0].creations == 3);
  CHECK(result.steps[0].created.empty());  // the API server gives the uid that names are made of
}

TEST_CASE("a missing package or Cluster stops the preview, which names it", "[preview]") {
  auto scene = settled(3, "v1");
  edit_template(scene, "nowhere");
  const auto result = simulate(scene);
  CHECK(result.end == PreviewEnd::stuck);
  CHECK(result.touched == 0);
  CHECK(says(result.problems, "PackageNotFound"));
  CHECK(says(result.problems, "nowhere"));
  scene = settled(3, "v1");
  edit_template(scene, "v2");
  scene.cluster.found = false;
  CHECK(says(simulate(scene).problems, "ClusterNotFound"));
}

TEST_CASE("a rejected revision is not tried", "[preview]") {
  auto scene = settled(3, "v1");
  edit_template(scene, "v2");
  scene.set.status.rejected_revisions.push_back(
      {.revision = revision_for("v2"), .step = "canary", .reason = "PackageFailed", .message = "exit 1"});
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  CHECK(result.touched == 0);
  CHECK(result.end == PreviewEnd::rolled_back);
  CHECK(says(result.warnings, "was rejected at step canary"));
}

TEST_CASE("a return to the old template is previewed as one step", "[preview]") {
  auto scene = with_steps(4);
  edit_template(scene, "v2");
  scene.pass();
  scene.machines[0] = machine_of(scene.set, scene.machines[0].metadata.name, "v2");
  scene.pass();
  edit_template(scene, "v1");
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  CHECK(result.end == PreviewEnd::complete);
  REQUIRE(result.steps.size() == 1);
  CHECK(result.steps[0].name == "back");
  CHECK(names(result.steps[0].updated) == std::vector<std::string>{scene.machines[0].metadata.name.str()});
}

TEST_CASE("a rollout that is under way goes on from where it is", "[preview]") {
  auto scene = with_steps(10);
  edit_template(scene, "v2");
  scene.pass();
  auto& canary = scene.machines[0];
  canary = machine_of(scene.set, canary.metadata.name, "v2", scene.now);
  scene.pass();
  scene.now += seconds(100);
  scene.pass();
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  CHECK(result.touched == 9);
  CHECK(result.steps[0].name == "canary");
  CHECK(result.steps[0].updates == 0);
  CHECK(result.steps[0].end == seconds(200));  // of the pause's 300
}

TEST_CASE("another set goes first: it says so, and goes on", "[preview]") {
  auto scene = settled(2, "v1");
  scene.set.spec.rollout.after = api::RolloutAfter{.kind = "MachineSet", .name = "staging"};
  edit_template(scene, "v2");
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  CHECK(result.touched == 2);
  CHECK(says(result.assumptions, "staging"));
}

TEST_CASE("the time of an analysis is added to its step", "[preview]") {
  auto scene = settled(2, "v1");
  auto one = step_of("one", {1, false});
  one.analysis = api::Analysis{};
  api::MetricCheck check;
  check.name = "errors";
  check.interval = seconds(30);
  check.count = 4;
  one.analysis->checks = {check};
  std::string then = "analysis: 1 check, 0 probes, about 2m";
  SECTION("alone") {}
  SECTION("after a promotion") {
    one.pause = api::Pause{.type = api::PauseType::promotion};
    then = "waits for a person to promote it, at most 1d; " + then;
  }
  scene.set.spec.rollout.steps = {one};
  edit_template(scene, "v2");
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  CHECK(result.steps[0].end == seconds(60 + 120));
  CHECK(result.steps[0].then == then);
  CHECK(says(result.assumptions, "analysis passes"));
}

TEST_CASE("a machine whose host doesn't answer isn't finished, and gives a warning", "[preview]") {
  auto scene = settled(3, "v1");
  scene.set.spec.rollout.max_unavailable = api::IntOrPercent{3, false};
  set_ready(scene.machines[1], api::ConditionStatus::unknown, api::reason::agent_silent, epoch);
  edit_template(scene, "v2");
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  CHECK(result.touched == 3);
  CHECK(result.end == PreviewEnd::stuck);
  CHECK(says(result.problems, "ProgressDeadlineExceeded"));
  CHECK(says(result.warnings, "1 machine doesn't answer or is paused"));
  CHECK(says(result.warnings, scene.machines[1].metadata.name.view()));
}

TEST_CASE("Recreate replaces: one goes, one comes", "[preview]") {
  auto scene = settled(3, "v1");
  scene.set.spec.rollout.type = api::RolloutType::recreate;
  edit_template(scene, "v2");
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  CHECK(result.end == PreviewEnd::complete);
  std::int64_t created = 0, deleted = 0;
  for (const auto& s : result.steps) {
    created += s.creations;
    deleted += s.deletions;
    CHECK(s.updates == 0);
  }
  CHECK(created == 3);
  CHECK(deleted == 3);
}

TEST_CASE("the preview ends at the partition", "[preview]") {
  auto scene = settled(4, "v1");
  scene.set.spec.rollout.steps.clear();
  scene.set.spec.rollout.partition = 3;
  edit_template(scene, "v2");
  const auto result = simulate(scene);
  INFO(reconcile::encode(result));
  CHECK(result.end == PreviewEnd::partition);
  CHECK(result.touched == 1);
}

TEST_CASE("a paused set is simulated as if it were resumed, with a warning", "[preview]") {
  auto scene = settled(2, "v1");
  edit_template(scene, "v2");
  scene.set.spec.paused = true;
  const auto result = simulate(scene);
  CHECK(result.end == PreviewEnd::complete);
  CHECK(says(result.warnings, "paused"));
}

TEST_CASE("the input is left alone", "[preview]") {
  auto scene = with_steps(6);
  edit_template(scene, "v2");
  const auto in = input(scene);
  std::vector<std::string> before;
  for (const auto& m : in.machines) before.push_back(reconcile::encode(*m));
  const auto set = reconcile::encode(*in.set);
  const auto one = preview(in), two = preview(in);
  CHECK(one == two);
  CHECK(reconcile::encode(*in.set) == set);
  for (std::size_t i = 0; i < before.size(); ++i) CHECK(reconcile::encode(*in.machines[i]) == before[i]);
}

TEST_CASE("2,000 machines under a rate limit take bounded work", "[preview]") {
  auto scene = settled(2000, "v1");
  edit_template(scene, "v2");
  auto in = input(scene);
  api::ChangeBudgetSpec spec;
  spec.limits = {updates({{.duration = seconds(3600), .max = 500}}, api::IntOrPercent{50, false})};
  in.budgets = {budget("default", spec)};
  const auto result = preview(in);
  CHECK(result.end == PreviewEnd::complete);
  CHECK(result.touched == 2000);
  CHECK(result.steps[0].most_at_once == 50);
  CHECK(result.duration > seconds(3 * 3600));
  CHECK(result.duration < seconds(4 * 3600 + 1800));
}

namespace {

const PreviewCheck& check_of(const Preview& result, api::PreflightCheck check) {
  for (const auto& c : result.preflight)
    if (c.check == check) return c;
  throw std::logic_error("that check wasn't made");
}
Ref<api::MachinePackageVersion> kubelet(std::string_view name, std::string_view version, std::string_view url,
                                        std::optional<std::int64_t> size = std::nullopt) {
  auto p = std::make_shared<api::MachinePackageVersion>();
  p->metadata.name = name;
  p->spec.package_name = "kubelet";
  p->spec.version = version;
  p->spec.disruption = api::Disruption::restart_service;
  p->spec.install.emplace().artifacts = {{.arch = "amd64", .url = url, .sha256 = Text(std::string(64, 'a')), .size = size}};
  return p;
}
// A set of three at v1 whose template goes to v2.
PreviewInput release(Scene& scene, Ref<api::MachinePackageVersion> v2) {
  scene = settled(3, "v1");
  edit_template(scene, "v2");
  auto in = input(scene);
  in.packages = {kubelet("v1", "1.34.3", "https://mirror.test/old"), std::move(v2)};
  in.ledger.emplace();
  return in;
}
api::BudgetSchedule frozen(std::string_view name, std::string_view cron, seconds lasts) {
  api::BudgetSchedule s;
  s.name = name;
  s.type = api::ScheduleType::deny;
  s.cron = cron;
  s.duration = lasts;
  s.operations = {api::BudgetOperation::machine_update};
  return s;
}

using Check = api::PreflightCheck;

}  // namespace

TEST_CASE("the pre-flight is reported as the rollout would find it", "[preview][preflight]") {
  Scene scene;
  SECTION("all of it") {
    const auto result = preview(release(scene, kubelet("v2", "1.34.4", "https://mirror.test/new")));
    INFO(reconcile::encode(result));
    REQUIRE(result.preflight.size() == 6);
    CHECK(check_of(result, Check::version_skew).result == PreviewVerdict::passed);
    CHECK(check_of(result, Check::cluster_healthy).result == PreviewVerdict::passed);
    CHECK(check_of(result, Check::budget_open).result == PreviewVerdict::passed);
    CHECK(check_of(result, Check::artifacts_reachable).result == PreviewVerdict::skipped);  // a reserved name
    CHECK(check_of(result, Check::disk_room).result == PreviewVerdict::skipped);            // no size is given
    CHECK(result.problems.empty());
    CHECK(result.end == PreviewEnd::complete);
    CHECK(result.steps.size() == 1);
  }
  SECTION("a failed check is reported as a problem, and the steps after it are reported, too") {
    const auto result = preview(release(scene, kubelet("v2", "1.35.0", "https://mirror.test/new")));
    INFO(reconcile::encode(result));
    const auto& skew = check_of(result, Check::version_skew);
    CHECK(skew.result == PreviewVerdict::failed);
    CHECK(skew.message.view().find("upgrade the control plane first") != std::string_view::npos);
    REQUIRE(result.problems.size() == 1);
    CHECK(says(result.problems, "PreflightFailed: the pre-flight check VersionSkew fails"));
    CHECK(says(result.assumptions, "is fixed"));
    CHECK(result.end == PreviewEnd::complete);
    CHECK(result.touched == 3);
  }
  SECTION("a Cluster that isn't Ready, and a host without room") {
    auto in = release(scene, kubelet("v2", "1.34.4", "https://mirror.test/new", 1000));
    in.cluster.ready = api::ConditionStatus::false_;
    in.cluster.why_not_ready = "no answer";
    auto host = std::make_shared<api::Host>();
    host->metadata.name = in.machines[0]->status.host_ref->name;
    host->status.capacity.set("endstate.dev/free-disk", "2999");
    in.hosts = {host};
    const auto result = preview(in);
    INFO(reconcile::encode(result));
    CHECK(check_of(result, Check::cluster_healthy).result == PreviewVerdict::failed);
    CHECK(check_of(result, Check::disk_room).result == PreviewVerdict::failed);
    CHECK(check_of(result, Check::disk_room).message.view().find(host->metadata.name.view()) != std::string_view::npos);
    CHECK(result.problems.size() == 2);
  }
  SECTION("a skipped check is no problem; a name that is no check gives a warning") {
    auto in = release(scene, kubelet("v2", "1.35.0", "https://mirror.test/new"));
    auto set = std::make_shared<api::MachineSet>(*in.set);
    set->metadata.annotations.set(api::annotation::skip_preflight, "VersionSkew,Skew");
    in.set = set;
    const auto result = preview(in);
    INFO(reconcile::encode(result));
    CHECK(check_of(result, Check::version_skew).result == PreviewVerdict::skipped);
    CHECK(result.problems.empty());
    CHECK(says(result.warnings, "names Skew, which is no pre-flight check"));
  }
}

TEST_CASE("a pre-flight check that can't be judged here is unknown, with the reason, and holds nothing", "[preview][preflight]") {
  Scene scene;
  auto in = release(scene, kubelet("v2", "1.34.4", "https://mirror.corp/new"));
  in.cluster.version = {};
  in.unjudged = {{Check::budget_open, "you have no right to list changebudgets.endstate.dev"}};
  const auto result = preview(in);
  INFO(reconcile::encode(result));
  CHECK(check_of(result, Check::artifacts_reachable).result == PreviewVerdict::unknown);
  CHECK(check_of(result, Check::artifacts_reachable).message ==
        "1 address, which the operator asks from where it runs: not asked from here");
  CHECK(check_of(result, Check::version_skew).result == PreviewVerdict::unknown);
  CHECK(check_of(result, Check::budget_open).result == PreviewVerdict::unknown);
  CHECK(check_of(result, Check::budget_open).message == "you have no right to list changebudgets.endstate.dev");
  CHECK(result.problems.empty());
  CHECK(says(result.assumptions, "can't be judged from here pass"));
  CHECK(result.end == PreviewEnd::complete);
}

TEST_CASE("a freeze window: which budget and schedule hold it, until when, and when it goes on", "[preview][preflight]") {
  Scene scene;
  auto in = release(scene, kubelet("v2", "1.34.4", "https://mirror.test/new"));
  in.now = epoch + std::chrono::hours(23);
  api::ChangeBudgetSpec spec;
  spec.schedules = {frozen("nights", "0 22 * * *", seconds(8 * 3600))};
  in.budgets = {budget("calm", spec)};
  auto result = preview(in);
  INFO(reconcile::encode(result));
  const auto& check = check_of(result, Check::budget_open);
  CHECK(check.result == PreviewVerdict::waits);
  CHECK(check.message == "ChangeBudget calm refuses (ScheduleClosed): schedule nights is on until 2026-11-24T06:00:00Z");
  CHECK(result.problems.empty());  // a clock ends it
  REQUIRE(result.steps.size() == 2);
  CHECK(result.steps[0].name == preview_step::preflight);
  CHECK(result.steps[0].begin == seconds(0));
  CHECK(result.steps[0].end == std::chrono::hours(7));  // to the second
  REQUIRE(result.steps[0].limits.size() == 1);
  CHECK(result.steps[0].limits[0].kind == "ChangeBudget");
  CHECK(result.steps[0].limits[0].name == "calm");
  CHECK(result.steps[0].limits[0].reason == api::reason::schedule_closed);
  CHECK(result.steps[0].limits[0].machines == 3);
  CHECK(result.steps[1].begin == std::chrono::hours(7));
  CHECK(result.end == PreviewEnd::complete);
  CHECK(result.duration == std::chrono::hours(7) + seconds(180));

  SECTION("one that begins while the rollout is under way holds the machines that are left") {
    in.now = epoch + std::chrono::hours(22) - seconds(90);
    result = preview(in);
    INFO(reconcile::encode(result));
    CHECK(check_of(result, Check::budget_open).result == PreviewVerdict::passed);
    REQUIRE(result.steps.size() == 1);
    const auto& limits = result.steps[0].limits;
    const auto held = std::find_if(limits.begin(), limits.end(), [](const PreviewLimit& l) { return l.name == "calm"; });
    REQUIRE(held != limits.end());
    CHECK(held->reason == api::reason::schedule_closed);
    CHECK(held->message.view().find("nights is on until 2026-11-24T06:00:00Z") != std::string_view::npos);
    CHECK(result.duration >= std::chrono::hours(8) + seconds(90));
    CHECK(result.end == PreviewEnd::complete);
  }
  SECTION("a schedule that can't be judged needs a person") {
    spec.schedules[0].time_zone = "Nowhere/Atlantis";
    in.budgets = {budget("calm", spec)};
    result = preview(in, {.length = std::chrono::hours(48)});
    INFO(reconcile::encode(result));
    CHECK(check_of(result, Check::budget_open).result == PreviewVerdict::failed);
    CHECK(says(result.problems, "BudgetOpen fails"));
  }
  SECTION("one that never ends: the preview is cut, and names what holds it up") {
    spec.schedules = {frozen("always", "* * * * *", seconds(3600))};
    in.budgets = {budget("calm", spec)};
    result = preview(in, {.length = std::chrono::hours(48)});
    INFO(reconcile::encode(result));
    CHECK(result.end == PreviewEnd::cut);
    CHECK(result.touched == 0);
    REQUIRE(result.steps.size() == 1);
    CHECK(result.steps[0].limits[0].name == "calm");
  }
  SECTION("two budgets that contradict: it never begins, and both are named") {
    const auto only = [](std::string_view name, std::string_view cron) {
      auto s = frozen(name, cron, seconds(4 * 3600));
      s.type = api::ScheduleType::allow;
      api::ChangeBudgetSpec out;
      out.schedules = {s};
      return out;
    };
    in.now = epoch + std::chrono::hours(9);
    in.budgets = {budget("mornings", only("am", "0 8 * * *")), budget("evenings", only("pm", "0 18 * * *"))};
    result = preview(in, {.length = std::chrono::hours(48)});
    INFO(reconcile::encode(result));
    CHECK(result.end == PreviewEnd::cut);
    CHECK(result.touched == 0);
    CHECK(check_of(result, Check::budget_open).result == PreviewVerdict::waits);
    REQUIRE(result.steps.size() == 1);
    REQUIRE(result.steps[0].limits.size() == 2);
    CHECK(result.steps[0].limits[0].name == "evenings");  // the one that says no now
    CHECK(result.steps[0].limits[0].first == seconds(0));
    CHECK(result.steps[0].limits[1].name == "mornings");
    CHECK(result.steps[0].limits[1].first >= std::chrono::hours(3));
  }
  SECTION("a rollout that has passed its pre-flight isn't held up by it") {
    auto under_way = std::make_shared<api::MachineSet>(*in.set);
    scene.now = in.now;
    scene.pass();
    scene.pass();
    REQUIRE(scene.set.status.rollout->step == "all");
    in.set = std::make_shared<api::MachineSet>(scene.set);
    result = preview(in);
    INFO(reconcile::encode(result));
    CHECK(result.preflight.empty());
  }
}

TEST_CASE("the preview knows that another minor version drains", "[preview]") {
  Scene scene;
  for (const auto& [version, drains] : {std::pair("1.34.4", false), std::pair("1.33.9", true)}) {
    auto v2 = std::make_shared<api::MachinePackageVersion>(*kubelet("v2", version, "https://mirror.test/new"));
    v2->spec.minor_change_disruption = api::Disruption::drain;
    CHECK(preview(release(scene, v2)).drains == drains);
  }
}

TEST_CASE("a drain that is held refuses no edit", "[preview]") {
  auto in = input(settled(3, "v1"));
  auto held = std::make_shared<api::Machine>(*in.machines[0]);
  held->status.conditions.push_back(
      {.type = api::condition::drained, .status = api::ConditionStatus::false_, .reason = api::reason::drain_held});
  held->status.operation = api::Operation{.id = "1", .type = api::OperationType::update, .start_time = in.now};
  in.machines[0] = held;
  const auto p = preview(in);
  CHECK(p.problems.empty());
  CHECK(says(p.assumptions, "is held"));
}
