#include "controllers/repair/workflow.hpp"

#include <catch2/catch.hpp>
#include <limits>
#include <set>
#include <string>
#include <utility>

#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;
using namespace std::chrono_literals;
using api::OperationResult, api::RepairPhase, api::StepResult;
namespace reason = api::reason;

namespace {

// One Repair with its Machine. Each pass stores the status, and an order that is due is given unless the test holds it.
struct Patient {
  api::Repair repair;
  api::RepairRule rule;  // as the policy has it now
  api::Machine machine = machine_of("m");
  api::Host host = host_for(machine);
  std::vector<api::BlindGap> gaps;
  WallTime now = epoch + std::chrono::hours(100);
  bool exists = true;
  std::optional<api::BlockedBy> held_by;
  std::vector<Note> notes;                         // of the last pass
  std::optional<std::chrono::microseconds> again;  // the same

  explicit Patient(std::vector<api::WorkflowStep> workflow) {
    machine.status.signs = {sign_of("Ill", now - 100s)};
    repair.metadata.name = "m-1";
    repair.metadata.uid = "12345678-90ab";
    repair.spec.subject = {.kind = api::RepairSubjectKind::machine, .name = "m", .uid = machine.metadata.uid};
    repair.spec.rule = "ill";
    repair.spec.signs = machine.status.signs;
    repair.spec.workflow = std::move(workflow);
  }
  const api::RepairStatus& status() const { return repair.status; }
  std::string held() const { return status().blocked_by ? status().blocked_by->reason.str() : ""; }
  std::string order() const { return status().order ? status().order->id.str() : ""; }

  void pass() {
    const Case c{.repair = repair, .machine = exists ? &machine : nullptr, .host = &host, .gaps = gaps, .now = now, .rule = &rule};
    auto progress = advance(c);
    while (progress.due) {
      if (held_by)
        hold(c, progress, *held_by);
      else
        give_order(c, progress);
    }
    notes = progress.notes;
    again = progress.again;
    repair.status = progress.status;
    if (status().phase == RepairPhase::held) REQUIRE(status().blocked_by);
    REQUIRE(status().conditions.size() == 3);
    REQUIRE(reconcile::is_true(status().conditions, "Stalled") == (status().phase == RepairPhase::needs_human));
  }
  void pass_after(std::chrono::seconds time) {
    now += time;
    pass();
  }
  // The Node gets the taint that the Repair has ordered.
  void isolate() {
    REQUIRE(order() == "12345678-isolate");
    report(machine, api::condition::isolated, now);
    pass();
  }
  // The machine loop takes the order.
  void take() {
    api::Operation op{.id = "g", .type = api::OperationType::repair, .owner = endstate::repair_owner, .revision = status().order->id};
    op.start_time = now;
    op.step = status().order->step;
    machine.status.operation = op;
    machine.status.blocked_by.reset();
  }
  void end(OperationResult result, std::string_view message = {}) {
    api::LastOperation last;
    last.revision = machine.status.operation->revision;
    last.result = result;
    last.message = message;
    last.start_time = machine.status.operation->start_time;
    last.end_time = now;
    machine.status.last_operation = last;
    machine.status.operation.reset();
  }
  // The machine loop ends the order without a beginning, because nobody can carry it out.
  void refuse(std::string_view why) {
    auto& last = machine.status.last_operation.emplace();
    last.revision = status().order->id;
    last.result = OperationResult::failed;
    last.reason = why;
    last.start_time = last.end_time = now;
  }
  void annotate(std::string_view key, std::string_view value) { repair.metadata.annotations.set(key, value); }
};

}  // namespace

TEST_CASE("a repair from the first order to the end", "[repair]") {
  Patient p({step_of(Step::reboot)});
  p.pass();
  CHECK(p.status().phase == RepairPhase::held);
  CHECK(p.order() == "12345678-1");
  CHECK(p.held() == reason::repairing);
  CHECK(p.status().start_time == p.now - 100s);
  CHECK(p.status().locate_time == p.now);
  CHECK(p.status().step == Step::reboot);
  REQUIRE(p.notes.size() == 1);
  CHECK(p.notes[0].text == "Reboot is ordered, try 1 of 1");

  p.machine.status.blocked_by = api::BlockedBy{.kind = "ChangeBudget", .name = "b", .reason = "WindowFull", .message = "2 of 2"};
  p.pass_after(1h);  // the time that the step may take doesn't run
  CHECK(p.held() == "WindowFull");
  CHECK(p.order() == "12345678-1");
  CHECK(p.status().order->start_time == WallTime{});

  p.take();
  const auto began = p.now;
  p.pass_after(1s);
  CHECK(p.status().phase == RepairPhase::running);
  CHECK(p.held().empty());
  CHECK(p.status().order->start_time == began);
  p.machine.status.signs.clear();  // not before the order has ended
  p.pass_after(100s);
  CHECK(p.status().phase == RepairPhase::running);

  p.end(OperationResult::succeeded);
  p.machine.status.signs = {sign_of("Ill", p.now)};
  p.pass();
  CHECK(p.status().phase == RepairPhase::running);
  CHECK(p.status().order->end_time == p.now);
  CHECK(p.status().well_time == WallTime{});
  p.machine.status.signs = {sign_of("Other", p.now)};
  p.pass_after(10s);
  const auto well = p.now;
  CHECK(p.status().well_time == well);
  CHECK(p.again == 60s);
  p.pass_after(59s);
  CHECK(p.status().phase == RepairPhase::running);
  p.pass_after(1s);
  CHECK(p.status().phase == RepairPhase::recovered);
  CHECK(p.status().end_time == p.now);
  CHECK(p.status().well_time == well);
  CHECK_FALSE(p.status().order);
  REQUIRE(p.status().history.size() == 1);
  CHECK(p.status().history[0].result == StepResult::succeeded);
  const auto last = p.status();
  p.machine.status.signs = {sign_of("Ill", p.now)};
  p.pass_after(1h);
  CHECK(p.status() == last);  // an ended Repair doesn't change
}

