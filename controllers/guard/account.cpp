#include "controllers/guard/account.hpp"

#include <algorithm>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/guard/windows/packing.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::PermitRequest, reconcile::Text, reconcile::WallTime;

namespace {

// How long a permit is kept without its lock. The actor doesn't use a permit that is older than half of this (reconcile/run/actor.cpp).
constexpr auto unnamed_limit = 60s;
// How far the begin of an operation may be from the time at which it was counted. Buckets have whole seconds, and each of them counts for a
// second longer than the window.
constexpr auto bucket_slack = 1s;
// If a pass has waited for longer than this, its operation is counted as if it had begun this long ago. No call to the API server takes as
// long.
constexpr auto longest_wait = 15s;
// An operation still counts for this time after its deadline, until the machine loop has ended it.
constexpr auto ends_within = 600s;
constexpr std::size_t max_open = 3'000;  // ids: 32,000 characters of base64

bool counts_failures(const GuardSnapshot& snapshot) {
  return std::any_of(snapshot.budgets.begin(), snapshot.budgets.end(),
                     [](const auto& b) { return b->spec.breaker && b->spec.breaker->failures; });
}

// An operation may have begun and lost its lock with the status of its Machine, before the guard saw it.
bool may_have_lost_lock(const api::LedgerGrant& grant, const api::Machine* machine) {
  if (machine == nullptr || grant.operation == api::operation::machine_create) return false;
  return lacks_status(*machine) || verdict_of(*machine).since() > grant.grant_time;
}

}  // namespace

// A creation counts from its grant, because it disturbs nothing that runs.
bool is_stale(const api::LedgerGrant& grant, const api::Machine* machine, WallTime begins) {
  return !(grant.operation == api::operation::machine_create) && machine && begins - grant.grant_time > bucket_slack;
}

bool is_under_way(const GuardedFleet& fleet, const PermitRequest& request, std::string_view id) {
  const auto* lock = fleet.lock_of(request.subject_uid, request.component);
  return (lock && lock->id == id) || (request.subject_uid == fleet.cluster_uid() && !request.subject_uid.empty() && fleet.under_way(id));
}

WallTime begin_of(const PermitRequest& request, WallTime now) {
  return request.begins == WallTime{} ? now : std::clamp<WallTime>(request.begins, now - longest_wait, now);
}

GrantState state_of(const api::LedgerGrant& grant, const GuardedFleet& fleet, WallTime now) {
  const WallTime none{};
  if (!fleet.cluster_uid().empty() && grant.machine_uid == fleet.cluster_uid()) {
    if (fleet.under_way(grant.id)) return GrantState::seen;
    return now >= (grant.expire_time == none ? grant.grant_time + unnamed_limit : grant.expire_time) ? GrantState::expired
                                                                                                     : GrantState::pending;
  }
  const auto* member = fleet.find(grant.machine_uid);
  if (!member) return GrantState::ended;
  const auto& machine = *member->machine;
  if (machine.status.last_operation && machine.status.last_operation->id == grant.id) return GrantState::ended;
  const bool closes = grant.operation == api::operation::close_scheduling;
  if (const auto& lock = member->lock;
      lock && !lock->lost && (lock->id == grant.id || (closes && lock->operation == api::BudgetOperation::close_scheduling)))
    return GrantState::seen;
  // Older versions kept permits for as long as the operation may take, and their creations have no lock.
  if (grant.expire_time != none)
    return now >= grant.expire_time || (now - grant.grant_time >= unnamed_limit && verdict_of(machine).is_ready()) ? GrantState::expired
                                                                                                                   : GrantState::pending;
  return now - grant.grant_time >= unnamed_limit ? GrantState::never_begun : GrantState::pending;
}

// Returns whether the result of a check must be stored now: it has changed, or the stored one will soon be too old to be used.
static bool is_news(const api::MetricCheck& spec, const api::CheckStatus* stored, const api::CheckStatus& now) {
  if (!stored || stored->result != now.result || stored->bad != now.bad || stored->inconclusive != now.inconclusive ||
      stored->errors != now.errors)
    return true;
  return now.time - stored->time >= std::max<std::chrono::seconds>(40s, 2 * api::interval(spec));
}

