// LedgerBook grants permits of one cluster: it decides on a batch of questions, stores the ledger by compare-and-swap, and only then
// answers. After a conflict, and after a write whose reply was lost, it reads the ledger and decides again. Grants that were stored are
// then found by their ids.
//
//   questions (ledger_guard_questions.hpp)  the requests without an answer, and when the next batch is due
//   copy (ledger_guard_copy.hpp)            what is known of the ledger, and everything else to decide by
//   invitations (ledger_guard_line.hpp)     the refused requests that wait for room
//   metrics (ledger_guard_metrics.hpp)      metrics, for users
//
// There is at most one API call at a time. This class is the only part of the guard that makes any.
#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/loop/ledger_guard_context.hpp"
#include "controllers/guard/loop/ledger_guard_copy.hpp"
#include "controllers/guard/loop/ledger_guard_line.hpp"
#include "controllers/guard/loop/ledger_guard_metrics.hpp"
#include "controllers/guard/loop/ledger_guard_questions.hpp"
#include "controllers/guard/snapshot.hpp"
#include "controllers/guard/trust.hpp"
#include "reconcile/base/env.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/base/text.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

class LedgerBook {
 public:
  explicit LedgerBook(const BookContext& context);
  LedgerBook(const LedgerBook&) = delete;
  LedgerBook& operator=(const LedgerBook&) = delete;

  void ask(std::vector<reconcile::PermitRequest> requests, Questions::Answer answer);
  std::size_t waiting() const { return questions_.waiting(); }  // requests without an answer
  void change_leader(bool leads);                               // `leads`: whether this process is the leader now
  void cluster_changed() { invitations_.look_soon(); }          // something in the cluster has changed, so there may be room
  void cluster_created() { wake(); }                            // it gets its ledger while it is new
  void ledger_deleted(const reconcile::Text& uid);

  // The results of the breakers' checks, if they are newer than the ledger.
  const std::vector<v1alpha1::LedgerChecks>& checks() const { return copy_.checks(); }
  void set_checks(std::vector<v1alpha1::LedgerChecks> checks);

 private:
  enum class TakesOver : bool { no, yes };

  void wake();
  void begin();
  void round();
  void decide(const v1alpha1::Cluster& cluster);
  std::optional<GuardSnapshot> look(const v1alpha1::Cluster& cluster) const;

  void create(const v1alpha1::Cluster& cluster);
  void read();
  void update(const v1alpha1::GuardLedger& ledger);
  void take_over(const v1alpha1::GuardLedger& ledger, const v1alpha1::Cluster& cluster);
  void send(reconcile::Call call, TakesOver takes_over = TakesOver::no);
  void ended(TakesOver takes_over, reconcile::Result<void> end);
  void replied(const reconcile::Result<void>& end);
  void failed(const reconcile::Error& error);
  void not_taken(const reconcile::Error& error);

  bool have_budgets_changed() const;
  void finish_stored();
  void finish_refused(std::string_view reason, const std::string& message);
  void finish_foreign(const std::string& why);
  void finish(reconcile::Result<std::vector<reconcile::Verdict>> result);
  void sweep_later(bool is_error);

  const BookContext context_;
  LedgerCopy copy_;
  LedgerMetrics metrics_;
  Questions questions_;
  Invitations invitations_;

  // ---- of the batch that is being decided ----
  int tries_ = 0;
  bool reading_ = false;
  std::vector<reconcile::Ref<v1alpha1::ChangeBudget>> budgets_;  // by which it was decided
  std::vector<reconcile::Verdict> verdicts_;
  // New grants, until they are stored: the index in verdicts_, the operation, and whether that is a way back.
  std::vector<std::tuple<std::size_t, reconcile::Text, bool>> fresh_;
  std::optional<Distrust> distrust_;  // why the ledger was not trusted, until the new one is stored
  std::string not_taken_;             // why the ledger can't be stored, until it has been logged

  bool has_checks_ = false;    // there are breakers, whose states change by time and by checks even without requests
  bool returns_wait_ = false;  // permits were given back, and that is not stored yet
  std::string body_, last_error_;
  reconcile::Handle call_, sweep_;
};

}  // namespace endstate::guard