TEST_CASE("a step is tried again after a backoff, and then the next one follows", "[repair]") {
  auto first = step_of(Step::restart_service, 3);
  first.slot = "kubelet";
  first.backoff = 30s;
  Patient p({first, step_of(Step::reboot)});
  const auto fail = [&] {
    p.take();
    p.pass_after(1s);
    p.end(OperationResult::failed, "no such unit");
    p.pass();
  };
  p.pass();
  CHECK(p.status().order->slot == "kubelet");
  fail();
  CHECK(p.order().empty());
  CHECK(p.held() == reason::repair_request_failed);
  CHECK(p.status().attempt == 1);
  CHECK(p.again == 30s);
  p.pass_after(29s);
  CHECK(p.order().empty());
  p.pass_after(1s);
  CHECK(p.order() == "12345678-2");
  fail();
  CHECK(p.again == 60s);  // doubled
  p.pass_after(60s);
  SECTION("a lost host counts as a failure") {
    p.take();
    p.end(OperationResult::lost);
    p.pass();
    CHECK(p.status().position == 1);
    CHECK(p.order() == "12345678-4");
  }
  SECTION("signs that stay end a try at its time") {
    p.take();
    p.end(OperationResult::succeeded);
    p.pass_after(599s);
    CHECK(p.order() == "12345678-3");
    p.pass_after(1s);
    CHECK(p.status().history.back().result == StepResult::timed_out);
    CHECK(p.status().step == Step::reboot);
    CHECK(p.order() == "12345678-4");
  }
}

TEST_CASE("a superseded order is given again, and that is no try", "[repair]") {
  Patient p({step_of(Step::reboot)});
  p.pass();
  p.take();
  p.pass_after(1s);
  p.end(OperationResult::superseded);
  p.held_by = blocked_by("Machine", "m", reason::revision_judged, "a rollback is in progress");
  p.pass();
  CHECK(p.status().phase == RepairPhase::held);
  CHECK(p.held() == reason::revision_judged);
  CHECK(p.status().attempt == 0);
  CHECK(p.status().history.empty());
  p.held_by.reset();
  p.pass();
  CHECK(p.order() == "12345678-2");
}

TEST_CASE("an order that the Machine hasn't begun is taken back if the signs have gone or something holds it", "[repair]") {
  const auto step = GENERATE(values<Step>({Step::reboot, Step::replace}));
  INFO(reconcile::name_of(step));
  Patient p({step_of(step)});
  p.pass();
  REQUIRE(p.order() == "12345678-1");
  SECTION("the signs have gone") {
    const auto signs = std::exchange(p.machine.status.signs, {});
    p.pass_after(1s);
    CHECK(p.order().empty());
    p.machine.status.signs = signs;
  }
  SECTION("it is held") {
    p.held_by = blocked_by("RepairPolicy", "p", reason::observe_only, "it has the mode Observe");
    p.pass_after(1s);
    CHECK(p.order().empty());
    CHECK(p.held() == reason::observe_only);
    p.held_by.reset();
  }
  CHECK(p.status().phase == RepairPhase::held);
  CHECK(p.status().history.empty());
  CHECK(may_begin_late(p.repair, p.machine, p.now + 59s));
  CHECK_FALSE(may_begin_late(p.repair, p.machine, p.now + 60s));
  p.pass_after(1s);
  CHECK(p.order() == "12345678-2");
}

