// The input of the guard's decisions: the budgets, the ledger, and the machines with their operations. Pure data.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/guard/schedule/schedule.hpp"
#include "controllers/guard/trust.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::guard {

// When a refused request should be repeated.
inline constexpr std::chrono::milliseconds soon{2'000};    // an operation that is under way must end first
inline constexpr std::chrono::milliseconds later{30'000};  // a user must act, or time must pass

// A ChangeBudget that this version can't read, and that may select the cluster.
struct UnreadableBudget {
  reconcile::Text name;
  std::string why;
};

class GuardedFleet;  // fleet.hpp

struct GuardSnapshot {
  reconcile::Key cluster;
  std::vector<reconcile::Ref<v1alpha1::ChangeBudget>> budgets;  // those that select the cluster, sorted by name
  std::vector<UnreadableBudget> unreadable;
  const GuardedFleet* fleet = nullptr;                      // null: it is counted from the next five members
  reconcile::Ref<v1alpha1::Cluster> object;                 // null: nothing is known of its control plane
  std::vector<reconcile::Ref<v1alpha1::Machine>> machines;  // of the cluster
  std::vector<reconcile::Ref<v1alpha1::Host>> hosts;        // claimed ones
  std::vector<reconcile::Ref<v1alpha1::HostAssignment>> assignments;
  std::vector<reconcile::Ref<v1alpha1::MachineSet>> sets{};
  v1alpha1::GuardLedgerStatus ledger;
  std::vector<v1alpha1::LedgerChecks> checks;  // the results of breaker.checks that are newer than the ledger
  v1alpha1::LedgerSeen seen;                   // the versions that the reader's caches have reached
  ScheduleCache* schedules = nullptr;          // the results of earlier evaluations; null: none
  std::vector<ZoneFacts> zones;                // of all time zones in the budgets' schedules
  std::optional<Distrust> distrust;            // a reason that the ledger itself doesn't show
  bool own = false;                            // this process wrote the ledger itself, so it is trusted
  bool must_store = false;                     // the ledger is written even if nothing in it changes
  bool break_glass = false;                    // schedules, windows, breakers and maxConcurrent are lifted (docs/operating.md)
  reconcile::Sight sight{.seen = true};        // of the cluster's machines, and of the meta cluster, which has their objects
  std::vector<v1alpha1::BlindGap> gaps;        // times without sight, which don't count for deadlines
  reconcile::WallTime now{};
};

}  // namespace endstate::guard
