#include "controllers/guard/loop/ledger_guard_copy.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/common/broken_glass.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/guard/account.hpp"
#include "controllers/guard/plan.hpp"
#include "controllers/guard/unreadable.hpp"
#include "controllers/guard/zones/zones.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::PermitRequest, reconcile::Text, reconcile::Verdict;

namespace {

constexpr auto behind_limit = 90s;  // after this time the meta cluster is listed again
constexpr std::string_view was_missing = "it was missing or empty";

const api::LedgerGrant* find_grant(const api::GuardLedger& ledger, const Text& id) {
  const auto& all = ledger.status.grants;
  const auto it = std::find_if(all.begin(), all.end(), [&](const auto& g) { return g.id == id; });
  return it == all.end() ? nullptr : &*it;
}

}  // namespace

void add_budgets(GuardSnapshot& snapshot, const reconcile::View& view, const api::Cluster& cluster) {
  for (auto& budget : view.list<api::ChangeBudget>("")) {
    if (auto part = unreadable_part(*budget); !part.empty()) {
      if (may_select(budget->spec.cluster_selector, cluster.metadata.labels))
        snapshot.unreadable.push_back({budget->metadata.name, std::move(part)});
    } else if (api::matches(budget->spec.cluster_selector, cluster.metadata.labels)) {
      snapshot.budgets.push_back(std::move(budget));
    }
  }
}

// ---- what is known ----

std::optional<std::vector<Verdict>> LedgerCopy::known_verdicts(const std::vector<PermitRequest>& requests) const {
  if (!context_.fleets.is_following() || !context_.leads()) return std::nullopt;
  const auto cluster = context_.find_cluster();
  if (!cluster || !sight_of(*cluster).seen) return std::nullopt;
  const auto& fleet = context_.fleets.of(context_.cluster);
  const auto now = context_.env.now().wall;
  std::vector<Verdict> verdicts;
  verdicts.reserve(requests.size());
  std::vector<PermitRequest> not_begun;
  for (const auto& r : requests) {
    const Text id = r.id();
    verdicts.emplace_back(reconcile::Granted{id.str()});
    if (is_under_way(fleet, r, id)) continue;
    if (!is_stored(r, id, fleet, now)) return std::nullopt;
    not_begun.push_back(r);
  }
  if (not_begun.empty()) return verdicts;
  const auto again = decide(snapshot(*cluster), not_begun);  // a budget may have changed since
  const auto is_granted = [](const Verdict& verdict) { return std::holds_alternative<reconcile::Granted>(verdict); };
  if (!again.fresh.empty() || !std::all_of(again.verdicts.begin(), again.verdicts.end(), is_granted)) return std::nullopt;
  return verdicts;
}

bool LedgerCopy::is_stored(const PermitRequest& request, const Text& id, const GuardedFleet& fleet, reconcile::WallTime now) const {
  if (!ledger_ || !own_ || distrust_) return false;
  const auto* grant = find_grant(*ledger_, id);
  if (!grant || (next_ && !find_grant(*next_, id)) || state_of(*grant, fleet, now) != GrantState::pending) return false;
  const auto* member = fleet.find(request.subject_uid);
  return !is_stale(*grant, member ? member->machine.get() : nullptr, begin_of(request, now));
}

reconcile::Sight LedgerCopy::sight_of(const api::Cluster& cluster) const {
  const auto connection = connection_of(cluster);
  if (!connection.empty() && !context_.view.synced<api::HostAssignment>(connection)) return {.why = "it has not been read yet"};
  return with_meta(context_.view, context_.view.sight(connection));
}

GuardSnapshot LedgerCopy::snapshot(const api::Cluster& cluster) const {
  const auto now = context_.env.now().wall;
  GuardSnapshot s{
      .cluster = context_.cluster, .fleet = &context_.fleets.of(context_.cluster), .ledger = ledger_->status, .checks = checks_};
  add_budgets(s, context_.view, cluster);
  add_undecodable(s, cluster);
  s.object = context_.find_cluster();
  s.seen = context_.fleets.seen();
  s.schedules = &context_.schedules;
  s.zones = zones_of(s.budgets, now);
  s.distrust = distrust_;
  s.own = own_;
  s.must_store = ledger_->status.generation == 0;  // later, an empty ledger would count as emptied
  s.break_glass = is_glass_broken(cluster, now);
  s.sight = sight_of(cluster);
  s.gaps = blind_gaps(cluster, s.sight, now);
  s.now = now;
  return s;
}

// Adds the budgets that the caches can't decode. The last version that could be decoded is outdated, so it is removed.
void LedgerCopy::add_undecodable(GuardSnapshot& snapshot, const api::Cluster& cluster) const {
  for (const auto& object : context_.fleets.unreadable_budgets()) {
    std::erase_if(snapshot.budgets, [&](const auto& b) { return b->metadata.name == object.key.name; });
    const auto head = reconcile::decode<BudgetHead>(object.text, context_.pool, reconcile::UnknownWords::kept);
    if (!head || may_select(head->spec.cluster_selector, cluster.metadata.labels))
      snapshot.unreadable.push_back({object.key.name, "it can't be decoded"});
  }
}