TEST_CASE("if the Machine begins an order just when that is taken back, the order stands, and the step isn't done twice", "[repair]") {
  Patient p({step_of(Step::reboot)});
  p.pass();
  p.take();
  const auto begun = std::exchange(p.machine.status.operation, std::nullopt);  // the cache doesn't have it yet
  p.held_by = blocked_by("RepairPolicy", "p", reason::observe_only, "it has the mode Observe");
  p.pass();
  REQUIRE(p.order().empty());
  p.held_by.reset();
  p.machine.status.operation = begun;
  p.pass_after(10s);
  CHECK(p.order() == "12345678-1");
  CHECK(p.status().phase == RepairPhase::running);
  p.end(OperationResult::succeeded);
  p.pass_after(20s);
  CHECK(p.order() == "12345678-1");  // the signs need some time to go
  p.machine.status.signs.clear();
  p.pass();
  p.pass_after(60s);
  CHECK(p.status().phase == RepairPhase::recovered);
  CHECK(p.status().orders == 1);
  REQUIRE(p.status().history.size() == 1);
  CHECK(p.status().history[0].start_time == begun->start_time);
}

TEST_CASE("a Repair whose signs have gone doesn't end while the Machine carries out an order that was taken back", "[repair]") {
  Patient p({step_of(Step::reboot)});
  p.pass();
  p.take();
  const auto begun = std::exchange(p.machine.status.operation, std::nullopt);  // the cache doesn't have it yet
  p.machine.status.signs.clear();
  p.pass();
  REQUIRE(p.order().empty());
  p.machine.status.operation = begun;
  p.pass_after(100s);
  CHECK(p.status().phase == RepairPhase::running);
  p.end(OperationResult::succeeded);
  p.pass();
  p.pass();
  CHECK(p.status().phase == RepairPhase::recovered);
}

TEST_CASE("an order that has ended isn't revived by an outdated view of the Machine", "[repair]") {
  Patient p({step_of(Step::reboot, 2)});
  p.pass();
  p.take();
  p.pass_after(1s);
  const auto at_work = p.machine;
  p.end(OperationResult::failed);
  p.pass_after(1s);
  const auto stored = p.status();
  REQUIRE_FALSE(stored.order);  // it is tried again in a moment
  const auto newest = std::exchange(p.machine, at_work);
  p.pass_after(1s);
  CHECK(p.status() == stored);
  p.machine = newest;
  p.pass_after(30s);
  CHECK(p.order() == "12345678-2");
}

TEST_CASE("if the set deletes the Machine just when the order to replace it is taken back, that order stands", "[repair]") {
  const bool by_set = GENERATE(true, false);  // a user deletes it otherwise, and then its Host isn't in quarantine
  Patient p({step_of(Step::replace)});
  p.pass();
  p.held_by = blocked_by("RepairPolicy", "p", reason::observe_only, "it has the mode Observe");
  p.pass_after(1s);
  REQUIRE(p.order().empty());
  api::Condition quarantined;
  quarantined.type = api::condition::quarantined;
  quarantined.status = api::ConditionStatus::true_;
  quarantined.reason = reason::quarantined;
  if (by_set) p.host.status.conditions = {quarantined};
  p.machine.metadata.deletion_timestamp = p.now;
  p.pass_after(1s);
  CHECK(p.order() == (by_set ? "12345678-1" : ""));
  CHECK(p.status().phase == (by_set ? RepairPhase::running : RepairPhase::held));
  p.exists = false;
  p.pass_after(60s);
  CHECK(p.status().phase == (by_set ? RepairPhase::replaced : RepairPhase::cancelled));
}

TEST_CASE("after a step that heals nothing, the next one follows at once, and after one for a person when that is done", "[repair]") {
  SECTION("Isolate and Reopen set a flag, and the next step follows at once") {
    Patient p({step_of(Step::isolate), step_of(Step::reboot), step_of(Step::reopen), step_of(Step::escalate)});
    p.held_by = blocked_by("RepairPolicy", "p", reason::observe_only, "it has the mode Observe");
    p.pass();
    CHECK_FALSE(p.status().isolated);  // a Node that takes no new pods is touched
    p.held_by.reset();
    p.pass();
    p.isolate();
    CHECK(p.status().isolated);
    CHECK(p.status().order->step == Step::reboot);
    p.take();
    p.end(OperationResult::failed);
    p.pass();
    CHECK_FALSE(p.status().isolated);
    CHECK(p.status().phase == RepairPhase::needs_human);
    CHECK(p.held() == reason::escalated);
  }
  SECTION("Evict heals nothing, so the next step follows when it ends") {
    Patient p({step_of(Step::evict), step_of(Step::reboot)});
    p.pass();
    p.take();
    p.end(OperationResult::succeeded);
    p.pass();
    CHECK(p.status().order->step == Step::reboot);
    CHECK(p.order() == "12345678-2");
  }
  SECTION("HardwareRepair calls a person, and release goes on with the next step") {
    Patient p({step_of(Step::hardware_repair), step_of(Step::reboot)});
    p.pass();
    CHECK(p.status().phase == RepairPhase::needs_human);
    CHECK(p.held() == reason::hardware_repair_wanted);
    CHECK(p.status().blocked_by->kind == "Host");
    REQUIRE(p.notes.size() == 1);
    CHECK(p.notes[0].warning);
    p.pass_after(48h);
    CHECK(p.notes.empty());
    p.annotate(api::annotation::release, "new disk");
    p.pass();
    CHECK(p.status().order->step == Step::reboot);
    p.take();
    p.end(OperationResult::failed);
    p.pass();
    CHECK(p.held() == reason::workflow_exhausted);
    p.pass();
    CHECK(p.status().phase == RepairPhase::needs_human);  // the same text isn't carried out twice
    p.annotate(api::annotation::release, "once more");
    p.pass();
    CHECK(p.held() == reason::hardware_repair_wanted);  // it begins again
  }
}

