// What holds a Repair back from its next order. RepairTally counts once a pass what the limits need, and each order that is given counts at
// once, so that one pass can't exceed them. Pure.
//
// In this order; the first that applies is reported:
//   its policy is gone, or in the mode Observe, or paused                           PolicyNotFound, ObserveOnly
//   the cluster can't be seen, or came into sight less than 90 s ago                ConnectionLost
//   only alerts have led to it, and their source doesn't answer                     NotReachable
//   a wider scope is suspected                                                      ScopeSuspected
//   a person has said stop (stops/consent.hpp)                                      RemediationSkipped
//   somebody had cordoned the Node before its first sign (stops/explained.hpp)      PlannedDowntime
//   the Machine is being changed, or its set judges its revision by it              RevisionJudged
//   it is new, and its revision may work nowhere (stops/creations.hpp)              CreationsFail
//   the step is Replace, and no deletion would be permitted (stops/deletion.hpp)    that of the guard
//   too many selected Machines are ill                                              TooManyUnhealthy
//   this one was repaired a moment ago, or enough of them are being repaired        RepairedLately, RepairsLimited
// Then the guard is asked: by the machine loop, which reports a refusal in Machine.status.blockedBy.
//
// An order has a place in limits.active. The guard may refuse it for hours, and permit another one at once: that of a machine that is out
// of service already, or in another rack. So an order that was blocked for a minute is taken back if another Repair waits for a place, and
// that one goes first. The guard may have permitted the order at this very moment, so its place is free only when it can't begin any more.
// If the guard refuses all of them, they would take turns every two minutes. So a Repair must wait longer for each further turn.
//
// A repair that has begun must be able to finish. So maxUnhealthy is compared with the number of ill Machines with which it began, and the
// step after an eviction waits neither for a suspicion nor for a rollout, unless it wipes the host. A person's word holds it all the same.
//
// A repair that a user has asked for (spec.requestedBy) or has released isn't held by what only doubts the diagnosis: ScopeSuspected,
// PlannedDowntime, a rollout, CreationsFail, RepairedLately and RepairedTooOften. One that was asked for isn't held by the mode Observe or
// NotReachable either. A paused policy holds all.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "controllers/repair/diagnosis/diagnosis.hpp"
#include "controllers/repair/snapshot.hpp"
#include "controllers/repair/stops/creations.hpp"
#include "controllers/repair/stops/deletion.hpp"

namespace endstate::repair {

struct PolicyCount {
  std::int64_t selected = 0, unhealthy = 0;  // Machines of this Cluster that have been in service; explained ones aren't unhealthy
  std::int64_t active = 0;                   // those that have an order or may still begin one, whichever policy it came from
  std::int64_t waiting = 0;                  // those that this pass holds by limits.active, and that no other one has given way to yet
};

// Returns whether an order that was blocked for a minute gives way to this Repair, which waits for limits.active. To one that has given no
// order yet it does so at once, and to others after 1, 2, 4 ... 64 minutes.
bool may_displace(const api::Repair& repair, WallTime now);

class RepairTally {
 public:
  RepairTally(const RepairSnapshot& s, const std::vector<api::Suspect>& suspects);

  // Returns what holds the next order of this Repair back, or nullopt if it may be given.
  std::optional<api::BlockedBy> hold(const api::Repair& repair, const api::Machine& machine) const;
  // The same for the step Replace alone: a free Host, the share of quarantined ones, and the Machine's set. The Repair then needs a person.
  std::optional<api::BlockedBy> forbid_replacement(const api::Machine& machine) const;
  // The same for a Replace that is ordered and hasn't begun: its own Host is quarantined and promised already.
  std::optional<api::BlockedBy> forbid_ordered_replacement(const api::Machine& machine) const;
  // Returns why a person must decide: the Machine was repaired too often within 24 hours, or its revision works nowhere. Else nullopt.
  std::optional<api::BlockedBy> forbid_repair(const api::Repair& repair, const api::Machine& machine) const;
  // Returns RepairStatus::admitted for a Repair that begins now.
  std::vector<api::RepairAdmission> admit(const api::Machine& machine) const;
  // Returns whether nothing but its Host explains why the Machine is ill.
  bool suspects_host(const api::Machine& machine) const;

  void add_order(const api::Machine& machine);        // counts an order that this pass gives
  void add_replacement(const api::Machine& machine);  // the same for all that only Replace needs
  // Counts a Repair that this pass holds by limits.active of that policy. If its Machine has a place there, it gives way to another one.
  void add_waiting(const Text& policy, const api::Repair& repair, const api::Machine& machine);
  const PolicyCount& of(const api::RepairPolicy& policy) const;

 private:
  using Hold = std::optional<api::BlockedBy>;
  using Policies = std::vector<Ref<api::RepairPolicy>>;  // those that select the Machine (policies_for)
  Hold by_scope(const api::Repair& repair, const api::Machine& machine) const;
  Hold by_change(const api::Repair& repair, const api::Machine& machine) const;
  Hold by_creations(const api::Repair& repair, const api::Machine& machine, bool can_end) const;
  Hold by_budgets(const api::Repair& repair, const api::Machine& machine) const;
  Hold by_limits(const api::Repair& repair, const api::Machine& machine) const;
  Hold by_max_unhealthy(const Policies& policies, const api::Repair& repair) const;
  Hold by_interval(const Policies& policies, const api::Repair& repair, const api::Machine& machine) const;
  Hold by_active(const Policies& policies, const api::Repair& repair, const api::Machine& machine) const;
  Hold by_machine(const api::Machine& machine) const;
  Hold by_quarantined(const api::Machine& machine, std::size_t others) const;
  CreationEvidence& creations() const;
  bool has_spare_host(const api::LabelSelector& selector) const;
  const api::MachineSet* set_of(const api::Machine& machine) const;

  const RepairSnapshot& s_;
  const std::vector<api::Suspect>& suspects_;
  std::map<const api::RepairPolicy*, PolicyCount> counts_;
  std::set<const api::Machine*> busy_;            // those that are counted as active
  std::vector<const api::Machine*> quarantined_;  // those whose Hosts this pass quarantines
  // Few passes need these, and both look at all Machines.
  mutable std::optional<CreationEvidence> creations_;
  mutable std::optional<DeletionPermits> deletions_;
};

}  // namespace endstate::repair
