// TableWorld simulates the rollout of an in-place package over many machines. It runs the pure plans of machine_set, machine and guard on
// tables in memory, without an API server and in simulated time. So 10,000 machines take seconds, and all writes of the operator are
// counted.
//
//   TableWorld world(10'000);
//   world.change("v1");
//   while (!world.complete()) world.tick();
//   world.writes().total();
//
// It simulates the parts of the runtime on which the number of writes depends: a lock is written before the actions that it permits, a
// status is written when it has differed from the stored one for as long as its plan says, and requests to the guard are batched. Hosts
// take 3 to 12 s for a package and report each state.
#pragma once
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/plan.hpp"
#include "controllers/machine/plan.hpp"
#include "controllers/machine_set/plan.hpp"
#include "e2e/bench/table_rows.hpp"

namespace endstate::bench {

inline constexpr std::chrono::milliseconds tick_length{200};  // the runtime's minimum time between two passes of a key

struct Writes {  // of the operator
  std::int64_t machine_specs = 0, machine_locks = 0, machine_ends = 0, machine_progress = 0, assignments = 0, ledger = 0, set = 0,
               others = 0;
  std::int64_t total() const {
    return machine_specs + machine_locks + machine_ends + machine_progress + assignments + ledger + set + others;
  }
};

class TableWorld {
 public:
  explicit TableWorld(std::size_t machines);

  void change(const std::string& version);  // a user edits the set's template
  void tick();
  bool complete() const;
  double share_updated() const;  // of the machines

  machine_set::MachineSetSnapshot set_snapshot() const;
  guard::GuardSnapshot guard_snapshot() const;
  reconcile::PermitRequest request(std::size_t machine) const;  // for an update to a revision that no machine has
  const Writes& writes() const { return writes_; }
  std::chrono::nanoseconds time() const { return now_.mono - start_.mono; }

 private:
  machine::MachineInput input(const Row& row) const;
  void hosts(Row& row);
  void pass(Row& row);
  void ask();
  void pass_of_set();
  void write(Row& row, const reconcile::Action& action);
  void write_status(Row& row, const reconcile::StatusWrite& status);
  void store_status(Row& row, const std::string& json, bool lock);
  Row& row_of(const reconcile::Text& name) { return rows_[by_name_.at(name)]; }
  reconcile::Text next_version() { return reconcile::Text(std::to_string(++version_)); }

  reconcile::Now now_, start_;
  std::mt19937 random_{1};
  std::uint64_t version_ = 100;
  mutable reconcile::Pool pool_;
  reconcile::Ref<v1alpha1::Cluster> cluster_;
  reconcile::Ref<v1alpha1::MachineSet> set_;
  std::vector<reconcile::Ref<v1alpha1::ChangeBudget>> budgets_;
  std::vector<machine_set::Revision> revisions_;
  v1alpha1::GuardLedgerStatus ledger_;
  std::vector<Row> rows_;
  std::map<reconcile::Text, std::size_t> by_name_;
  std::vector<std::pair<std::size_t, reconcile::PermitRequest>> requests_;
  reconcile::MonoTime set_differs_since_ = reconcile::MonoTime::min();
  Writes writes_;
};

}  // namespace endstate::bench