TEST_CASE("a Repair is held for 24 hours at most", "[repair]") {
  Patient p({step_of(Step::reboot), step_of(Step::reinstall)});
  p.held_by = blocked_by("Cluster", "blue", reason::scope_suspected, "7 of 20 are ill");
  p.pass();
  const auto since = p.status().blocked_by->since;
  const auto stored = p.status();
  p.held_by->message = "8 of 20 are ill";
  p.pass_after(29s);
  CHECK(p.status() == stored);  // other numbers are written twice a minute at most
  p.pass_after(1s);
  p.held_by->message = "9 of 20 are ill";
  p.pass_after(29s);
  CHECK(p.status().blocked_by->message == "8 of 20 are ill");
  p.pass_after(1h - 59s);
  CHECK(p.status().blocked_by->message == "9 of 20 are ill");
  CHECK(p.status().blocked_by->since == since);
  p.held_by = blocked_by("RepairPolicy", "p", reason::repairs_limited, "2 are being repaired");
  p.pass_after(1h);
  CHECK(p.status().blocked_by->since == since + 2h);
  CHECK(p.again == 22h);
  SECTION("by limits") {
    p.pass_after(22h);
    CHECK(p.status().phase == RepairPhase::needs_human);
    CHECK(p.held() == reason::held_too_long);
    p.held_by.reset();
    p.annotate(api::annotation::release, "go on");
    p.pass();
    CHECK(p.status().order->step == Step::reboot);  // it never had its turn
  }
  SECTION("before the Machine had a Repair") {
    p.held_by->since = p.now - 24h;
    p.pass();
    CHECK(p.held() == reason::held_too_long);
  }
  SECTION("by the guard") {
    p.held_by.reset();
    p.pass();
    p.pass_after(22h);
    CHECK(p.held() == reason::held_too_long);
    CHECK_FALSE(p.status().order);
  }
}

TEST_CASE("while nobody can say whether an alert still fires, no step follows and no person is called, for 24 hours", "[repair]") {
  const auto next = GENERATE(values<Step>({Step::reopen, Step::hardware_repair, Step::escalate}));
  INFO(reconcile::name_of(next));
  Patient p({step_of(Step::reboot), step_of(next)});
  p.machine.status.signs = p.repair.spec.signs = {sign_of("DiskSlow", p.now - 100s, api::SignSource::alert)};
  p.pass();
  p.take();
  p.pass_after(60s);
  p.end(OperationResult::succeeded);
  auto& alert = p.machine.status.signs.front();
  alert.status = api::ConditionStatus::unknown;
  p.pass();
  CHECK(p.status().phase == RepairPhase::running);
  p.pass_after(600s);  // the time of the reboot is over
  CHECK(p.held() == reason::not_reachable);
  CHECK(p.status().phase == RepairPhase::held);
  CHECK(p.status().position == 1);
  CHECK(p.notes.empty());
  SECTION("it has ended") {
    p.machine.status.signs.clear();
    p.pass_after(23h);
    p.pass_after(60s);
    CHECK(p.status().phase == RepairPhase::recovered);
  }
  SECTION("it still fires") {
    alert.status = api::ConditionStatus::true_;
    p.pass_after(23h);
    CHECK(p.status().phase == RepairPhase::needs_human);
    CHECK_FALSE(p.held() == reason::held_too_long);
  }
  SECTION("nobody can say it for a day") {
    p.pass_after(24h);
    CHECK(p.status().phase == RepairPhase::needs_human);
    CHECK(p.held() == reason::held_too_long);
  }
}

TEST_CASE("signs that go by themselves end a Repair in any open phase, and nothing is ordered meanwhile", "[repair]") {
  Patient p({step_of(Step::reboot)});
  p.held_by = blocked_by("RepairPolicy", "p", reason::observe_only, "it has the mode Observe");
  SECTION("Held") { p.pass(); }
  SECTION("NeedsHuman") {
    p.repair.spec.workflow = {step_of(Step::escalate)};
    p.pass();
    REQUIRE(p.status().phase == RepairPhase::needs_human);
  }
  p.held_by.reset();
  p.machine.status.signs.clear();
  p.pass_after(10s);
  CHECK(p.order().empty());
  p.machine.status.signs = {sign_of("Ill", p.now)};
  p.held_by = blocked_by("RepairPolicy", "p", reason::observe_only, "it has the mode Observe");
  p.pass_after(50s);
  CHECK(p.status().well_time == WallTime{});  // it was only a moment
  p.machine.status.signs.clear();
  p.pass_after(10s);
  p.pass_after(60s);
  CHECK(p.status().phase == RepairPhase::recovered);
}