bool LedgerCopy::is_new(const api::Cluster& cluster) const {
  return cluster.metadata.creation_timestamp && context_.env.now().wall - *cluster.metadata.creation_timestamp < new_cluster_age;
}

// ---- reading ----

void LedgerCopy::open(const Text& cluster_uid) {
  cluster_uid_ = cluster_uid;
  ledger_.reset();
  next_.reset();
  distrust_.reset();
  own_ = in_memory_ = false;  // the namespace of the former Cluster was being deleted, but the new ledger can be stored
  checks_.clear();
  behind_since_.reset();
}

reconcile::Ref<api::GuardLedger> LedgerCopy::take_from_cache(const api::Cluster& cluster) {
  if (in_memory_) return nullptr;
  auto cached = context_.view.get<api::GuardLedger>("", context_.cluster.name_space, context_.cluster.name);
  if (ledger_ && !(ledger_->spec.cluster_uid == cluster.metadata.uid)) ledger_.reset();
  if (!cached) return nullptr;
  if (!(cached->spec.cluster_uid == cluster.metadata.uid)) return ledger_ ? nullptr : std::move(cached);
  const bool other = !ledger_ || !(ledger_->metadata.uid == cached->metadata.uid);
  if (other || cached->status.generation > ledger_->status.generation) adopt(*cached);
  return nullptr;
}

bool LedgerCopy::is_behind() {
  if (own_ || context_.fleets.has_reached(ledger_->status.seen)) {
    behind_since_.reset();
    return false;
  }
  const auto now = context_.env.now().mono;
  if (!behind_since_) behind_since_ = now;
  if (now - *behind_since_ < behind_limit) return true;
  context_.fleets.invalidate();
  distrust_ =
      Distrust{api::reason::ledger_old, "its writer had seen what the API server doesn't know any more: was the meta cluster restored?"};
  return false;
}

void LedgerCopy::adopt(const api::GuardLedger& ledger) {
  // The generation never goes back, so a ledger with a lower one is an old copy.
  if (ledger_ && ledger.metadata.uid == ledger_->metadata.uid && ledger.status.generation < ledger_->status.generation)
    distrust_ = Distrust{api::reason::ledger_old, "generation " + std::to_string(ledger.status.generation) + " came back, " +
                                                      std::to_string(ledger_->status.generation) + " was seen before"};
  ledger_ = ledger;
  own_ = false;
  // The ledger was already stored with this reason, but the reply was lost. Its windows must not be filled again.
  const auto& stored = ledger.status.distrusted;
  if (distrust_ && stored && stored->reason == distrust_->reason &&
      context_.env.now().wall - stored->time < BookContext::max_tries * BookContext::call_timeout)
    distrust_.reset();
}

void LedgerCopy::distrust_if_empty(const api::Cluster& cluster) {
  if (ledger_->status.generation == 0 && !distrust_ && !in_memory_ && !is_new(cluster))
    distrust_ = Distrust{api::reason::ledger_missing, std::string(was_missing)};
}

// ---- writing ----

api::GuardLedger LedgerCopy::empty_ledger(const api::Cluster& cluster) const {
  const auto& [name_space, name] = context_.cluster;
  api::GuardLedger ledger;
  ledger.metadata.name = name;
  ledger.metadata.name_space = name_space;
  ledger.metadata.labels.set(api::label::cluster_name, name);
  ledger.metadata.owner_references = {{.api_version = reconcile::api_version(reconcile::resource_of<api::Cluster>),
                                       .kind = "Cluster",
                                       .name = name,
                                       .uid = cluster.metadata.uid,
                                       .controller = true,
                                       .block_owner_deletion = false}};
  ledger.spec = {name, cluster.metadata.uid};
  return ledger;
}

const api::GuardLedger& LedgerCopy::propose(api::GuardLedgerStatus status) {
  auto& next = next_.emplace();
  next.metadata.name = context_.cluster.name;
  next.metadata.name_space = context_.cluster.name_space;
  next.metadata.uid = ledger_->metadata.uid;
  next.metadata.resource_version = ledger_->metadata.resource_version;
  next.spec = ledger_->spec;
  next.status = std::move(status);
  return next;
}

void LedgerCopy::set_stored(api::GuardLedger ledger) {
  ledger_ = std::move(ledger);
  own_ = true;
  distrust_.reset();
}

void LedgerCopy::set_deleted() {
  const bool was_used = ledger_ && ledger_->status.generation > 0;
  ledger_.reset();
  const auto cluster = context_.find_cluster();
  if (was_used || !cluster || !is_new(*cluster)) distrust_ = Distrust{api::reason::ledger_missing, std::string(was_missing)};
}

void LedgerCopy::keep_in_memory() {
  in_memory_ = true;
  ledger_.emplace();
  ledger_->spec = {context_.cluster.name, cluster_uid_};
  own_ = true;
  distrust_.reset();
}

void LedgerCopy::change_leader() {
  in_memory_ = false;
  own_ = false;
  checks_.clear();
  behind_since_.reset();
}

}  // namespace endstate::guard