void Account::take_answers() {
  for (const auto& budget : snapshot_.budgets) {
    if (!budget->spec.breaker || !room_.has(LedgerSection::breaker, *budget)) continue;
    const auto of = [&](const api::LedgerChecks& c) { return c.budget == budget->metadata.name; };
    const auto fresh = std::find_if(snapshot_.checks.begin(), snapshot_.checks.end(), of);
    if (fresh == snapshot_.checks.end()) continue;
    auto stored = std::find_if(ledger_.checks.begin(), ledger_.checks.end(), of);
    if (stored == ledger_.checks.end())
      stored = ledger_.checks.insert(ledger_.checks.end(), api::LedgerChecks{.budget = budget->metadata.name});
    for (const auto& spec : budget->spec.breaker->checks) {
      const auto named = [&](const api::CheckStatus& c) { return c.name == spec.name; };
      const auto now = std::find_if(fresh->checks.begin(), fresh->checks.end(), named);
      const auto before = std::find_if(stored->checks.begin(), stored->checks.end(), named);
      if (now != fresh->checks.end() && is_news(spec, before == stored->checks.end() ? nullptr : &*before, *now)) changed_ = true;
    }
    stored->checks = fresh->checks;
  }
  std::erase_if(ledger_.checks, [&](const api::LedgerChecks& c) {
    return std::none_of(snapshot_.budgets.begin(), snapshot_.budgets.end(), [&](const auto& b) {
      return b->metadata.name == c.budget && b->spec.breaker && room_.has(LedgerSection::breaker, *b);
    });
  });
}

Account::Account(const GuardSnapshot& snapshot, const GuardedFleet& fleet)
    : snapshot_(snapshot),
      fleet_(fleet),
      ledger_(snapshot.ledger),
      room_(snapshot.budgets, fleet.domains()),
      windows_(ledger_, snapshot.budgets, room_, [this](const Text& domain) { return fleet_.wanted_in(domain) > 0; }),
      breakers_(snapshot_, fleet, room_, ledger_) {
  windows_.inherit(snapshot.now);
  find_late();
  place_grants();
  take_answers();
}

// The deadline of an operation is extended by the time during which its cluster was out of sight.
bool Account::is_late(const Lock& lock) const {
  if (lock.deadline == WallTime{}) return false;
  if (lock.of_plane) return snapshot_.now >= lock.deadline;
  return elapsed(lock.start, snapshot_.now, snapshot_.gaps) >= lock.deadline - lock.start + ends_within;
}

void Account::find_late() {
  fleet_.each_late(snapshot_.now - ends_within, [this](const Text&, const Lock& lock) {
    if (is_late(lock)) late_.push_back(lock);
  });
  fleet_.each_plane_lock([this](const Lock& lock) {
    if (is_late(lock)) late_.push_back(lock);
  });
}

bool Account::is_of_cluster(const api::LedgerGrant& grant) const {
  return !fleet_.cluster_uid().empty() && grant.machine_uid == fleet_.cluster_uid();
}
// In a permit for a control plane, `machine` is the component.
bool Account::is_subject(const api::LedgerGrant& grant, const Text& uid, const Text& component) const {
  return grant.machine_uid == uid && (!is_of_cluster(grant) || grant.machine == component);
}

void Account::place_grants() {
  grants_.clear();
  pending_.clear();
  subjects_.clear();
  outage_ = Outage(fleet_);
  held_ = 0;
  for (const auto& grant : ledger_.grants) place(grant);
}

void Account::place(const api::LedgerGrant& grant) {
  grants_[grant.id.str()] = pending_.size();
  const Text component = is_of_cluster(grant) ? grant.machine : Text();
  Pending p;
  if (const auto o = operation_of(grant.operation.view())) p.operation = bit(*o);
  if (const auto* lock = fleet_.lock_of(grant.machine_uid, component); lock && lock->domain == grant.domain && !is_late(*lock))
    p.lock = bit(lock->operation);
  p.repeated = !subjects_.emplace(grant.machine_uid, component).second;
  pending_.push_back(p);
  if (grant.expire_time == WallTime{} || is_of_cluster(grant)) ++held_;
  outage_.add_permit(grant);
}

const api::Machine* Account::machine(const Text& uid) const {
  const auto* member = fleet_.find(uid);
  return member ? member->machine.get() : nullptr;
}

const api::LedgerGrant* Account::find(std::string_view id) const {
  const auto it = grants_.find(std::string(id));
  return it == grants_.end() ? nullptr : &ledger_.grants[it->second];
}

bool Account::is_full(bool way_back) const {
  if (held_ >= max_pending) return true;
  return !way_back && counts_failures(snapshot_) && fleet_.locks() + held_ >= max_open;
}

void Account::add(api::LedgerGrant grant) {
  ledger_.grants.push_back(std::move(grant));
  place(ledger_.grants.back());
  changed_ = true;
}

void Account::withdraw(api::LedgerGrant grant) {
  if (!may_have_lost_lock(grant, machine(grant.machine_uid))) windows_.forget(grant);
  breakers_.withdraw(grant.id);
  std::erase_if(ledger_.grants, [&](const api::LedgerGrant& g) { return g.id == grant.id; });
  place_grants();
  changed_ = true;
}