TEST_CASE("a Repair ends when its Machine is gone, or when a user cancels it", "[repair]") {
  Patient p({step_of(Step::replace)});
  p.pass();
  SECTION("replaced") {
    CHECK(p.held() == reason::repairing);
    p.machine.metadata.deletion_timestamp = p.now;
    p.pass_after(1s);
    CHECK(p.status().phase == RepairPhase::running);
    p.pass_after(1h);  // the deletion has its own limits
    CHECK(p.status().phase == RepairPhase::running);
    p.exists = false;
    p.pass();
    CHECK(p.status().phase == RepairPhase::replaced);
  }
  SECTION("deleted by somebody else") {
    p.repair.status.order->step = Step::reboot;
    p.exists = false;
    p.pass();
    CHECK(p.status().phase == RepairPhase::cancelled);
  }
  SECTION("cancelled") {
    p.repair.status.isolated = true;
    p.annotate(api::annotation::cancel, "");
    p.pass();
    CHECK(p.status().phase == RepairPhase::cancelled);
    CHECK_FALSE(p.status().order);
    CHECK_FALSE(p.status().isolated);
  }
}

TEST_CASE("a Repair has treated its Machine if that has begun a step, also if the Repair was cancelled then", "[repair]") {
  Patient p({step_of(Step::isolate), step_of(Step::reboot)});
  p.pass();
  p.isolate();
  REQUIRE(p.status().order);
  auto result = StepResult::skipped;
  SECTION("the guard never permitted the order") {}
  SECTION("the Machine has begun, and no pass has seen that yet") {
    p.take();
    if (GENERATE(false, true)) p.end(OperationResult::succeeded);
    result = StepResult::none;
  }
  SECTION("the Machine is at work") {
    p.take();
    p.pass();
    result = StepResult::none;
  }
  SECTION("the Machine has done it") {
    p.take();
    p.end(OperationResult::succeeded);
    p.pass();
    result = StepResult::succeeded;
  }
  p.annotate(api::annotation::cancel, "");
  p.pass();
  REQUIRE(p.status().phase == RepairPhase::cancelled);
  CHECK(p.status().history.back().result == result);
  CHECK(has_treated(p.repair) == (result != StepResult::skipped));
}

TEST_CASE("an order that nobody could carry out is no repair of the Machine", "[repair]") {
  const auto why = GENERATE(values<std::string_view>({reason::no_bmc, reason::agent_silent}));
  Patient p({step_of(Step::reboot), step_of(Step::escalate)});
  p.pass();
  auto result = StepResult::skipped;
  SECTION("it never began") { p.refuse(why); }
  SECTION("it had begun before that was found") {
    p.take();
    p.pass_after(1s);
    p.end(OperationResult::failed);
    p.machine.status.last_operation->reason = why;
    result = StepResult::failed;
  }
  p.pass_after(1s);
  CHECK(p.held() == reason::escalated);
  REQUIRE(p.status().history.size() == 1);
  CHECK(p.status().history[0].result == result);
  CHECK(has_treated(p.repair) == (result == StepResult::failed));
}

TEST_CASE("a released Repair tries the step that only waited: otherwise the host would reboot under its pods", "[repair]") {
  Patient p({step_of(Step::evict), step_of(Step::reboot)});
  SECTION("a limit holds it") {
    p.held_by = blocked_by("RepairPolicy", "p", reason::repaired_lately, "the last repair ended a minute ago");
    p.pass();
    REQUIRE(p.held() == reason::repaired_lately);
    p.held_by.reset();
  }
  SECTION("the guard permits nothing") {
    p.pass();
    p.machine.status.blocked_by = api::BlockedBy{.kind = "ChangeBudget", .name = "b", .reason = "ScheduleClosed", .message = "evenings"};
    p.pass_after(1s);
    REQUIRE(p.held() == "ScheduleClosed");
  }
  p.annotate(api::annotation::release, "now");
  p.pass_after(1s);
  CHECK(p.order() == "12345678-1");  // the same one: the Machine may begin it at this moment
  CHECK(p.status().step == Step::evict);
  CHECK(p.status().history.empty());
}

TEST_CASE("whatever somebody writes into the numbers of the status, the order goes on, and no id is used twice", "[repair]") {
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  const auto number = GENERATE(values<std::int64_t>({99, most, -1, -most}));
  INFO(number);
  Patient p({step_of(Step::reboot, 2)});
  p.pass();
  p.repair.status.position = p.repair.status.attempt = p.repair.status.orders = number;
  p.repair.status.phase_time = {};
  p.pass_after(1s);
  CHECK(p.status().phase == RepairPhase::held);
  CHECK(p.order() == "12345678-1");
  p.take();
  p.pass_after(1s);
  p.end(OperationResult::failed);
  p.pass_after(1s);
  REQUIRE(p.status().history.size() == 1);
  CHECK(p.status().history[0].step == Step::reboot);
  p.pass_after(30s);
  if (number > 0)
    CHECK(p.held() == reason::workflow_exhausted);
  else
    CHECK_FALSE(p.order() == "12345678-1");
}

