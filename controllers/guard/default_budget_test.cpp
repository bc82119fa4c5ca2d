#include "controllers/guard/default_budget.hpp"

#include <catch2/catch.hpp>

#include "controllers/guard/testing.hpp"

using namespace endstate;
using namespace endstate::guard;
using namespace endstate::guard::testing;

namespace {

// Asks for the deletion of each machine that has none under way. Returns how many begin.
int delete_all(World& w) {
  int begun = 0;
  for (const auto& m : w.machines) {
    m->metadata.deletion_timestamp = start;
    const auto request = w.ask(*m, api::operation::machine_delete);
    if (m->status.operation || w.one(request) != "granted") continue;
    w.begin(*m, request);
    ++begun;
  }
  return begun;
}

}  // namespace

TEST_CASE("without a budget, three machines or a twentieth are deleted in ten minutes", "[guard]") {
  const auto [machines, most] = GENERATE(table<int, int>({{10, 3}, {79, 3}, {80, 4}, {200, 10}}));
  World w;
  w.fleet(machines);
  CHECK(delete_all(w) == most);
  const auto refusal = w.refusal(w.ask(*w.machines.back(), api::operation::machine_delete));
  CHECK(refusal.reason == "WindowFull");
  CHECK_THAT(refusal.message, Catch::Contains("a ChangeBudget with a window for MachineDelete"));
  w.now += 9min;
  CHECK(delete_all(w) == 0);
  w.now += 2min;
  CHECK(delete_all(w) == most);
}

TEST_CASE("only a window for the deletions of the whole cluster replaces the default", "[guard]") {
  World w;
  w.fleet(10);
  auto& limit = w.limit(w.budget(), api::BudgetOperation::machine_delete);
  limit.windows = {{600s, 7}};
  SECTION("such a window") { CHECK(delete_all(w) == 7); }
  SECTION("a window for updates") {
    limit.operations = {api::BudgetOperation::machine_update};
    CHECK(delete_all(w) == 3);
  }
  SECTION("a window for each rack") {
    limit.scope = api::LimitScope::failure_domain;
    CHECK(delete_all(w) == 3);
  }
  SECTION("a limit on concurrency") {
    limit.windows.clear();
    limit.max_concurrent = IntOrPercent{8, false};
    CHECK(delete_all(w) == 3);
  }
}

TEST_CASE("machines that have never served neither count as deletions nor raise the default", "[guard]") {
  World w;
  for (int i = 0; i < 100; ++i) w.machine(State::fresh);
  w.fleet(10);
  CHECK(delete_all(w) == 103);
}

TEST_CASE("the loss of the ledger doesn't empty the default's window", "[guard]") {
  World w;
  w.fleet(10);
  w.distrust = Distrust{"LedgerMissing", "it was missing"};
  w.decide({});
  CHECK(delete_all(w) == 0);
  w.now += 11min;
  CHECK(delete_all(w) == 3);
}

TEST_CASE("only the confirmed deletion of a Cluster lifts the default, and the limits of its own budget", "[guard]") {
  World w;
  w.fleet(10);
  auto& meta = w.object->metadata;
  meta.deletion_timestamp = start;
  meta.annotations.set(api::annotation::confirm_delete, cluster_uid);
  const auto budget_named = [&](const std::string& name) {
    auto& budget = w.budget(name);
    budget.spec.cluster_selector.match_labels.set("endstate.dev/change-budget", name);
    w.limit(budget, api::BudgetOperation::machine_delete).windows = {{600s, 2}};
  };
  SECTION("the default") { CHECK(delete_all(w) == 10); }
  SECTION("its own budget") {
    budget_named(own_budget_name(meta.key()));
    CHECK(delete_all(w) == 10);
  }
  SECTION("another budget") {
    budget_named("all");
    CHECK(delete_all(w) == 2);
  }
  SECTION("a confirmation that a manifest can have") {
    meta.annotations.set(api::annotation::confirm_delete, "true");
    CHECK(delete_all(w) == 3);
  }
  SECTION("a Cluster that isn't deleted") {
    meta.deletion_timestamp.reset();
    CHECK(delete_all(w) == 3);
  }
}
