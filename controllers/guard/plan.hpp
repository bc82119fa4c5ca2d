// The guard's rules: decide which permit requests are granted now, and what the ledger contains afterwards. Pure.
//
// - All budgets that select the cluster must agree. A refusal names the most restrictive budget: the one that refuses for the longest time,
//   and of equals the first by name. Its message lists the others. If none limits deletions, the default does (default_budget.hpp).
// - A grant is identified by its id. If it is requested again, it is granted again and costs nothing, so a restarted operator never pays
//   twice. If nothing has begun by it yet, the request is decided again and counts from then on, because a window limits what begins in it,
//   not what was permitted earlier. Until its lock is taken, a grant holds only while the budgets allow it as they are now.
// - An operation that is under way is known by its lock (fleet.hpp), and goes on whatever the ledger says. The ledger keeps a permit until
//   its lock is seen, for 60 s at most. After that the permit is given back.
// - Windows are counted in buckets (buckets.hpp), by the time at which the operation begins. A limit is never exceeded, and room becomes
//   free at most a 60th of the window too late.
// - maxUnavailable counts the machines of the cluster that have been in service: those that are unavailable (model/verdict.hpp), and those
//   with a grant under way. A machine that is being deleted counts as long as its set needs its place (fleet.hpp). To disturb a machine
//   that is out, or was never in service, costs no availability, but it counts for rates and concurrency.
// - An update or rollback in place must also keep to the rollout.maxUnavailable of the machine's set, with or without a budget.
// - An operation on a member of a control plane must also keep to the quorum rule (quorum.hpp).
// - While the cluster is out of sight, every operation on a machine is refused, including rollbacks. Only what is forced
//   (PermitRequest::forced) goes on: by a user, or because it ends an interruption. Operations on a control plane are permitted, because
//   they may bring the cluster back into sight.
// - A machine is never blocked by its own older grant: a rollback is requested while the update is under way, and ends it.
// - Breakers are described in breakers.hpp, schedules in schedule.hpp. A Deny schedule blocks while it is active. If Allow schedules name
//   the operation, one of them must be active. A schedule that can't be evaluated blocks the operations that it names.
// - Rollbacks and certificate rotations ("the way back") are counted, but never blocked by a window, a schedule or a breaker.
// - If the ledger can't be trusted (trust.hpp), its windows count as full.
// - A budget that this version can't read might refuse anything, so forward changes wait in the clusters that it selects. They also wait if
//   a budget would have to count them, and the ledger has no room for that budget (room.hpp).
#pragma once
#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/snapshot.hpp"
#include "controllers/guard/trust.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

struct GuardDecision {
  v1alpha1::GuardLedgerStatus ledger;  // if it changed, its generation is one higher
  bool changed = false;
  bool may_wait = false;                     // the only change is that permits were given back: it needn't be stored at once
  std::vector<reconcile::Verdict> verdicts;  // one for each request, in the same order
  std::vector<std::size_t> fresh;            // the positions of requests that were granted now, not found in the ledger
  std::optional<Distrust> distrust;          // why the ledger was not trusted
};

GuardDecision decide(const GuardSnapshot& given, const std::vector<reconcile::PermitRequest>& requests);

bool is_way_back(std::string_view operation);  // a rollback, or a rotation of certificates
inline bool is_way_back(const reconcile::PermitRequest& request) { return request.way_back || is_way_back(request.operation); }
bool is_of_machines(const reconcile::PermitRequest& request);  // false: of a control plane
bool covers(const std::vector<v1alpha1::BudgetOperation>& operations, std::string_view operation);

}  // namespace endstate::guard
