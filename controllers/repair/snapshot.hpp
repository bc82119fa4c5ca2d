// RepairSnapshot is everything that is known of one Cluster when its repairs are planned. It is immutable, and observe (loop/loop.cpp)
// fills it. `kubectl endstate repair start --dry-run` and `kubectl endstate diff` of a RepairPolicy fill it, too.
#pragma once
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <unordered_map>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/guard/schedule/schedule.hpp"
#include "controllers/model/rules.hpp"
#include "reconcile/cache/sight.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::repair {

// These are all bounds and waits that no object can set.
inline constexpr std::chrono::seconds sight_settle{90};  // no order for this long after the cluster came into sight
inline constexpr std::chrono::seconds late_begin{60};    // an order that was taken back may still begin: the guard keeps a permit as long
inline constexpr std::chrono::seconds idle_order{60};    // an order that was blocked for this long gives way to others (holds.hpp)
inline constexpr std::chrono::hours held_longest{24};    // a Repair that is Held for this long needs a person
inline constexpr std::chrono::hours tries_window{24};    // in which RepairLimits.tries are counted
inline constexpr std::chrono::hours keep_for{24 * 7};    // an ended Repair is deleted after this time,
inline constexpr std::size_t max_kept = 200;             // or if its Cluster has more ended ones than this,
inline constexpr std::size_t max_kept_a_machine = 10;    // or its Machine. Those that treated it are counted apart
inline constexpr std::size_t max_counted = 2'000;        // as max_kept, for those that RepairLimits still count
inline constexpr std::size_t max_open = 200;             // of a Cluster, without those that need a person. Further ill Machines wait
inline constexpr std::size_t max_open_in_all = 1'000;    // the same with those that need a person
inline constexpr std::size_t max_history = 50;           // Repair.status.history

// The Hosts of the namespace, which all of its Clusters share. `promised` are the free ones that Repairs with the order Replace wait for.
struct HostCounts {
  std::size_t free = 0, used = 0, quarantined = 0, promised = 0;
};

struct RepairSnapshot {
  Ref<api::Cluster> cluster;  // never null
  // Of the Cluster's connection. A meta cluster that can't be seen is out of sight, too: all Machines are there.
  reconcile::Sight sight{.seen = true};
  std::vector<api::BlindGap> gaps;               // when the cluster couldn't be seen, until now (common/elapsed.hpp)
  std::vector<Ref<api::Machine>> machines;       // of the Cluster; by key
  std::vector<Ref<api::MachineSet>> sets;        // of the Cluster; by key
  std::vector<Ref<api::RepairPolicy>> policies;  // of the namespace; by key
  std::vector<Ref<api::Repair>> repairs;         // of the Cluster, also those that have ended; by key
  // By the uid of the Machine. Only those of Machines that are ill or have an open Repair are needed.
  std::unordered_map<Text, Ref<api::Host>> hosts;
  // All others in any order, for the comparison of versions (diagnosis.hpp). Empty while fewer than 3 Machines are ill, or if `hosts` has
  // them. It is a list because a namespace may have 10,000 Hosts, and most passes read none of these.
  std::vector<Ref<api::Host>> other_hosts;
  HostCounts host_counts;
  std::vector<Ref<api::Host>> free_hosts;  // of the namespace; needed only if there are Repairs, and a set has a hostSelector
  // What the guard decides by, for the step Replace. Needed only if an open Repair has that step.
  std::vector<Ref<api::ChangeBudget>> budgets;  // those that select the Cluster; by name
  std::vector<guard::ZoneFacts> zones;          // of their schedules
  Ref<api::GuardLedger> ledger;                 // null: nothing was granted yet

  bool fresh = true;      // every cache is synced and its watch is live, so an object that isn't in it doesn't exist
  bool caught_up = true;  // the cache has everything that the old leader wrote to the Repairs
  WallTime now{};         // whole seconds, as the API stores times

  std::chrono::microseconds since(WallTime start) const { return elapsed(start, now, gaps); }

  // Returns the Machine that a Repair is about, or null if it is gone. Another Machine of the same name isn't it.
  const api::Machine* machine_of(const api::RepairSubject& subject) const {
    if (subject.kind != api::RepairSubjectKind::machine) return nullptr;
    const auto at = std::lower_bound(machines.begin(), machines.end(), subject.name,
                                     [](const Ref<api::Machine>& m, const Text& name) { return m->metadata.name < name; });
    return at != machines.end() && api::identity_of((*at)->metadata) == subject.uid ? at->get() : nullptr;
  }
  // Returns the Host that the Machine has, or null if it has none or that isn't known.
  const api::Host* host_of(const Text& machine_uid) const {
    const auto at = hosts.find(machine_uid);
    return at == hosts.end() ? nullptr : at->second.get();
  }
};

}  // namespace endstate::repair
