#include "controllers/repair/holds.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;
using namespace std::chrono_literals;
namespace reason = api::reason;

namespace {

// A Scene in which Machine 0 is ill, and its Repair is open and has given no order yet.
struct HoldScene : Scene {
  std::vector<api::Suspect> suspects;
  api::Repair repair;

  HoldScene() {
    with_set();
    break_machine(0, 600s);
    repair.metadata.name = "case";
    repair.metadata.uid = "12345678-case";
    repair.spec.cluster_name = "blue";
    repair.spec.subject = {.kind = api::RepairSubjectKind::machine, .name = machine(0).metadata.name, .uid = machine(0).metadata.uid};
    repair.spec.policy_ref = api::NameRef{"p"};
    repair.spec.signs = machine(0).status.signs;
  }
  template <class F>
  std::string ask(F question) {
    const auto s = snapshot();
    const RepairTally tally(s, suspects);
    const auto by = question(tally, *s.machine_of(repair.spec.subject));
    return by ? by->reason.str() : "";
  }
  std::string held() {
    return ask([&](const RepairTally& t, const api::Machine& m) { return t.hold(repair, m); });
  }
  std::string forbidden() {
    return ask([&](const RepairTally& t, const api::Machine& m) { return t.forbid_repair(repair, m); });
  }
  std::string not_replaced() {
    return ask([&](const RepairTally& t, const api::Machine& m) { return t.forbid_replacement(m); });
  }
  // A Repair of that Machine that has rebooted it and ended a while ago.
  void add_ended(std::size_t i, std::chrono::seconds ago) {
    auto r = repair;
    r.metadata.name = "ended-" + std::to_string(repairs.size());
    r.metadata.uid = "ended-" + std::to_string(repairs.size());
    r.spec.subject = {.kind = api::RepairSubjectKind::machine, .name = machine(i).metadata.name, .uid = machine(i).metadata.uid};
    r.status.phase = api::RepairPhase::recovered;
    r.status.orders = 1;
    auto& tried = r.status.history.emplace_back();
    tried.step = Step::reboot;
    tried.result = api::StepResult::succeeded;
    r.status.end_time = now - ago;
    repairs.push_back(r);
  }
  // Another Machine is being repaired.
  void add_running(std::size_t i) {
    add_ended(i, 0s);
    repairs.back().status.phase = api::RepairPhase::running;
    repairs.back().status.order = api::RepairOrder{.id = "x-1", .step = Step::reboot};
  }
};

}  // namespace

TEST_CASE("each reason holds an order, and the first in the documented order is reported", "[repair]") {
  HoldScene s;
  CHECK(s.held().empty());
  // From the last reason to the first: each one hides those before it.
  s.policies[0].spec.limits.active = api::IntOrPercent{1, false};
  s.add_running(5);
  CHECK(s.held() == reason::repairs_limited);
  s.add_ended(0, 600s);
  CHECK(s.held() == reason::repaired_lately);
  s.policies[0].spec.max_unhealthy = api::IntOrPercent{1, false};
  s.break_machine(1);
  CHECK(s.held() == reason::too_many_unhealthy);
  s.machine(0).status.operation = api::Operation{.id = "g", .type = api::OperationType::update, .owner = "machineset"};
  CHECK(s.held() == reason::revision_judged);
  s.machine(0).metadata.annotations.set(api::annotation::skip_remediation, "yes");
  CHECK(s.held() == reason::remediation_skipped);
  s.suspects = {{.scope = api::SuspectScope::rack, .value = "a/r0", .ill = 3, .machines = 4}};
  CHECK(s.held() == reason::scope_suspected);
  s.machine(0).status.signs[0].source = api::SignSource::alert;
  s.machine(0).status.signs[0].status = api::ConditionStatus::unknown;
  CHECK(s.held() == reason::not_reachable);
  s.sight.since = s.now - 89s;
  CHECK(s.held() == reason::connection_lost);
  s.policies[0].spec.mode.reset();
  CHECK(s.held() == reason::observe_only);
  s.policies.clear();
  CHECK(s.held() == reason::policy_not_found);
}

