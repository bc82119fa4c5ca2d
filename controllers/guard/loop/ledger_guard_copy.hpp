// LedgerCopy is what this process knows of the ledger of one cluster: the newest GuardLedger that it has read or written, whether that can
// be trusted, and what is being stored. It also collects everything else that the guard decides by. It makes no API calls.
#pragma once
#include <optional>
#include <utility>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/fleet.hpp"
#include "controllers/guard/loop/ledger_guard_context.hpp"
#include "controllers/guard/snapshot.hpp"
#include "controllers/guard/trust.hpp"
#include "reconcile/base/text.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/cache/sight.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

// Adds the ChangeBudgets that select the cluster, as far as they can be read.
void add_budgets(GuardSnapshot& snapshot, const reconcile::View& view, const v1alpha1::Cluster& cluster);

class LedgerCopy {
 public:
  explicit LedgerCopy(const BookContext& context) : context_(context) {}

  // ---- what is known ----
  const v1alpha1::GuardLedger* ledger() const { return ledger_ ? &*ledger_ : nullptr; }  // null: none is known
  const reconcile::Text& cluster_uid() const { return cluster_uid_; }
  const std::vector<v1alpha1::LedgerChecks>& checks() const { return checks_; }
  bool is_in_memory() const { return in_memory_; }
  // Returns the verdicts if every request is under way by its lock, or has a stored grant that needn't be counted again. If a write is
  // under way, it must contain the grant as well. Loops repeat their requests in each pass that acts, and shouldn't wait for decisions on
  // others.
  std::optional<std::vector<reconcile::Verdict>> known_verdicts(const std::vector<reconcile::PermitRequest>& requests) const;
  // Returns what to decide by. Only to be called if a ledger is known.
  GuardSnapshot snapshot(const v1alpha1::Cluster& cluster) const;

  // ---- reading ----
  // Forgets the ledger, because it isn't that of the Cluster with this UID.
  void open(const reconcile::Text& cluster_uid);
  // Takes the ledger of the cache if that is newer. The cache may be behind what this process wrote, and it may be ahead if another process
  // wrote. Returns the ledger of another Cluster if that is all there is, and null otherwise.
  reconcile::Ref<v1alpha1::GuardLedger> take_from_cache(const v1alpha1::Cluster& cluster);
  // Returns whether our caches may lack what the writer of the ledger had seen: then what is under way would be counted too low.
  bool is_behind();
  void adopt(const v1alpha1::GuardLedger& ledger);  // one that was just read
  // Distrusts a ledger without contents, unless the Cluster is new: the former ledger was deleted or emptied.
  void distrust_if_empty(const v1alpha1::Cluster& cluster);
  void set_checks(std::vector<v1alpha1::LedgerChecks> checks) { checks_ = std::move(checks); }

  // ---- writing ----
  v1alpha1::GuardLedger empty_ledger(const v1alpha1::Cluster& cluster) const;  // to be created if there is none
  // Returns the object to store. Until end_proposal(), only what it contains as well counts as stored.
  const v1alpha1::GuardLedger& propose(v1alpha1::GuardLedgerStatus status);
  bool end_proposal() { return std::exchange(next_, std::nullopt).has_value(); }  // false: there was none
  void set_stored(v1alpha1::GuardLedger ledger);                                  // as the API server has returned it
  void set_deleted();                                                             // the ledger was deleted, with all its counts
  // From now on the account is in memory only, because its namespace is being deleted.
  void keep_in_memory();
  void set_in_memory(v1alpha1::GuardLedgerStatus status) { ledger_->status = std::move(status); }
  void disown() { own_ = false; }  // another process may write now
  void change_leader();            // this process leads now, or leads no more

 private:
  bool is_stored(const reconcile::PermitRequest& request, const reconcile::Text& id, const GuardedFleet& fleet,
                 reconcile::WallTime now) const;
  reconcile::Sight sight_of(const v1alpha1::Cluster& cluster) const;
  void add_undecodable(GuardSnapshot& snapshot, const v1alpha1::Cluster& cluster) const;
  bool is_new(const v1alpha1::Cluster& cluster) const;

  const BookContext& context_;
  reconcile::Text cluster_uid_;
  std::optional<v1alpha1::GuardLedger> ledger_;  // the newest that is known
  std::optional<v1alpha1::GuardLedger> next_;    // the one that is being stored
  std::optional<Distrust> distrust_;             // why ledger_ can't be trusted, until it has been written again
  bool own_ = false;                             // ledger_ was written by this process
  bool in_memory_ = false;                       // ledger_ is stored nowhere
  std::optional<reconcile::MonoTime> behind_since_;
  std::vector<v1alpha1::LedgerChecks> checks_;  // results that are newer than the ledger
};

}  // namespace endstate::guard
