// The plan for all repairs of one Cluster. One pass decides about all of them, so that no two passes can exceed a limit together, and a
// wider cause is looked for before anything is ordered. Pure.
//
//   diagnose     which groups of Machines broke together              diagnosis.hpp -> Cluster.status.suspects
//   open         a Repair for each ill Machine that a rule matches    rules.hpp, records.hpp; in a suspected group only after a day
//   advance      each open Repair, the longest waiting first          workflow.hpp
//   take over    a later fault, or call anew for it                   later_faults.hpp
//   order        the next step, if nothing holds it                   holds.hpp; an order is taken back if that changes before it begins
//   answer       each user's request whose Repair has ended: its annotation is taken off the Machine
//   delete       ended Repairs                                        records.hpp
//   write        what this has changed, with its events and metrics   writes/case_writes.hpp
//
// Nothing is done to a host here: the machine loop carries out Repair.status.order under its lock and with the guard's permit.
#pragma once
#include <string>
#include <vector>

#include "controllers/repair/diagnosis/diagnosis.hpp"
#include "controllers/repair/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::repair {

// Returns no orders and no new Repairs while the Cluster is out of sight, paused or being deleted. But users can acknowledge and cancel.
reconcile::Plan plan(const RepairSnapshot& s);

// The state of a Machine's case after the pass, for the CLI and for tests.
struct RepairDecision {
  Text machine, policy, rule;
  bool is_new = false;       // the Repair doesn't exist yet: `status` and `ordered` say what the next pass will do
  api::RepairStatus status;  // as it is written
  bool ordered = false;      // this pass gives an order
};
struct ClusterRepairPlan {
  reconcile::Plan plan;
  std::vector<api::Suspect> suspects;
  std::vector<RepairDecision> decisions;  // of Machines that have an open Repair or get one; by name
};
ClusterRepairPlan plan_in_full(const RepairSnapshot& s);

// The part of a Cluster's status that belongs to this loop. All other fields are the cluster loop's and the add-on loop's.
struct ClusterRepairStatus {
  std::vector<api::Suspect> suspects;
  std::vector<reconcile::Condition> conditions;
  friend bool operator==(const ClusterRepairStatus&, const ClusterRepairStatus&) = default;
};
consteval auto describe(const ClusterRepairStatus*) {
  return reconcile::object("The part of a Cluster's status about common faults.",
                           reconcile::field<&ClusterRepairStatus::suspects>("suspects", "The groups of Machines that are suspected."),
                           reconcile::field<&ClusterRepairStatus::conditions>("conditions", "CommonFault."));
}

}  // namespace endstate::repair