TEST_CASE("a reason holds an order only while its condition is met, and some reasons don't hold what a user has asked for", "[repair]") {
  HoldScene s;
  SECTION("90 s after the cluster came into sight, and never while it can't be seen") {
    s.sight.since = s.now - 90s;
    CHECK(s.held().empty());
    s.sight.seen = false;
    CHECK(s.held() == reason::connection_lost);
  }
  SECTION("a paused policy, also for what a user has asked for") {
    s.repair.spec.requested_by = "ill";
    s.policies[0].spec.mode = api::RepairMode::observe;
    CHECK(s.held().empty());
    s.policies[0].metadata.annotations.set(api::annotation::paused, "");
    CHECK(s.held() == reason::observe_only);
  }
  SECTION("a policy that doesn't select the machine any more") {
    s.policies[0].spec.selector.match_labels = {{"pool", "other"}};
    CHECK(s.held() == reason::policy_not_found);
  }
  SECTION("a suspicion of another group doesn't") {
    s.suspects = {{.scope = api::SuspectScope::rack, .value = "a/r5"}};
    CHECK(s.held().empty());
  }
  SECTION("a suspicion doesn't hold what a user has started or released, but limits do") {
    s.suspects = {{.scope = api::SuspectScope::rack, .value = "a/r0"}};
    CHECK(s.held() == reason::scope_suspected);
    s.repair.status.released = "it is dead for good";
    CHECK(s.held().empty());
    s.repair.status.released = {};
    s.repair.spec.requested_by = "ill";
    CHECK(s.held().empty());
    s.policies[0].spec.limits.active = api::IntOrPercent{0, false};
    CHECK(s.held() == reason::repairs_limited);
  }
  SECTION("an alert that nobody can confirm, unless another sign of the Repair is left or a user has asked for it") {
    auto alert = sign_of("Ill", s.now - 600s, api::SignSource::alert);
    s.machine(0).status.signs = {alert};
    CHECK(s.held().empty());
    alert.status = api::ConditionStatus::unknown;
    s.machine(0).status.signs = {alert, sign_of("DiskAlmostFull", s.now)};
    CHECK(s.held() == reason::not_reachable);
    s.repair.spec.signs.push_back(sign_of("DiskAlmostFull", s.now));
    CHECK(s.held().empty());
    s.repair.spec.signs.pop_back();
    s.repair.spec.requested_by = "ill";
    CHECK(s.held().empty());
  }
  SECTION("maxUnhealthy counts no signs that no rule names") {
    s.policies[0].spec.max_unhealthy = api::IntOrPercent{1, false};
    for (std::size_t i = 1; i < 10; ++i) s.break_machine(i, 600s, "DiskAlmostFull");
    CHECK(s.held().empty());
    s.break_machine(1, 600s, "NodeReady");
    CHECK(s.held() == reason::too_many_unhealthy);
  }
  SECTION("a paused machine") {
    s.machine(0).spec.paused = true;
    CHECK(s.held() == reason::remediation_skipped);
  }
  SECTION("a Host in maintenance") {
    s.hosts[0].spec.maintenance = api::Maintenance{};
    CHECK(s.held() == reason::remediation_skipped);
  }
  SECTION("a machine that is being deleted") {
    s.machine(0).metadata.deletion_timestamp = s.now;
    CHECK(s.held() == reason::deleting);
  }
  SECTION("an operation of this Repair doesn't, whatever its number is") {
    api::Operation op{.id = "g", .type = api::OperationType::repair, .owner = endstate::repair_owner, .revision = "12345678-7"};
    s.machine(0).status.operation = op;
    CHECK(s.held().empty());
    s.machine(0).status.operation->revision = "99999999-7";
    CHECK(s.held() == reason::revision_judged);
  }
}