void Account::settle() {
  std::vector<api::LedgerGrant> kept, gone, never;
  for (auto& grant : ledger_.grants) {
    const auto state = state_of(grant, fleet_, snapshot_.now);
    (state == GrantState::pending ? kept : state == GrantState::never_begun ? never : gone).push_back(std::move(grant));
  }
  ended_ = !gone.empty();
  ledger_.grants = std::move(kept);
  place_grants();
  for (auto& grant : never) withdraw(std::move(grant));
  for (const auto& grant : gone) {
    const auto* m = machine(grant.machine_uid);
    if (state_of(grant, fleet_, snapshot_.now) == GrantState::ended) breakers_.ended(grant.id, m);
  }
  count_ends();
  if (breakers_.turn()) changed_ = true;
  // A request that has waited may still be counted at an earlier time.
  if (windows_.drop_old_buckets(snapshot_.now, snapshot_.now - longest_wait)) changed_ = true;
}

// Counts the results of operations that had a lock when the ledger was last written, or were trials of a breaker, and have ended since. A
// Machine shows its last result until its next operation. That needs a permit, so no result is missed.
void Account::count_ends() {
  std::set<std::uint64_t> looked_at;
  const auto look = [&](std::uint64_t id) {
    if (!looked_at.insert(id).second) return;
    const auto* m = fleet_.named_by(id);
    if (!m || !m->status.last_operation || short_id(m->status.last_operation->id) != id) return;
    breakers_.ended(m->status.last_operation->id, m);
    ended_ = true;
  };
  for (const auto id : unpack_ids(ledger_.open.view())) look(id);
  std::vector<std::uint64_t> trials;
  for (const auto& b : ledger_.breakers)
    for (const auto& id : b.trials) trials.push_back(short_id(id));
  for (const auto id : trials) look(id);
}

std::string Account::open_ids() const {
  if (!counts_failures(snapshot_)) return {};
  std::vector<std::uint64_t> ids;
  fleet_.each_machine_lock([&](const Lock& lock) {
    if (!lock.id.empty() && !lock.lost && ids.size() < max_open) ids.push_back(short_id(lock.id));
  });
  std::sort(ids.begin(), ids.end());
  return pack_ids(ids);
}

std::int64_t Account::machines(const Text& domain, bool any_domain) const {
  return any_domain ? fleet_.wanted() : fleet_.wanted_in(domain);
}

std::int64_t Account::in_flight(Operations operations, const Text& domain, bool any_domain, const PermitRequest& but) const {
  const auto counts = [&](const Lock& lock) { return (bit(lock.operation) & operations) != 0 && (any_domain || lock.domain == domain); };
  std::int64_t n = any_domain ? fleet_.under_way(operations) : fleet_.under_way(operations, domain);
  for (const auto& lock : late_) n -= counts(lock) ? 1 : 0;
  if (const auto* own = fleet_.lock_of(but.subject_uid, but.component); own && counts(*own) && !is_late(*own)) --n;
  for (std::size_t i = 0; i < pending_.size(); ++i) {
    const auto& p = pending_[i];
    const auto& grant = ledger_.grants[i];
    if ((p.operation & operations) == 0 || (p.lock & operations) != 0 || (!any_domain && !(grant.domain == domain))) continue;
    if (is_subject(grant, but.subject_uid, but.component)) continue;
    const auto same = [&](std::size_t other) {
      const auto& g = ledger_.grants[other];
      return (pending_[other].operation & operations) != 0 &&
             is_subject(g, grant.machine_uid, is_of_cluster(grant) ? grant.machine : Text());
    };
    bool counted = false;
    for (std::size_t other = 0; p.repeated && other < i && !counted; ++other) counted = same(other);
    n += counted ? 0 : 1;
  }
  return n;
}

void Account::count(const Window& window, WallTime at, std::int64_t operations) {
  windows_.count(window, at, operations);
  changed_ = true;
}

void Account::distrust(const Distrust& why) {
  ledger_.distrusted = {.reason = why.reason, .message = why.message, .time = snapshot_.now};
  fill_windows();
  breakers_.restore();
  changed_ = true;
}

void Account::fill_windows() {
  windows_.clear();
  for (const auto& budget : snapshot_.budgets)
    for (const auto& limit : budget->spec.limits)
      for (const auto& w : limit.windows) {
        Window window{.budget = budget.get(), .limit = &limit, .duration = w.duration};
        window.whole_cluster = api::scope(limit) == api::LimitScope::cluster;
        if (w.max <= 0 || !room_.has(window.place(), *budget)) continue;
        if (window.whole_cluster) {
          count(window, snapshot_.now, w.max);
          continue;
        }
        fleet_.each_domain([&](const Text& domain) {
          window.domain = domain;
          count(window, snapshot_.now, w.max);
        });
      }
}

api::GuardLedgerStatus Account::take() {
  windows_.store();
  ledger_.open = open_ids();
  return std::move(ledger_);
}

}  // namespace endstate::guard
