#include "e2e/soak/judge.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <utility>

using namespace endstate;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;
using reconcile::WallTime;
using soak::Fault;

namespace {

const WallTime epoch{std::chrono::sys_days(std::chrono::year(2026) / 12 / 20)};

soak::Limits small_limits() {
  soak::Limits limits;
  limits.reached = 1;
  limits.faults = 14;
  limits.of_kind = soak::of_every_kind(1);
  limits.decoys = 3;
  return limits;
}

// What everybody sees of a soak in which all went well. Each test changes one thing.
struct Run {
  soak::Judge judge;
  std::map<std::string, api::Machine> machines;
  std::map<std::string, api::Repair> repairs;
  api::Cluster cluster;
  WallTime now = epoch;

  bool finds_rack = true, finds_revision = true, has_broken = true;
  std::chrono::seconds detects_after{70}, calls_for_disk_after{10};

  explicit Run(const soak::Limits& limits = small_limits()) : judge(limits) {
    cluster.metadata.name = "main";
    cluster.metadata.name_space = "default";
    for (const auto* name : {"passes", "service", "reboot", "broken", "blip", "flap", "silent", "well-1", "well-2", "disk", "disks"})
      add(name, "default", "main", "pool", "idc-a/rack-1", "r1");
    for (const auto* name : {"off-1", "off-2", "off-3", "off-4"}) add(name, "default", "main", "pool", "idc-a/rack-2", "r1");
    for (const auto* name : {"bad-1", "bad-2", "bad-3"}) add(name, "default", "main", "trial-1", "idc-a/rack-1", "r2");
    for (const auto* name : {"crowd-1", "crowd-2", "crowd-3"}) add(name, "limited", "limited", "narrow", "idc-a/rack-1", "r3");
    add("crowd-4", "limited", "limited", "wide", "idc-a/rack-1", "r4");
  }
  void add(const std::string& name, const char* name_space, const char* cluster_name, const char* set, const char* rack,
           const char* revision) {
    api::Machine m;
    m.metadata.name = name;
    m.metadata.name_space = name_space;
    m.metadata.labels = {{api::label::set_name, set}, {api::label::revision, revision}};
    m.spec.cluster_name = cluster_name;
    m.status.host_ref = api::UidRef{"host-" + name, {}};
    m.status.node_ref = api::UidRef{"node", {}};
    m.status.failure_domain = rack;
    ready(m, true);
    judge.saw(m, now);
    machines[name] = m;
  }
  static void ready(api::Machine& m, bool is) {
    api::Condition c;
    c.type = api::condition::ready;
    c.status = is ? api::ConditionStatus::true_ : api::ConditionStatus::false_;
    reconcile::set_condition(m.status.conditions, c, epoch);
  }
  std::string host(const std::string& machine) const { return machines.at(machine).metadata.name_space.str() + "/host-" + machine; }

  void breaks(Fault fault, const std::string& machine) { judge.breaks(fault, host(machine), now); }
  void heals(const std::string& machine) { judge.heals(host(machine), now); }
  void operate(const std::string& machine, bool is) {  // by an order
    auto& m = machines.at(machine);
    m.status.operation.reset();
    if (is) m.status.operation = api::Operation{.id = "g", .type = api::OperationType::repair, .owner = "repair", .revision = "1-1"};
    judge.saw(m, now);
  }
  // The Machine's newest Repair has this phase now. While it is open, it says what it waits for.
  void repair(const std::string& machine, api::RepairPhase phase, std::int64_t orders = 0) {
    auto& r = repairs[machine];
    r.metadata.name = machine + "-1";
    r.metadata.name_space = machines.at(machine).metadata.name_space;
    r.spec.subject.name = machine;
    r.spec.workflow = {{.step = api::RepairStepType::restart_service, .timeout = 60s},
                       {.step = api::RepairStepType::reboot, .timeout = 90s},
                       {.step = api::RepairStepType::escalate}};
    r.status.phase = phase;
    r.status.orders = orders;
    r.status.order.reset();
    r.status.blocked_by.reset();
    if (phase == api::RepairPhase::running)
      r.status.order = api::RepairOrder{.id = "1-1"};
    else
      r.status.blocked_by = api::BlockedBy{.reason = "RepairsLimited"};
    judge.saw(r, now);
  }
  void suspect(api::SuspectScope scope, std::string_view value) {
    cluster.status.suspects = {{.scope = scope, .value = value, .ill = 3, .machines = 4}};
    judge.saw(cluster, now);
  }

