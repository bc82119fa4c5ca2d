// What an edit of a budget, a lost status and a cordon mean for permits that were given, and for the next ones.
#include <catch2/catch.hpp>

#include "controllers/guard/testing.hpp"

using namespace endstate;
using namespace endstate::guard;
using namespace endstate::guard::testing;

namespace {

std::vector<PermitRequest> for_first(World& w, std::size_t n, std::string_view operation = api::operation::machine_update) {
  std::vector<PermitRequest> out;
  for (std::size_t i = 0; i < n; ++i) out.push_back(w.ask(*w.machines[i], operation));
  return out;
}

long granted_of(World& w, const std::vector<PermitRequest>& requests) {
  const auto verdicts = w.decide(requests);
  return std::count_if(verdicts.begin(), verdicts.end(), [](const auto& v) { return std::holds_alternative<Granted>(v); });
}

void cordon(api::Machine& m) {
  reconcile::set_condition(m.status.conditions, {.type = api::condition::cordoned, .status = ConditionStatus::true_, .reason = "Cordoned"},
                           start);
}

}  // namespace

TEST_CASE("a permit whose lock isn't taken holds only while the budgets allow it", "[guard][edits]") {
  World w;
  w.fleet(10);
  auto& b = w.budget();
  auto& l = w.limit(b);
  l.windows = {{3600s, 5}};
  const auto four = for_first(w, 4);
  REQUIRE(granted_of(w, four) == 4);
  long left = 2;
  SECTION("nothing has changed") {
    const auto before = w.ledger;
    CHECK(granted_of(w, four) == 4);
    CHECK(w.ledger == before);
    left = 4;
  }
  SECTION("a lower window") { l.windows[0].max = 2; }
  SECTION("a lower maxConcurrent") { l.max_concurrent = IntOrPercent{2, false}; }
  SECTION("a lower maxUnavailable") { b.spec.max_unavailable = IntOrPercent{2, false}; }
  SECTION("another budget") { w.limit(w.budget("c")).windows = {{600s, 2}}; }
  SECTION("a freeze") {
    b.spec.schedules = {
        {.name = "freeze", .type = api::ScheduleType::deny, .cron = "* * * * *", .duration = 3600s, .operations = l.operations}};
    left = 0;
  }
  SECTION("a budget that can't be read") {
    w.unreadable = {{"c", "it can't be decoded"}};
    left = 0;
  }
  SECTION("what has its lock goes on") {
    for (std::size_t i = 0; i < 3; ++i) w.begin(*w.machines[i], four[i]);
    l.windows[0].max = 0;
    left = 3;
  }
  CHECK(granted_of(w, four) == left);
  CHECK(granted_of(w, four) == left);
}

TEST_CASE("a freeze doesn't take back the permit for a rollback", "[guard][edits]") {
  World w;
  w.fleet(2);
  const auto back = for_first(w, 2, api::operation::machine_rollback);
  REQUIRE(granted_of(w, back) == 2);
  w.limit(w.budget(), api::BudgetOperation::machine_rollback).windows = {{3600s, 0}};
  CHECK(granted_of(w, back) == 2);
}

TEST_CASE("an edit of a limit doesn't forget what has begun in its window", "[guard][edits]") {
  World w;
  w.fleet(5);
  auto& b = w.budget();
  auto& l = w.limit(b);
  l.windows = {{3600s, 2}};
  l.scope = GENERATE(api::LimitScope::cluster, api::LimitScope::failure_domain);
  REQUIRE(granted_of(w, for_first(w, 2)) == 2);
  w.end(*w.machines[0]);
  w.end(*w.machines[1]);
  w.now += 600s;
  std::string next = "b WindowFull";
  SECTION("a longer window") { l.windows[0].duration = 7200s; }
  SECTION("a shorter one that they are still in") { l.windows[0].duration = 1800s; }
  SECTION("a second one") { l.windows = {{3600s, 9}, {86'400s, 2}}; }
  SECTION("the scope left out") { l.scope.reset(); }
  SECTION("the budget deleted, and restored without its status") {
    const auto kept = std::exchange(w.budgets, {});
    REQUIRE(w.one(w.ask(*w.machines[4], api::operation::machine_delete)) == "granted");
    w.budgets = kept;
  }
  SECTION("one that they have left") {
    l.windows[0].duration = 120s;
    next = "granted";
  }
  SECTION("a higher maximum") {
    l.windows[0].max = 3;
    next = "granted";
  }
  CHECK(w.one(w.ask(*w.machines[2])) == next);
}

TEST_CASE("an open breaker stays open when the budget loses its status, or for a while its breaker", "[guard][edits]") {
  World w;
  w.fleet(3);
  auto& b = w.budget();
  const api::Breaker rule{.failures = api::FailureLimit{0, 600s}};
  b.spec.breaker = rule;
  REQUIRE(w.one(w.ask(*w.machines[0])) == "granted");
  REQUIRE(w.one(w.ask(*w.machines[1])) == "granted");
  w.end(*w.machines[0], api::operation::machine_update, api::OperationResult::failed);
  CHECK(w.one(w.ask(*w.machines[1])) == "b BreakerOpen");  // also for a permit that was given before
  b.status = {};
  b.spec.breaker.reset();
  REQUIRE(w.one(w.ask(*w.machines[1], api::operation::machine_delete)) == "granted");
  b.spec.breaker = rule;
  CHECK(w.one(w.ask(*w.machines[2])) == "b BreakerOpen");
}

TEST_CASE("a machine that somebody has cordoned is unavailable, and changing it costs nothing more", "[guard][edits]") {
  World w;
  w.fleet(4);
  w.budget().spec.max_unavailable = IntOrPercent{2, false};
  cordon(*w.machines[0]);
  CHECK(w.one(w.ask(*w.machines[0])) == "granted");
  CHECK(w.one(w.ask(*w.machines[1])) == "granted");
  CHECK(w.refusal(w.ask(*w.machines[2])).message == "2 of 4 machines are unavailable, 2 may be");
  cordon(*w.machines[3]);
  CHECK(w.one(w.ask(*w.machines[3])) == "granted");
}
