#include <catch2/catch.hpp>

#include "controllers/guard/plan.hpp"
#include "controllers/guard/testing.hpp"

using namespace endstate;
using namespace endstate::guard::testing;

TEST_CASE("a machine that has waited keeps to its set's maxUnavailable, also without a budget", "[guard]") {
  const auto operation = GENERATE(api::operation::machine_update, api::operation::machine_rollback);
  World w;
  w.fleet(3);
  const auto& broken = w.machine(State::unavailable);
  w.own(4).rollout.max_unavailable = IntOrPercent{2};
  CHECK(w.one(w.ask(*w.machines[0], operation)) == "granted");
  CHECK(w.one(w.ask(*w.machines[1], operation)) == "web MaxUnavailable");
  CHECK(w.one(w.ask(broken, operation)) == "granted");
  CHECK(w.one(w.ask(*w.machines[0], operation)) == "granted");
  w.machines[2]->status.conditions = broken.status.conditions;
  CHECK(w.one(w.ask(*w.machines[0], operation)) == "web MaxUnavailable");
}

TEST_CASE("a deletion costs availability if the set needs the place", "[guard]") {
  World w;
  w.fleet(4);
  w.budget().spec.max_unavailable = IntOrPercent{1};
  for (const std::size_t i : {0U, 1U}) w.machines[i]->metadata.deletion_timestamp = start;
  const auto deletion = [&](std::size_t i) { return w.one(w.ask(*w.machines[i], api::operation::machine_delete)); };
  SECTION("it is scaled down") {
    w.own(2);
    CHECK((deletion(0) == "granted" && deletion(1) == "granted"));
  }
  SECTION("Recreate replaces them, and a place stays empty until its next machine is in service") {
    w.own(4).rollout.type = api::RolloutType::recreate;
    CHECK(deletion(0) == "granted");
    CHECK(deletion(1) == "b MaxUnavailable");
    w.machines[0]->metadata.deletion_timestamp.reset();
    w.machines[0]->metadata.uid = "successor";
    w.machines[0]->status.node_ref.reset();
    CHECK(deletion(1) == "b MaxUnavailable");
    w.machines[0]->status.node_ref = api::UidRef{};
    CHECK(deletion(1) == "granted");
  }
}

TEST_CASE("a deleted machine whose state is unknown waits like one that serves", "[guard]") {
  World w;
  w.fleet(3);
  w.machine(State::unavailable);
  w.budget().spec.max_unavailable = IntOrPercent{1};
  const bool is_needed = GENERATE(true, false);
  w.own(is_needed ? 4 : 3).rollout.type = api::RolloutType::recreate;
  auto& machine = *w.machines[0];
  machine.metadata.deletion_timestamp = start;
  reconcile::set_condition(machine.status.conditions,
                           {.type = "Ready", .status = api::ConditionStatus::false_, .reason = "PackagesPending"}, start);
  CHECK(w.one(w.ask(machine, api::operation::machine_delete)) == (is_needed ? "b MaxUnavailable" : "granted"));
}

TEST_CASE("a machine whose state is unknown counts as unavailable, and isn't free to change", "[guard]") {
  World w;
  w.fleet(3);
  w.budget().spec.max_unavailable = IntOrPercent{1};
  const bool was_edited = GENERATE(true, false), has_claim = GENERATE_COPY(true, !was_edited);
  const bool by_set = GENERATE(false, true);
  if (by_set) {
    w.budgets.clear();
    w.own(3).rollout.max_unavailable = IntOrPercent{1};
  }
  for (const std::size_t i : {0U, 1U}) {
    w.machines[i]->status = {};
    w.machines[i]->metadata.generation = was_edited ? 2 : 1;
    if (has_claim) w.claim(*w.machines[i], "creation-" + std::to_string(i));
  }
  for (const std::size_t i : {0U, 2U}) CHECK(w.one(w.ask(*w.machines[i])) == (by_set ? "web MaxUnavailable" : "b MaxUnavailable"));
  CHECK(w.one(w.ask(*w.machines[1], api::operation::machine_create)) == "granted");  // its assignment is written again
}