TEST_CASE("a machine that broke in the present step of a rollout isn't repaired: it speaks against the revision", "[repair]") {
  HoldScene s;
  auto& status = s.sets[0].status;
  status.rollout = api::RolloutStatus{.revision = "r1", .phase = api::RolloutPhase::progressing, .step = "canary"};
  status.rollout->step_start_time = s.now - 1h;
  status.current_revision = "r0";
  CHECK(s.held() == reason::revision_judged);
  SECTION("also if it has had another sign for long") {
    s.machine(0).status.signs.push_back(sign_of("DiskAlmostFull", s.now - 100h, api::SignSource::agent));
    CHECK(s.held() == reason::revision_judged);
  }
  SECTION("not if it broke before the step") {
    s.repair.spec.signs = {sign_of("Ill", s.now - 2h)};
    CHECK(s.held().empty());
  }
  SECTION("not if it has another revision") {
    s.machine(0).metadata.labels.set(api::label::revision, "r0");
    CHECK(s.held().empty());
  }
  SECTION("not if its host is lost") {
    api::Condition silent;
    silent.type = api::condition::agent_alive;
    silent.reason = reason::agent_silent;
    s.machine(0).status.conditions = {silent};
    CHECK(s.held().empty());
  }
  SECTION("until the progress deadline, counted from the sign or the last progress") {
    s.sets[0].spec.rollout.progress_deadline = 600s;
    CHECK(s.held().empty());
    status.rollout->last_progress_time = s.now - 599s;
    CHECK(s.held() == reason::revision_judged);
    status.rollout->phase = api::RolloutPhase::rolling_back;
    s.now += 1s;
    CHECK(s.held().empty());
  }
  SECTION("not if a user has started the repair") {
    s.repair.spec.requested_by = "ill";
    CHECK(s.held().empty());
  }
  SECTION("not when the rollout is complete") {
    status.rollout->phase = api::RolloutPhase::complete;
    CHECK(s.held().empty());
  }
  SECTION("nor while the set goes back") {
    status.rollout->phase = api::RolloutPhase::rolling_back;
    s.machine(0).metadata.labels.set(api::label::revision, "r0");
    CHECK(s.held() == reason::revision_judged);
  }
}

TEST_CASE("limits of all policies that select a machine hold, and a percentage is at least 1", "[repair]") {
  HoldScene s;
  auto strict = policy_of("strict");
  strict.spec.limits.active = api::IntOrPercent{5, true};  // of 10 machines
  s.policies.push_back(strict);
  CHECK(s.held().empty());
  s.add_running(3);
  CHECK(s.held() == reason::repairs_limited);
  SECTION("also by an order whose Repair was deleted") {
    s.repairs.clear();
    CHECK(s.held().empty());
    s.machine(3).status.operation = api::Operation{.id = "g", .type = api::OperationType::repair, .owner = endstate::repair_owner};
    CHECK(s.held() == reason::repairs_limited);
  }
  SECTION("also by an order that was taken back a moment ago: the guard may have permitted it") {
    auto& status = s.repairs.back().status;
    status.phase = api::RepairPhase::held;
    status.order.reset();
    auto& by = status.blocked_by.emplace();
    by.since = s.now - 59s;
    CHECK(s.held() == reason::repairs_limited);
    by.since = s.now - 60s;
    CHECK(s.held().empty());
  }
  SECTION("0 permits nothing") {
    s.repairs.clear();
    s.policies[1].spec.limits.active = api::IntOrPercent{0, false};
    CHECK(s.held() == reason::repairs_limited);
  }
  SECTION("an order of the same pass counts") {
    s.repairs.clear();
    const auto snapshot = s.snapshot();
    RepairTally tally(snapshot, s.suspects);
    const auto& m = *snapshot.machine_of(s.repair.spec.subject);
    CHECK_FALSE(tally.hold(s.repair, m));
    tally.add_order(*snapshot.machines[7]);
    tally.add_order(*snapshot.machines[7]);
    CHECK(tally.hold(s.repair, m));
    CHECK(tally.of(*snapshot.policies[1]).active == 1);
  }
}