TEST_CASE("whatever somebody writes into the count of orders, each order gets an id of its own", "[repair]") {
  const auto number =
      GENERATE(values<std::int64_t>({std::numeric_limits<std::int64_t>::max(), std::numeric_limits<std::int32_t>::max(), -1}));
  INFO(number);
  Patient p({step_of(Step::reboot, 3)});
  p.pass();
  p.repair.status.orders = number;
  std::set<std::string> ids;
  for (int i = 0; i < 3; ++i) {
    REQUIRE(p.status().order);
    ids.insert(p.status().order->id.str());
    p.take();
    p.pass_after(1s);
    p.end(OperationResult::failed);
    p.pass_after(1s);
    p.pass_after(120s);
  }
  CHECK(ids.size() == 3);
}

TEST_CASE("a step that this version doesn't know calls a person", "[repair]") {
  Patient p({step_of(static_cast<Step>(200)), step_of(Step::reboot)});
  p.pass();
  CHECK(p.status().phase == RepairPhase::needs_human);
  p.annotate(api::annotation::release, "go on");
  p.pass();
  CHECK(p.status().step == Step::reboot);
}

TEST_CASE("an order that the status doesn't have yet is waited for, and no id is used twice", "[repair]") {
  Patient p({step_of(Step::reboot)});
  p.pass();
  p.take();
  const auto newer = p.status();
  p.repair.status = {};  // the cache is older than the write of the order
  p.repair.status.phase_time = newer.phase_time;
  p.repair.status.start_time = newer.start_time;
  p.repair.status.blocked_by = newer.blocked_by;
  p.repair.status.conditions = newer.conditions;
  const auto older = p.status();
  p.pass();
  CHECK(p.status().order == older.order);
  CHECK(p.status().orders == 0);
  p.end(OperationResult::succeeded);
  p.pass();
  CHECK(p.order() == "12345678-2");
}

TEST_CASE("a repair that a user has asked for needs an order, whether the machine is ill or not", "[repair]") {
  Patient p({step_of(Step::reboot)});
  p.repair.spec.requested_by = "true";
  p.repair.spec.signs.clear();
  p.machine.status.signs.clear();
  p.pass();
  REQUIRE(p.order() == "12345678-1");
  p.pass_after(1h);
  CHECK(p.status().phase == RepairPhase::held);
  p.take();
  p.pass_after(30s);
  p.end(OperationResult::succeeded);
  p.pass();
  CHECK(p.status().phase == RepairPhase::running);
  p.pass_after(1s);
  CHECK(p.status().phase == RepairPhase::recovered);
}

TEST_CASE("a repair that a user has asked for ends when the signs go after a try, whatever came of that", "[repair]") {
  const auto result = GENERATE(values<OperationResult>({OperationResult::succeeded, OperationResult::failed, OperationResult::lost}));
  INFO(reconcile::name_of(result));
  Patient p({step_of(Step::reboot), step_of(Step::replace)});
  p.repair.spec.requested_by = "true";
  p.pass();
  p.take();
  p.pass_after(30s);
  p.end(result);
  p.pass();
  p.pass_after(600s);  // the host boots slowly
  REQUIRE(p.status().order);
  REQUIRE(p.status().order->step == Step::replace);
  p.machine.status.signs.clear();
  p.pass_after(10s);
  CHECK_FALSE(p.status().order);
  p.pass_after(60s);
  CHECK(p.status().phase == RepairPhase::recovered);
}

TEST_CASE("a repair that a user has asked for ends when the signs go after a person was called", "[repair]") {
  Patient p({step_of(Step::hardware_repair)});
  p.repair.spec.requested_by = "true";
  p.pass();
  REQUIRE(p.status().phase == RepairPhase::needs_human);
  p.machine.status.signs.clear();
  p.pass_after(10s);
  p.pass_after(60s);
  CHECK(p.status().phase == RepairPhase::recovered);
}

TEST_CASE("a repair without a sign goes on until a step may have been done, and then the machine must be ready", "[repair]") {
  Patient p({step_of(Step::restart_service), step_of(Step::reboot), step_of(Step::replace)});
  p.repair.spec.requested_by = "true";
  p.repair.spec.signs.clear();
  p.machine.status.signs.clear();
  p.pass();
  p.take();
  p.pass_after(100s);
  p.end(OperationResult::failed);
  p.pass();
  REQUIRE(p.status().order);
  CHECK(p.status().order->step == Step::reboot);
  p.take();
  p.machine.status.signs = {sign_of("NodeReady", p.now)};
  p.pass_after(600s);
  p.end(OperationResult::lost);
  p.pass();
  REQUIRE(p.status().order);
  CHECK(p.status().order->step == Step::replace);
  p.machine.status.signs = {sign_of("DiskAlmostFull", p.now)};  // it is ready nevertheless
  p.pass_after(10s);
  CHECK_FALSE(p.status().order);
  p.pass_after(60s);
  CHECK(p.status().phase == RepairPhase::recovered);
}