  void play() {
    play_groups();
    play_decoys();
    play_single();
    play_crowd();
    play_disks();
  }
  void play_disks() {
    for (const auto& [fault, name] : {std::pair{Fault::disk, "disk"}, std::pair{Fault::rack_disks, "disks"}}) {
      breaks(fault, name);
      now += calls_for_disk_after;
      repair(name, api::RepairPhase::needs_human);
    }
  }
  void play_groups() {
    for (const auto* name : {"off-1", "off-2", "off-3", "off-4"}) breaks(Fault::rack_off, name);
    now += 100s;
    if (finds_rack) suspect(api::SuspectScope::rack, "idc-a/rack-2");
    now += 300s;
    for (const auto* name : {"bad-1", "bad-2", "bad-3"}) breaks(Fault::revision, name);
    now += 10s;
    if (finds_revision) suspect(api::SuspectScope::revision, "r2");
    now += 300s;
    cluster.status.suspects.clear();
    judge.saw(cluster, now);
  }
  void play_decoys() {
    breaks(Fault::silent, "silent");
    for (int i = 0; i < 3; ++i) {
      breaks(Fault::flap, "flap");
      breaks(Fault::blip, "blip");
      now += 25s;
      heals("flap");
      heals("blip");
      now += 25s;
    }
  }
  void play_single() {
    for (const auto& [fault, name] :
         {std::pair{Fault::passes, "passes"}, std::pair{Fault::service, "service"}, std::pair{Fault::reboot, "reboot"}}) {
      breaks(fault, name);
      now += detects_after;
      repair(name, api::RepairPhase::running, 1);
      now += 20s;
      repair(name, api::RepairPhase::recovered, 1);
    }
    if (!has_broken) return;
    breaks(Fault::broken, "broken");
    now += 70s;
    repair("broken", api::RepairPhase::running, 1);
    now += 200s;
    repair("broken", api::RepairPhase::needs_human, 2);
  }
  void play_crowd() {
    for (const auto* name : {"crowd-1", "crowd-2", "crowd-3", "crowd-4"}) breaks(Fault::crowd, name);
    now += 70s;
    for (const auto* name : {"crowd-1", "crowd-2", "crowd-4"}) operate(name, true);
    now += 10s;
    operate("crowd-1", false);
    operate("crowd-3", true);
    now += 10s;
    for (const auto* name : {"crowd-2", "crowd-3", "crowd-4"}) operate(name, false);
    for (const auto* name : {"crowd-1", "crowd-2", "crowd-3", "crowd-4"}) repair(name, api::RepairPhase::recovered, 1);
  }

  // The claims that don't hold.
  std::vector<std::string> failures() const {
    std::vector<std::string> out;
    for (const auto& c : judge.verdict(now))
      if (!c.holds) out.push_back(c.what);
    return out;
  }
  void check_fails(const std::string& part) const {
    const auto found = failures();
    UNSCOPED_INFO(soak::report(judge.verdict(now)));
    CHECK(std::any_of(found.begin(), found.end(), [&](const auto& what) { return what.find(part) != std::string::npos; }));
  }
};

}  // namespace

TEST_CASE("a soak in which all went well passes", "[soak]") {
  Run run;
  run.play();
  INFO(soak::report(run.judge.verdict(run.now)));
  CHECK(run.failures().empty());
  CHECK_THAT(soak::report(run.judge.verdict(run.now)), Catch::Contains("ok - recall of the scope Rack: 100.0%, 4 of 4"));
}

TEST_CASE("a soak in which nothing happened proves nothing", "[soak]") {
  const Run run;
  run.check_fails("machines broke");
  run.check_fails("decoys");
  run.check_fails("with the fault \"service\"");
  run.check_fails("got a Repair");
  run.check_fails("times at this limit");
}

TEST_CASE("a kind of fault that the mix doesn't ask for isn't judged, and one that it asks for must be there", "[soak]") {
  soak::SoakPlan plan;
  plan.mix.parts = {40, 30, 30, 0};
  Run asked, not_asked(soak::with_mix(small_limits(), plan));
  asked.has_broken = not_asked.has_broken = false;
  asked.play();
  asked.check_fails("with the fault \"broken\"");
  asked.check_fails("a person was called");
  not_asked.play();
  INFO(soak::report(not_asked.judge.verdict(not_asked.now)));
  CHECK(not_asked.failures().empty());
}

TEST_CASE("one order for a decoy or a well machine fails the soak", "[soak]") {
  const auto name = GENERATE(as<std::string>{}, "blip", "flap", "silent", "well-1");
  Run by_operation, by_repair;
  by_operation.play();
  by_operation.operate(name, true);
  by_operation.check_fails("well machines that were repaired");
  by_repair.play();
  by_repair.repair(name, api::RepairPhase::held, 0);  // to look at it is allowed
  CHECK(by_repair.failures().empty());
  by_repair.repair(name, api::RepairPhase::running, 1);
  by_repair.check_fails("well machines that were repaired");
}

TEST_CASE("a failed disk must be told in time, and its host left alone", "[soak]") {
  Run late, treated;
  late.calls_for_disk_after = 61s;
  late.play();
  late.check_fails("for failed disks");
  treated.play();
  treated.operate("disks", true);
  treated.check_fails("with a failed disk");
}