TEST_CASE("a machine that is ill again after 3 repairs needs a person", "[repair]") {
  HoldScene s;
  for (const auto ago : {2h, 10h, 23h}) {
    CHECK(s.forbidden().empty());
    s.add_ended(0, ago);
  }
  CHECK(s.forbidden() == reason::repaired_too_often);
  SECTION("only repairs that have done something count, and only those of the last 24 hours") {
    auto& tried = s.repairs[0].status.history[0];
    tried.step = Step::isolate;
    CHECK(s.forbidden().empty());
    tried.step = Step::reboot;
    tried.result = api::StepResult::skipped;  // the order never began
    CHECK(s.forbidden().empty());
    s.add_ended(0, 25h);
    CHECK(s.forbidden().empty());
  }
  SECTION("not after a user has released it, or has asked for it") {
    s.repair.status.released = "yes";
    CHECK(s.forbidden().empty());
    s.repair.status.released = {};
    s.repair.spec.requested_by = "ill";
    CHECK(s.forbidden().empty());
  }
  SECTION("only until the Machine has carried out an order") {
    s.repair.status.orders = 1;
    CHECK(s.forbidden() == reason::repaired_too_often);
    s.repair.status.history = s.repairs[0].status.history;
    CHECK(s.forbidden().empty());
  }
}

TEST_CASE("a machine is replaced only if its set makes another one, and a Host is free for it", "[repair]") {
  HoldScene s;
  CHECK(s.not_replaced().empty());
  SECTION("without a set") {
    s.machine(0).metadata.owner_references.clear();
    CHECK(s.not_replaced() == reason::not_replaceable);
  }
  SECTION("protected") {
    s.machine(0).metadata.annotations.set(api::annotation::delete_protection, "Always");
    CHECK(s.not_replaced() == reason::not_replaceable);
  }
  SECTION("bound to its Host") {
    s.machine(0).spec.host_name = "h";
    CHECK(s.not_replaced() == reason::not_replaceable);
  }
  SECTION("only Hosts that the set's hostSelector selects count") {
    s.sets[0].spec.template_.spec.host_selector = api::LabelSelector{.match_labels = {{"endstate.dev/idc", "north"}}};
    s.spare_hosts.resize(2);
    CHECK(s.not_replaced() == reason::no_spare_host);
    s.spare_hosts[0].spec.hardware.idc = "north";
    CHECK(s.not_replaced().empty());
    s.add_running(4);
    s.repairs.back().status.order->step = Step::replace;
    CHECK(s.not_replaced() == reason::no_spare_host);
  }
  SECTION("no free Host") {
    s.free_hosts = 0;
    CHECK(s.not_replaced() == reason::no_spare_host);
  }
  SECTION("the free Host is for another replacement") {
    s.free_hosts = 1;
    s.add_running(4);
    s.repairs.back().status.order->step = Step::replace;
    CHECK(s.not_replaced() == reason::no_spare_host);
  }
  SECTION("the free Host is for a replacement in another Cluster of the namespace") {
    s.free_hosts = 1;
    CHECK(s.not_replaced().empty());
    s.promised_hosts = 1;
    CHECK(s.not_replaced() == reason::no_spare_host);
  }
  SECTION("too many are quarantined") {
    api::Condition quarantined;
    quarantined.type = api::condition::quarantined;
    quarantined.status = api::ConditionStatus::true_;
    s.hosts[3].status.conditions = {quarantined};  // 5% of 16 are at least 1
    CHECK(s.not_replaced() == reason::too_many_quarantined);
    s.hosts[0].status.conditions = {quarantined};  // its own: the order that followed wasn't written
    CHECK(s.not_replaced().empty());
  }
}