TEST_CASE("a step isn't judged by OutOfMemory as long as that may tell of what was before its end", "[repair]") {
  Patient p({step_of(Step::restart_service)});
  p.machine.status.signs = p.repair.spec.signs = {sign_of("OutOfMemory", p.now, api::SignSource::agent)};
  p.pass();
  p.take();
  p.pass_after(60s);
  p.end(OperationResult::succeeded);
  p.pass_after(12min - 1s);
  CHECK(p.status().phase == RepairPhase::running);
  SECTION("the sign goes") {
    p.machine.status.signs.clear();
    p.pass();
    p.pass_after(60s);
    CHECK(p.status().phase == RepairPhase::recovered);
  }
  SECTION("it stays") {
    p.pass_after(1s);
    CHECK(p.held() == reason::workflow_exhausted);
  }
  SECTION("there is another sign: that speaks against the step") {
    p.repair.spec.signs.push_back(sign_of("Ill", p.now));
    p.machine.status.signs.push_back(sign_of("Ill", p.now));
    p.pass();
    CHECK(p.held() == reason::workflow_exhausted);
  }
}

TEST_CASE("a repair that a user has asked for doesn't end with the eviction of the pods", "[repair]") {
  const auto last = GENERATE(values<Step>({Step::reboot, Step::hardware_repair}));
  Patient p({step_of(Step::isolate), step_of(Step::evict), step_of(last)});
  p.repair.spec.requested_by = "kernel";
  p.repair.spec.signs.clear();
  p.machine.status.signs.clear();
  p.pass();
  p.isolate();
  REQUIRE(p.order() == "12345678-1");
  p.take();
  p.pass_after(100s);
  p.end(OperationResult::succeeded);
  p.pass();
  REQUIRE(p.status().step == last);
  if (last == Step::reboot) {
    REQUIRE(p.order() == "12345678-2");
    p.take();
    p.end(OperationResult::succeeded);
    p.pass();
  } else {
    CHECK(p.held() == reason::hardware_repair_wanted);
    p.pass_after(1h);
    CHECK(p.status().phase == RepairPhase::needs_human);
    p.annotate(api::annotation::release, "new disk");
  }
  p.pass();
  CHECK(p.status().phase == RepairPhase::recovered);
}

TEST_CASE("Isolate is reported only when the Node has the taint, and until then what refuses it", "[repair]") {
  Patient p({step_of(Step::isolate), step_of(Step::reboot)});
  p.pass();
  auto& by = p.machine.status.blocked_by.emplace();
  by = {.kind = "ChangeBudget", .name = "b", .reason = "ScheduleClosed"};
  p.pass_after(1h);
  CHECK(p.held() == "ScheduleClosed");
  CHECK_FALSE(p.status().isolated);
  CHECK(p.status().history.empty());
  by = {.kind = "Node", .name = "h-m", .reason = reason::node_refused, .message = "a webhook says no", .since = p.now};
  p.pass_after(599s);
  CHECK(p.status().step == Step::isolate);
  p.pass_after(1s);
  CHECK(p.status().history.at(0).result == StepResult::failed);
  CHECK(p.status().step == Step::reboot);
  CHECK_FALSE(p.status().isolated);
}

TEST_CASE("an eviction names the pod that it waits for, and the Repair ends if it was given up because the signs had gone", "[repair]") {
  Patient p({step_of(Step::evict), step_of(Step::reboot)});
  p.pass();
  p.take();
  p.machine.status.blocked_by = api::BlockedBy{.kind = "Pod", .name = "db-0", .reason = "DrainBlocked", .message = "1 pod left"};
  p.pass_after(5s);
  CHECK(p.status().phase == RepairPhase::running);
  CHECK(p.status().blocked_by->name == "db-0");
  p.machine.status.signs.clear();
  p.end(OperationResult::superseded);
  p.pass();
  CHECK(p.order().empty());
  p.pass_after(60s);
  CHECK(p.status().phase == RepairPhase::recovered);
}

TEST_CASE("after an eviction that has left protected pods, a person decides whether the next step follows", "[repair]") {
  auto evict = step_of(Step::evict);
  const bool goes_on = GENERATE(false, true);
  if (goes_on) evict.on_drain_timeout = api::OnDrainTimeout::continue_;
  Patient p({evict, step_of(Step::reboot)});
  p.pass();
  p.take();
  p.end(OperationResult::failed, "1 pod (default/db-0) could not be evicted");
  p.machine.status.last_operation->reason = "DrainBlocked";
  p.pass();
  if (!goes_on) {
    p.pass_after(3600s);
    CHECK(p.status().phase == RepairPhase::needs_human);
    CHECK_THAT(p.status().blocked_by->message.str(), Catch::Contains("default/db-0"));
    CHECK_FALSE(p.status().order);
    p.annotate(api::annotation::release, "go on");
    p.pass();
  }
  REQUIRE(p.status().order);
  CHECK(p.status().order->step == Step::reboot);
}

