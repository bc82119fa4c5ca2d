// The ledger of a cluster is one object whose lists have a maximum length. It must be storable whatever budgets exist or existed.
#include "controllers/guard/windows/room.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/guard/testing.hpp"
#include "controllers/guard/windows/domain_windows.hpp"

using namespace endstate;
using namespace endstate::guard;
using namespace endstate::guard::testing;

namespace {

// Adds `limits` limits with `windows` windows each. Their durations start at `length`.
void add_windows(World& w, api::ChangeBudget& b, int limits, int windows, std::chrono::seconds length = 3600s,
                 std::optional<api::LimitScope> scope = {}) {
  for (int i = 0; i < limits; ++i) {
    auto& l = w.limit(b);
    l.scope = scope;
    l.operations = {api::BudgetOperation::machine_update, api::BudgetOperation::machine_rollback};
    for (int k = 0; k < windows; ++k) l.windows.push_back({length + std::chrono::seconds(k), 1});
  }
}

}  // namespace

TEST_CASE("budgets get their places in order of their names, and a smaller one may still fit after one that doesn't", "[guard][room]") {
  World w;
  add_windows(w, w.budget("a"), 16, 8);  // 128 windows
  add_windows(w, w.budget("b"), 16, 8);
  add_windows(w, w.budget("c"), 1, 1);
  w.budget("d").spec.breaker = api::Breaker{};
  const Room room({w.budgets.begin(), w.budgets.end()}, 3);
  CHECK_FALSE(room.is_enough());
  CHECK((room.has(LedgerSection::windows, *w.budgets[1]) && room.lack(*w.budgets[1]).empty()));
  CHECK(room.lack(*w.budgets[2]).find("more than 256") != std::string::npos);
  CHECK((room.has(LedgerSection::domain_windows, *w.budgets[2]) && room.lack(*w.budgets[3]).empty()));
  w.budgets.erase(w.budgets.begin());
  CHECK(Room({w.budgets.begin(), w.budgets.end()}, 3).is_enough());
}

TEST_CASE("a budget whose windows don't fit into the ledger blocks forward changes, and doesn't count rollbacks", "[guard][room]") {
  World w;
  w.fleet(3);
  for (const auto* name : {"a", "b", "c"}) add_windows(w, w.budget(name), 16, 8);
  const auto no = w.refusal(w.ask(*w.machines[0]));
  CHECK((no.name == "c" && no.reason == "BudgetTooWide"));
  CHECK(w.one(w.ask(*w.machines[0], api::operation::machine_rollback)) == "granted");
  CHECK(w.ledger.windows.size() == 256);
  CHECK(w.one(w.ask(*w.machines[1], api::operation::machine_delete)) == "granted");  // the limits don't contain this operation
}

TEST_CASE("a permit lists at most 64 limits", "[guard][room]") {
  World w;
  w.fleet(1);
  for (int i = 0; i < 5; ++i) add_windows(w, w.budget("b" + std::to_string(i)), 16, 1);
  CHECK(w.one(w.ask(*w.machines[0])) == "granted");
  CHECK(w.ledger.windows.size() == 80);
  CHECK(w.ledger.grants.at(0).limits.size() == 64);
}

TEST_CASE("unused windows are removed if a budget that was edited needs their room", "[guard][room]") {
  World w;
  w.fleet(9);
  const bool of_domains = GENERATE(false, true);
  const auto scope = of_domains ? std::optional(api::LimitScope::failure_domain) : std::nullopt;
  const int budgets = of_domains ? 1 : 2, limits = of_domains ? 8 : 16;
  for (int i = 0; i < budgets; ++i) w.budget("b" + std::to_string(i));
  for (int edit = 0; edit < 3; ++edit) {
    for (auto& b : w.budgets) {
      b->spec.limits.clear();
      add_windows(w, *b, limits, 8, 3600s + 100s * edit, scope);
      for (auto& l : b->spec.limits)
        for (auto& window : l.windows) window.max = edit + 1;  // the new windows inherit what has begun
    }
    INFO("edit " << edit << (of_domains ? ", of domains" : ""));
    CHECK(w.one(w.ask(*w.machines.at(static_cast<std::size_t>(2 * edit)))) == "granted");
    CHECK(w.one(w.ask(*w.machines.at(static_cast<std::size_t>(2 * edit + 1)))) == "b0 WindowFull");  // the first one was counted
    CHECK(w.ledger.windows.size() <= max_windows);
    CHECK(w.ledger.domain_windows.size() <= max_domain_windows);
  }
}

TEST_CASE("failure domains without machines are removed if existing ones need their room", "[guard][room]") {
  World w;
  add_windows(w, w.budget(), 1, 1, 86'400s, api::LimitScope::failure_domain);
  const auto build = [&](const std::string& where) {
    w.machines.clear();
    for (int i = 0; i < 2'900; ++i) w.machine(State::available, where + std::to_string(i));
  };
  build("old/rack-");
  w.distrust = Distrust{api::reason::ledger_missing, "it was missing"};  // fills the windows of all domains
  w.decide({});
  REQUIRE(w.ledger.domains.size() == 2'900);
  build("new/rack-");
  for (std::size_t i = 0; i < 120; ++i) REQUIRE(w.one(w.ask(*w.machines[i])) == "granted");
  CHECK(w.ledger.domains.size() == 120);
  auto another = w.ask(*w.machines[119]);
  another.subject_uid = "another";
  CHECK_FALSE(w.one(another) == "granted");  // the last machine was counted
}
