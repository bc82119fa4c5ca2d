#include "controllers/guard/loop/ledger_guard.hpp"

#include <optional>
#include <utility>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/loop/ledger_guard_book.hpp"
#include "controllers/guard/loop/ledger_guard_context.hpp"
#include "controllers/guard/loop/ledger_guard_copy.hpp"
#include "controllers/guard/loop/ledger_guard_questions.hpp"
#include "controllers/guard/windows/room.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using reconcile::Code, reconcile::Error, reconcile::Key, reconcile::PermitRequest, reconcile::Result, reconcile::Verdict;

namespace {

constexpr std::size_t max_waiting = 10'000;  // requests of one cluster

// Returns why the cluster's ledger doesn't count the whole budget, or "" if it does.
std::string lack_of_room(const reconcile::View& view, const Key& of, const api::ChangeBudget& budget, std::size_t domains) {
  // Usually there is room for all existing budgets, and it doesn't matter which of them select this cluster.
  if (Room(view.list<api::ChangeBudget>(""), domains).is_enough()) return {};
  const auto cluster = view.get<api::Cluster>("", of.name_space, of.name);
  if (!cluster) return {};
  GuardSnapshot s;
  add_budgets(s, view, *cluster);
  return Room(s.budgets, domains).lack(budget);
}

}  // namespace

LedgerGuard::LedgerGuard(reconcile::Env& env, reconcile::Caches& caches, std::function<bool()> may_act, reconcile::Metrics& metrics,
                         reconcile::Log log)
    : env_(env),
      view_(caches),
      may_act_(std::move(may_act)),
      metrics_(metrics),
      log_(std::move(log)),
      fleets_(env, caches, may_act_, metrics, log_) {
  fleets_.on_change = [this](const Key& cluster) {
    if (const auto at = books_.find(cluster); at != books_.end()) at->second->cluster_changed();
  };
  fleets_.follow(caches);
  caches.on_change([this](std::string_view connection, const reconcile::Kind& kind, const auto& before, const auto& after) {
    if (!leading_ || !connection.empty()) return;
    if (&kind == &reconcile::kind_of<api::GuardLedger> && !after) {
      const auto& gone = kind.meta(before.get());
      if (const auto at = books_.find(gone.key()); at != books_.end()) at->second->ledger_deleted(gone.uid);
    }
    if (&kind != &reconcile::kind_of<api::Cluster> || !after) return;
    const auto& now = static_cast<const api::Cluster*>(after.get())->metadata;
    if (!before || !(static_cast<const api::Cluster*>(before.get())->metadata.uid == now.uid)) book(now.key()).cluster_created();
  });
}

LedgerGuard::~LedgerGuard() = default;

LedgerBook& LedgerGuard::book(const Key& cluster) {
  auto& place = books_[cluster];
  if (!place)
    place = std::make_unique<LedgerBook>(BookContext{.cluster = cluster,
                                                     .env = env_,
                                                     .view = view_,
                                                     .may_act = may_act_,
                                                     .on_room = on_room,
                                                     .judge = judge,
                                                     .metrics = metrics_,
                                                     .log = log_,
                                                     .fleets = fleets_,
                                                     .schedules = schedules_,
                                                     .pool = pool_});
  return *place;
}

void LedgerGuard::lead(bool leading) {
  leading_ = leading;
  if (leading)
    for (const auto& cluster : view_.list<api::Cluster>("")) book(cluster->metadata.key());
  for (const auto& [cluster, of_cluster] : books_) of_cluster->change_leader(leading);
}

std::vector<api::LedgerChecks> LedgerGuard::checks(const Key& cluster) const {
  if (const auto at = books_.find(cluster); at != books_.end() && !at->second->checks().empty()) return at->second->checks();
  const auto object = view_.get<api::Cluster>("", cluster.name_space, cluster.name);
  const auto ledger = view_.get<api::GuardLedger>("", cluster.name_space, cluster.name);
  if (!object || !ledger || !(ledger->spec.cluster_uid == object->metadata.uid)) return {};
  return ledger->status.checks;
}

void LedgerGuard::answered(const Key& cluster, std::vector<api::LedgerChecks> checks) { book(cluster).set_checks(std::move(checks)); }

BudgetUsage LedgerGuard::usage(const Key& cluster, const api::ChangeBudget& budget) {
  const auto& fleet = fleets_.of(cluster);
  BudgetUsage out;
  for (const auto& limit : budget.spec.limits) out.in_flight.push_back(fleet.under_way(bits(limit.operations)));
  out.too_wide = lack_of_room(view_, cluster, budget, fleet.domains());
  return out;
}

// Splits the requests by cluster, and combines the answers.
void LedgerGuard::ask(std::vector<PermitRequest> requests, Questions::Answer answer) {
  struct Gathering {
    std::vector<Verdict> verdicts;
    std::optional<Error> error;
    std::size_t open = 0;
    Questions::Answer answer;
  };
  auto gathering = std::make_shared<Gathering>();
  gathering->verdicts.resize(requests.size());
  gathering->answer = std::move(answer);
  std::map<Key, std::vector<std::size_t>> by_cluster;
  for (std::size_t i = 0; i < requests.size(); ++i) by_cluster[requests[i].cluster].push_back(i);
  gathering->open = by_cluster.size();
  for (const auto& [cluster, places] : by_cluster) {
    std::vector<PermitRequest> part;
    for (const auto i : places) part.push_back(std::move(requests[i]));
    LedgerBook& of_cluster = book(cluster);
    if (of_cluster.waiting() + part.size() > max_waiting) part.clear();  // it is answered with an error below
    const bool full = part.empty();
    of_cluster.ask(std::move(part), [gathering, places = places, full](Result<std::vector<Verdict>> verdicts) {
      if (full)
        gathering->error = Error{Code::unavailable, "too many permits are asked for at once"};
      else if (!verdicts)
        gathering->error = std::move(verdicts.error());
      else
        for (std::size_t i = 0; i < places.size(); ++i) gathering->verdicts[places[i]] = std::move((*verdicts)[i]);
      if (--gathering->open > 0) return;
      if (gathering->error)
        gathering->answer(reconcile::fail(std::move(*gathering->error)));
      else
        gathering->answer(std::move(gathering->verdicts));
    });
  }
}

std::vector<reconcile::Source> LedgerGuard::sources() {
  using reconcile::watched;
  return {watched<api::Cluster>(),      watched<api::Machine>(),     watched<api::Host>(),
          watched<api::ChangeBudget>(), watched<api::GuardLedger>(), watched<api::MachineSet>()};
}

}  // namespace endstate::guard