TEST_CASE("a Reinstall that local volumes have stopped calls a person", "[repair]") {
  Patient p({step_of(Step::reinstall), step_of(Step::replace)});
  p.pass();
  p.take();
  p.end(OperationResult::failed, "it has the local volume of the claim shop/data");
  p.machine.status.last_operation->reason = "LocalVolumes";
  p.pass();
  CHECK(p.status().phase == RepairPhase::needs_human);
  CHECK(p.status().blocked_by->reason == "LocalVolumes");
  CHECK_FALSE(p.status().order);
}

TEST_CASE("after a step a machine is well only if its readiness gates are True", "[repair]") {
  Patient p({step_of(Step::reboot), step_of(Step::escalate)});
  p.pass();
  const bool rebooted = GENERATE(true, false);
  if (rebooted) {
    p.take();
    p.end(OperationResult::succeeded);
  }
  p.machine.status.signs = {sign_of("NodeReady", p.now)};
  p.machine.status.signs[0].status = api::ConditionStatus::false_;
  p.pass();
  p.pass_after(600s);
  CHECK(p.status().phase == (rebooted ? RepairPhase::needs_human : RepairPhase::recovered));  // otherwise the gate gets a case of its own
  if (rebooted)
    CHECK(p.status().blocked_by->message == "the workflow asks for a person here; symptoms: NodeReady=False; steps: Reboot TimedOut");
}

TEST_CASE("a person is told which steps nobody could carry out", "[repair]") {
  Patient p({step_of(Step::reboot), step_of(Step::evict), step_of(Step::hardware_repair)});
  p.machine.status.signs[0].status = api::ConditionStatus::unknown;
  p.pass();
  for (int i = 0; i < 2; ++i) {
    p.refuse(reason::no_bmc);
    p.machine.status.last_operation->message = "no BMC";
    p.pass();
  }
  CHECK(p.status().blocked_by->message ==
        "a person must repair the hardware; symptoms: Ill=Unknown; steps: Reboot Skipped (no BMC), Evict Skipped");
}

TEST_CASE("a longer timeout in the policy holds for the step in progress, and a shorter one for the next case", "[repair]") {
  Patient p({step_of(Step::reboot), step_of(Step::reboot)});
  p.pass();
  p.take();
  p.rule.workflow = {step_of(Step::evict), step_of(Step::reboot, 1, 900s), step_of(Step::reboot, 1, 10s)};
  p.pass_after(1s);
  CHECK(p.status().order->timeout == 900s);
  p.end(OperationResult::succeeded);
  p.pass_after(898s);
  CHECK(p.order() == "12345678-1");
  p.pass_after(1s);
  CHECK(p.order() == "12345678-2");
  CHECK(p.status().order->timeout == 600s);
}

TEST_CASE("who cancels a Repair is warned if its host stays off", "[repair]") {
  Patient p({step_of(Step::reboot)});
  p.pass();
  const bool is_off = GENERATE(true, false);
  if (is_off) p.host.status.bmc = api::BmcStatus{.power = api::PowerState::off, .off_again_time = p.now};
  p.annotate(api::annotation::cancel, "");
  p.pass();
  CHECK(p.notes.back().warning == is_off);
}

TEST_CASE("a Reboot that its Machine has forgotten is ordered again while the host is still off", "[repair]") {
  Patient p({step_of(Step::reboot), step_of(Step::escalate)});
  p.pass();
  const bool is_off = GENERATE(true, false);
  if (is_off) p.host.status.bmc = api::BmcStatus{.power = api::PowerState::off, .off_again_time = p.now};
  p.take();
  p.pass();
  p.machine.status.operation.reset();
  p.pass_after(5s);
  CHECK(p.order() == (is_off ? "12345678-2" : ""));
  CHECK(p.status().phase == (is_off ? RepairPhase::held : RepairPhase::needs_human));
}

TEST_CASE("an acknowledgement is recorded with the time at which it was first read", "[repair]") {
  Patient p({step_of(Step::escalate)});
  p.pass();
  p.annotate(api::annotation::acknowledge, "alice looks at it");
  p.pass_after(10s);
  REQUIRE(p.status().acknowledged);
  const auto time = p.now;
  p.pass_after(10s);
  CHECK(p.status().acknowledged == api::Acknowledgement{.text = "alice looks at it", .time = time});
  p.repair.metadata.annotations.erase(api::annotation::acknowledge);
  p.pass();
  CHECK_FALSE(p.status().acknowledged);
}
