// PreviewInput is everything that a preview may know, and PreviewBounds says how far it looks. Both are data only.
#pragma once
#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/guard/schedule/schedule.hpp"
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

// A pre-flight check whose state can't be known where the preview runs, and the reason.
struct Unjudged {
  api::PreflightCheck check{};
  Text why;
};

struct PreviewInput {
  Ref<api::MachineSet> set;  // the set as it would be stored, with its present status
  bool exists = true;        // false: the set would be created, so its machines' names aren't known
  ClusterFacts cluster;
  std::optional<ChannelFacts> channel{};                                 // `set` has the versions for fromChannel already
  std::vector<Ref<api::Machine>> machines;                               // the set's own
  std::vector<Ref<api::Machine>> orphans;                                // without an owner, and the set would adopt them (adoption.hpp)
  std::vector<Ref<api::Machine>> others;                                 // the rest of the same cluster: budgets count them too
  std::vector<Revision> revisions;                                       // the set's own
  Ref<api::MachineSet> after;                                            // the set that spec.rollout.after names
  std::vector<Ref<api::MachineSet>> after_that;                          // as chain_after gives it
  std::optional<std::vector<Ref<api::MachinePackageVersion>>> packages;  // nullopt: they can't be read
  std::vector<Text> taken_names;                                         // names of the namespace's other Machines
  std::vector<Text> unselected_hosts{};          // names of the set's Hosts that its hostSelector doesn't select: it can't claim them again
  std::optional<std::vector<Text>> free_hosts;   // failure domain of each; nullopt: not known, enough is assumed
  std::vector<Ref<api::ChangeBudget>> budgets;   // those that select the cluster, sorted by name
  std::vector<Ref<api::Host>> hosts;             // the hosts of the set's machines
  std::optional<api::GuardLedgerStatus> ledger;  // nullopt: the cluster has none, or it can't be read
  bool ledger_trusted = true;
  std::vector<Unjudged> unjudged;       // pre-flight checks whose state can't be known here
  std::vector<guard::ZoneFacts> zones;  // those of the budgets' schedules (controllers/guard/zones/zones.hpp); one without facts holds
  WallTime now{};
  std::optional<std::chrono::seconds> machine_time;  // how long one operation takes; nullopt: as the set's machines did, else 60 s
};

struct PreviewBounds {
  std::chrono::hours length{24 * 60};
  std::size_t rounds = 20'000;
  std::size_t work = 200'000'000;  // rounds times machines: some seconds of one core
};
inline constexpr std::size_t max_preview_machines = 100'000;
inline constexpr std::chrono::seconds default_machine_time{60}, default_drain_time{60};

}  // namespace endstate::machine_set
