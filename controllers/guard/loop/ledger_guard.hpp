// LedgerGuard is the guard that keeps its ledgers in the API server. It gathers the requests for a cluster while a write is under way,
// decides them together by the rules (plan.hpp) and the newest ledger, stores the result by one compare-and-swap, and only then answers. So
// grants survive restarts, two operators can't spend the same budget twice, and under load one write stores many grants. Requests are
// answered at once if their grant is already stored, or if their operation is under way by its lock.
//
// What can go wrong, and what happens:
//
//   conflict: another process wrote the ledger
//       It is read and everything is decided again, at most 5 times. Then all requests get an error, and nothing is granted.
//   the reply was lost
//       The same. Grants that were stored are found by their ids.
//   the API server refuses the new ledger
//       Nothing new is granted, except rollbacks, which are not counted then.
//   there is no ledger, or an empty one
//       A new one is created. Its windows count as full, unless the Cluster is younger than 10 minutes. So a new Cluster gets its
//       ledger at once, also if nothing is requested.
//   the ledger is an old copy, or was edited (trust.hpp)
//       Its windows count as full.
//   the ledger belongs to a deleted Cluster of the same name
//       Requests are refused until the garbage collector has deleted the ledger. If it has no owner, the Cluster takes it over, with
//       its windows and breakers.
//   the caches are not synced, or behind those of the ledger's writer
//       Requests are refused with CachesNotSynced. After 90 s the meta cluster is listed again, and the ledger counts as LedgerOld.
//   the cluster is out of sight
//       Requests for its machines are refused with WaitingForConnection.
//
// Refused requests wait in a line, and on_room is called for as many of them as there is room for.
//
// Metrics (prefix left out):
//   guard_grants_total{operation}
//   guard_refusals_total{budget,reason}                    budget "": refused by the guard itself
//   guard_ledger_untrusted_total{cluster}
//   guard_breaker_open{budget,cluster}                     0: closed, 0.5: half-open, 1: open
//   guard_window_used_ratio{budget,limit,cluster,window}   of the fullest failure domain
//   guard_recounts_total, guard_recount_mismatches_total{cluster}   (ledger_guard_fleets.hpp)
//
// To be used on the Env's thread only.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/checks.hpp"
#include "controllers/guard/loop/ledger_guard_fleets.hpp"
#include "controllers/guard/loop/loop.hpp"
#include "controllers/guard/plan.hpp"
#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/caches.hpp"
#include "reconcile/plan/guard.hpp"
#include "reconcile/run/loop.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace endstate::guard {

class LedgerBook;  // of one cluster: ledger_guard_book.hpp

class LedgerGuard final : public reconcile::Guard, public CheckBook {
 public:
  // `may_act` returns whether this process is the leader, and is called before each write; null: always.
  LedgerGuard(reconcile::Env& env, reconcile::Caches& caches, std::function<bool()> may_act, reconcile::Metrics& metrics,
              reconcile::Log log);
  ~LedgerGuard() override;

  void ask(std::vector<reconcile::PermitRequest> requests,
           std::function<void(reconcile::Result<std::vector<reconcile::Verdict>>)> answer) override;
  // Called with a refused request as soon as there is room for it. If it is null, refused requests must be repeated soon.
  std::function<void(const reconcile::PermitRequest&)> on_room{};
  // Called with the error if the API server has refused to store a ledger. Returns what the refusal means, or nullopt if the fence has
  // nothing to do with it (Manager::judge). If it is null, there is no fence.
  std::function<std::optional<reconcile::Error>(const reconcile::Error&)> judge{};
  // Must be called when this process becomes the leader, or is no longer the leader. A new leader checks all ledgers at once, because the
  // states of breakers change even if there are no requests.
  void lead(bool leading);

  std::vector<v1alpha1::LedgerChecks> checks(const reconcile::Key& cluster) const override;
  void answered(const reconcile::Key& cluster, std::vector<v1alpha1::LedgerChecks> checks) override;
  BudgetUsage usage(const reconcile::Key& cluster, const v1alpha1::ChangeBudget& budget);

  // Returns the kinds that must be cached, for ManagerOptions::also_watch.
  static std::vector<reconcile::Source> sources();

 private:
  LedgerBook& book(const reconcile::Key& cluster);

  reconcile::Env& env_;
  const reconcile::View& view_;
  std::function<bool()> may_act_;
  reconcile::Metrics& metrics_;
  reconcile::Log log_;
  Fleets fleets_;
  ScheduleCache schedules_;
  std::map<reconcile::Key, std::unique_ptr<LedgerBook>> books_;
  reconcile::Pool pool_;
  bool leading_ = false;
};

}  // namespace endstate::guard
