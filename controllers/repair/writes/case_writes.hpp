// What a pass writes and reports about each case, after plan.cpp has decided what becomes of it. Pure.
#pragma once
#include <vector>

#include "controllers/model/rules.hpp"
#include "controllers/repair/snapshot.hpp"
#include "controllers/repair/workflow.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::repair {

// All that one Repair adds to the plan. Its events and metrics are reported only if its writes are sent.
struct CaseWrites {
  bool orders = false;  // whether it gives an order
  std::vector<reconcile::Action> actions{};
  std::vector<reconcile::EventNote> events{};
  std::vector<reconcile::MetricNote> metrics{};
};

// Creates the Repair, and makes the Cluster its owner.
CaseWrites open_case(const api::Cluster& cluster, api::Repair& repair);
// Returns the time since the Machine had had its signs for as long as the rule asks for.
reconcile::MetricNote detection_time(const RepairSnapshot& s, const Match& match);

// Brings the Repair to its new status. The Host is written first: it must be quarantined before its Machine is deleted, and an annotation
// that is left behind would stay. Without a change there are no writes.
CaseWrites update_case(const RepairSnapshot& s, const Case& c, const RepairProgress& progress, bool orders);

// Takes the annotation by which a user has asked for a repair off the Machines whose Repair has ended. If it stayed, only that Repair would
// show that the request was answered, and the Machine would be repaired again as soon as somebody deletes it. A text that was carried out
// before, or for which there is no rule, is taken off, too, and the event says why.
std::vector<CaseWrites> answer_requests(const RepairSnapshot& s);

// Deletes Repairs that ended long ago (records.hpp). One without which the same case would be opened again is kept.
std::vector<CaseWrites> delete_outdated(const RepairSnapshot& s);

}  // namespace endstate::repair