TEST_CASE("a decoy that an outage made too long isn't one", "[soak]") {
  Run run;
  run.play();
  run.breaks(Fault::blip, "blip");
  run.now += 50s;
  run.heals("blip");
  run.operate("blip", true);
  run.operate("blip", false);
  run.check_fails("decoys");  // there is one less: 2 of 3
  const auto found = run.failures();
  CHECK(std::none_of(found.begin(), found.end(), [](const auto& what) { return what.find("well machines") != std::string::npos; }));
}

TEST_CASE("one machine too many in repair fails the soak, even for a moment", "[soak]") {
  Run run;
  run.play();
  for (const auto* name : {"crowd-1", "crowd-2", "crowd-3"}) run.operate(name, true);
  for (const auto* name : {"crowd-1", "crowd-2", "crowd-3"}) run.operate(name, false);
  run.check_fails("narrow set in repair at once");
}

TEST_CASE("one unavailable machine too many fails the soak, whatever made it so", "[soak]") {
  Run run;
  run.play();
  for (const auto* name : {"crowd-1", "crowd-2", "crowd-4"}) run.operate(name, true);
  CHECK(run.failures().empty());
  auto& other = run.machines.at("crowd-3");
  Run::ready(other, false);
  run.judge.saw(other, run.now);
  run.check_fails("unavailable machines");
}

TEST_CASE("a missed rack or revision fails the soak", "[soak]") {
  Run rack, revision;
  rack.finds_rack = false;
  rack.play();
  rack.check_fails("recall of the scope Rack");
  revision.finds_revision = false;
  revision.play();
  revision.check_fails("recall of the scope Revision");
}

TEST_CASE("a false suspicion fails the soak", "[soak]") {
  Run run;
  run.play_groups();
  run.play_decoys();
  run.breaks(Fault::service, "service");
  run.suspect(api::SuspectScope::zone, "idc-a");
  run.play_single();
  run.play_crowd();
  run.check_fails("precision of the scope Zone");
  run.check_fails("recall of the scope Machine");
}

TEST_CASE("a suspicion that comes after 5 minutes doesn't count", "[soak]") {
  Run run;
  run.finds_rack = false;
  run.play();
  run.suspect(api::SuspectScope::rack, "idc-a/rack-2");
  run.check_fails("recall of the scope Rack");
}

TEST_CASE("a late detection fails the soak, unless endstate couldn't work meanwhile", "[soak]") {
  Run late, disturbed;
  late.detects_after = disturbed.detects_after = 130s;
  late.play();
  late.check_fails("got a Repair");
  disturbed.judge.disturbed(epoch, epoch + 1h);  // all the time: nothing is late then
  disturbed.play();
  CHECK(disturbed.failures().empty());
}

TEST_CASE("a person who is called for a machine that can be healed fails the soak, and one who isn't called, too", "[soak]") {
  Run needless, missing;
  needless.play();
  needless.repair("service", api::RepairPhase::needs_human, 1);
  needless.check_fails("without people");
  missing.play_groups();
  missing.play_decoys();
  missing.breaks(Fault::broken, "broken");
  missing.now += 70s;
  missing.repair("broken", api::RepairPhase::running, 1);
  missing.now += 301s;  // twice the 150 s of its workflow, and one more
  missing.play_single();
  missing.play_crowd();
  missing.check_fails("a person was called");
}

TEST_CASE("a machine that needs a second Repair wasn't healed by the first", "[soak]") {
  Run run;
  run.play();
  auto& r = run.repairs.at("service");
  r.metadata.name = "service-2";
  r.status.phase = api::RepairPhase::held;
  run.judge.saw(r, run.now);
  run.check_fails("without people");
}

TEST_CASE("a Repair that waits without saying for what fails the soak", "[soak]") {
  const auto phase = GENERATE(api::RepairPhase::held, api::RepairPhase::running, api::RepairPhase::needs_human);
  Run run;
  run.play();
  auto& r = run.repairs.at("broken");
  r.status.phase = phase;
  r.status.order.reset();
  r.status.blocked_by.reset();
  run.judge.saw(r, run.now);
  run.now += 59s;
  CHECK(run.failures().empty());
  run.now += 2s;
  run.check_fails("didn't say what they wait for");
  run.repair("broken", api::RepairPhase::needs_human, 2);  // it says so now, but it was mute for too long
  run.check_fails("didn't say what they wait for");
}

TEST_CASE("nothing may be deleted: neither an open Repair nor a Machine", "[soak]") {
  Run run;
  run.play();
  run.judge.gone(run.repairs.at("service"), run.now);
  CHECK(run.failures().empty());  // that one is over
  run.judge.gone(run.repairs.at("broken"), run.now);
  run.check_fails("Repairs that were deleted");
  run.judge.gone(run.machines.at("well-2"));
  run.check_fails("Machines that were deleted");
}
