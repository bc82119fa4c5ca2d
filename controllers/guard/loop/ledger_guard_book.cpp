#include "controllers/guard/loop/ledger_guard_book.hpp"

#include <algorithm>
#include <chrono>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/guard/plan.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/patch.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::Code, reconcile::Error, reconcile::PermitRequest, reconcile::Refused, reconcile::Result, reconcile::Verb,
    reconcile::Verdict;

namespace {

constexpr auto return_period = 10s;  // if permits were only given back, the ledger is stored at most this often
constexpr auto sweep_period = 30s;   // ended operations and breakers are checked this often if there are no requests

std::string encode_ledger(const api::GuardLedger& ledger) {
  return reconcile::encode_object(reconcile::api_version(reconcile::resource_of<api::GuardLedger>), "GuardLedger",
                                  reconcile::type_of<api::GuardLedger>, &ledger);
}

// Returns whether the ledger can't be created because its namespace is being deleted.
bool is_namespace_ending(const Error& error) {
  return error.reason == "NamespaceTerminating";  // k8s.io/apiserver pkg/admission/plugin/namespace/lifecycle
}

// Returns whether the API server refuses the new ledger: by the schema of another version, a policy, a webhook, or a missing right.
bool is_ledger_refused(const Error& error) {
  return error.code == Code::invalid || error.code == Code::forbidden || error.reason == "InternalError";  // "failed calling webhook"
}

}  // namespace

LedgerBook::LedgerBook(const BookContext& context)
    : context_(context),
      copy_(context_),
      metrics_(context_),
      questions_(context_.env, [this] { begin(); }),
      invitations_(context_, [this](const api::Cluster& cluster) { return look(cluster); }) {}

void LedgerBook::ask(std::vector<PermitRequest> requests, Questions::Answer answer) {
  if (auto verdicts = copy_.known_verdicts(requests)) return questions_.answer_at_once(std::move(*verdicts), std::move(answer));
  questions_.add(std::move(requests), std::move(answer));
  wake();
}

void LedgerBook::change_leader(bool leads) {
  sweep_.reset();
  invitations_.stop();
  copy_.change_leader();
  if (!leads) return metrics_.forget();
  context_.fleets.recount(context_.cluster);
  wake();
}

void LedgerBook::set_checks(std::vector<api::LedgerChecks> checks) {
  if (checks == copy_.checks()) return;
  copy_.set_checks(std::move(checks));
  wake();
}

// Sets read the stored ledger before they delete machines, so they must soon find one that says that its windows are unknown. A call that
// is under way finds the loss by itself.
void LedgerBook::ledger_deleted(const Text& uid) {
  const auto cluster = context_.find_cluster();
  if (call_ || !copy_.ledger() || !(copy_.ledger()->metadata.uid == uid) || !cluster || cluster->metadata.deleting()) return;
  copy_.set_deleted();
  wake();
}

// Decides soon, even without requests, so that ended operations are counted and breakers change their states.
void LedgerBook::wake() {
  if (!call_) questions_.wake();
}

void LedgerBook::begin() {
  sweep_.reset();
  questions_.start_batch();
  tries_ = 0;
  round();
}

// ---- deciding ----

// Decides by what is known, and stores the result. Called again after a conflict.
void LedgerBook::round() {
  if (!context_.leads()) {
    metrics_.forget();  // the new leader sets them
    copy_.disown();
    return finish(reconcile::fail(Code::fenced, "not the leader: nothing was granted"));
  }
  if (++tries_ > BookContext::max_tries)
    return finish(
        reconcile::fail(Code::conflict, "the GuardLedger of " + context_.cluster.str() + " changes all the time: nothing was granted"));
  const auto& view = context_.view;
  if (!view.synced<api::Cluster>("") || !view.synced<api::Machine>("") || !view.synced<api::Host>("") ||
      !view.synced<api::ChangeBudget>("") || !view.synced<api::GuardLedger>(""))
    return finish_refused(api::reason::caches_not_synced, "the caches are not filled yet");
  const auto cluster = context_.find_cluster();
  if (!cluster) return finish_refused(api::reason::cluster_not_found, "Cluster " + context_.cluster.str() + " doesn't exist");
  if (!(cluster->metadata.uid == copy_.cluster_uid())) {
    copy_.open(cluster->metadata.uid);
    invitations_.clear();
  }
  if (const auto foreign = copy_.take_from_cache(*cluster)) return take_over(*foreign, *cluster);
  if (!copy_.ledger()) return create(*cluster);
  if (copy_.is_behind()) return finish_refused(api::reason::caches_not_synced, "the caches are behind what the last leader had seen");
  decide(*cluster);
}

void LedgerBook::decide(const api::Cluster& cluster) {
  copy_.distrust_if_empty(cluster);
  const auto s = copy_.snapshot(cluster);
  std::vector<PermitRequest> requests;
  for (const auto& question : questions_.batch()) requests.insert(requests.end(), question.requests.begin(), question.requests.end());
  auto decision = guard::decide(s, requests);
  metrics_.measure(s.budgets, decision.ledger);
  budgets_ = s.budgets;
  verdicts_ = std::move(decision.verdicts);
  fresh_.clear();
  for (const auto i : decision.fresh) fresh_.emplace_back(i, requests[i].operation, is_way_back(requests[i]));
  distrust_ = std::move(decision.distrust);
  has_checks_ = std::any_of(s.budgets.begin(), s.budgets.end(), [](const auto& b) { return b->spec.breaker.has_value(); });
  returns_wait_ = decision.changed && decision.may_wait && context_.env.now().mono < questions_.stored_at() + return_period;
  if (!decision.changed || returns_wait_) return finish(std::move(verdicts_));
  if (!copy_.is_in_memory()) return update(copy_.propose(std::move(decision.ledger)));
  copy_.set_in_memory(std::move(decision.ledger));
  finish_stored();
}

// Returns what to decide by when looking for room. Nothing is stored then.
std::optional<GuardSnapshot> LedgerBook::look(const api::Cluster& cluster) const {
  if (call_ || !copy_.ledger()) return std::nullopt;
  return copy_.snapshot(cluster);
}

// ---- storing ----

void LedgerBook::create(const api::Cluster& cluster) {
  send({.verb = Verb::create,
        .resource = &reconcile::resource_of<api::GuardLedger>,
        .name_space = context_.cluster.name_space.str(),
        .body = encode_ledger(copy_.empty_ledger(cluster))});
}

void LedgerBook::read() {
  reading_ = true;
  send({.verb = Verb::get,
        .resource = &reconcile::resource_of<api::GuardLedger>,
        .name_space = context_.cluster.name_space.str(),
        .name = context_.cluster.name.str()});
}

void LedgerBook::update(const api::GuardLedger& ledger) {
  send({.verb = Verb::update,
        .resource = &reconcile::resource_of<api::GuardLedger>,
        .name_space = context_.cluster.name_space.str(),
        .name = context_.cluster.name.str(),
        .subresource = "status",
        .body = encode_ledger(ledger)});
}

// Gives the Cluster the ledger that an earlier one of its name has left behind: after `kubectl delete --cascade=orphan`, or a restore that
// dropped the owner. The machines are usually the same, so windows and breakers go on. A ledger with another owner stays as it is, because
// it may belong to a later Cluster that the cache doesn't show yet.
void LedgerBook::take_over(const api::GuardLedger& ledger, const api::Cluster& cluster) {
  const auto& meta = ledger.metadata;
  if (meta.deleting()) return finish_foreign("its deletion waits for a finalizer");
  if (std::ranges::any_of(meta.owner_references, [&](const auto& owner) { return owner.uid != cluster.metadata.uid; }))
    return finish_foreign("the garbage collector hasn't deleted it yet");
  send({.verb = Verb::merge_patch,
        .resource = &reconcile::resource_of<api::GuardLedger>,
        .name_space = context_.cluster.name_space.str(),
        .name = context_.cluster.name.str(),
        .body = reconcile::MergePatch()
                    .set({"metadata", "resourceVersion"}, meta.resource_version)
                    .set({"metadata", "ownerReferences"}, copy_.empty_ledger(cluster).metadata.owner_references)
                    .set({"spec", "clusterUID"}, cluster.metadata.uid)
                    .json()},
       TakesOver::yes);
}

void LedgerBook::send(reconcile::Call call, TakesOver takes_over) {
  call.timeout = BookContext::call_timeout;
  body_.clear();
  call_ = context_.env.call(
      std::move(call), [this](std::string_view frame) { body_ = frame; },
      [this, takes_over](Result<void> end) { ended(takes_over, std::move(end)); });
}

void LedgerBook::ended(TakesOver takes_over, Result<void> end) {
  call_.reset();
  if (!end && context_.judge)
    if (auto meaning = context_.judge(end.error())) end = reconcile::fail(std::move(*meaning));
  if (!end && takes_over == TakesOver::yes && is_ledger_refused(end.error()))
    return finish_foreign("endstate can't take it over (" + end.error().message + ")");
  replied(end);
}

void LedgerBook::replied(const Result<void>& end) {
  const bool stored = copy_.end_proposal();
  if (!end && stored && is_ledger_refused(end.error())) return not_taken(end.error());
  if (!end) return failed(end.error());
  auto reply = reconcile::decode<api::GuardLedger>(body_, context_.pool, reconcile::UnknownWords::kept);
  if (!reply)
    return finish(
        reconcile::fail(Code::unavailable, "the GuardLedger of " + context_.cluster.str() + " can't be read: " + reply.error().message));
  if (!stored) {
    if (!(reply->spec.cluster_uid == copy_.cluster_uid())) {
      copy_.open(copy_.cluster_uid());  // the next round finds the foreign ledger in the cache
      return finish_refused(api::reason::caches_not_synced, "the caches don't show the GuardLedger's last change yet");
    }
    copy_.adopt(*reply);
    return round();
  }
  copy_.set_stored(std::move(*reply));
  finish_stored();
}

void LedgerBook::failed(const Error& error) {
  switch (error.code) {
    case Code::conflict:
    case Code::exists:
    case Code::maybe_done: return read();
    case Code::not_found:  // the ledger was deleted meanwhile
      copy_.set_deleted();
      return reading_ || tries_ > 1 ? round() : read();
    default:
      if (copy_.ledger() || !is_namespace_ending(error)) return finish(reconcile::fail(error));
      // The namespace can only be deleted completely if its machines can be. So permits are still granted: operations under way and
      // unavailable machines are known from the locks, also to the next leader, and windows are counted in memory.
      context_.log(reconcile::Level::info,
                   "the namespace is being deleted, its GuardLedger is gone: what is done there is counted in memory",
                   {{"cluster", context_.cluster.str()}});
      copy_.keep_in_memory();
      return round();
  }
}

// Refuses the new grants, because they can't be stored. Only rollbacks are permitted: they must never wait for that.
void LedgerBook::not_taken(const Error& error) {
  not_taken_ = "the API server doesn't take the account: " + error.message;
  for (const auto& [place, operation, way_back] : fresh_)
    if (!way_back)
      verdicts_[place] = Refused{.kind = "GuardLedger",
                                 .name = context_.cluster.name,
                                 .reason = api::reason::ledger_full,
                                 .message = not_taken_,
                                 .retry_after = Invitations::wait};
  finish(std::move(verdicts_));
}

// ---- answering ----

bool LedgerBook::have_budgets_changed() const {
  GuardSnapshot now;
  if (const auto cluster = context_.find_cluster()) add_budgets(now, context_.view, *cluster);
  return !std::equal(budgets_.begin(), budgets_.end(), now.budgets.begin(), now.budgets.end(),
                     [](const auto& a, const auto& b) { return a == b || (a->metadata.name == b->metadata.name && a->spec == b->spec); });
}

void LedgerBook::finish_stored() {
  questions_.mark_stored(invitations_.has_line(), context_.fleets.of(context_.cluster).locks());
  for (const auto& [place, operation, way_back] : fresh_) metrics_.add_grant(operation);
  if (distrust_) metrics_.count_distrust(*distrust_);
  if (!verdicts_.empty() && have_budgets_changed()) return round();  // while the ledger was being stored
  finish(std::move(verdicts_));
}

void LedgerBook::finish_refused(std::string_view reason, const std::string& message) {
  const Refused refused{.kind = "GuardLedger", .name = context_.cluster.name, .reason = reason, .message = message, .retry_after = 2'000ms};
  finish(std::vector<Verdict>(questions_.batch_requests(), refused));
}

void LedgerBook::finish_foreign(const std::string& why) {
  finish_refused(api::reason::ledger_missing, "the GuardLedger belongs to an earlier Cluster of this name, and " + why +
                                                  "; if it stays: kubectl delete guardledger " + context_.cluster.name.str());
}

// Answers all questions of the batch. Callers may ask again from inside their callbacks.
void LedgerBook::finish(Result<std::vector<Verdict>> result) {
  reading_ = false;
  // Nothing disruptive happens without the guard, so an error must be logged, but only once.
  const std::string error = result ? std::exchange(not_taken_, {}) : result.error().message;
  if (result) metrics_.add_refusals(*result);
  if (result && error.empty()) invitations_.add_refused(questions_.batch(), *result);  // there is no room while nothing can be stored
  if (!error.empty() && error != last_error_)
    context_.log(reconcile::Level::warning, "permits can't be given", {{"cluster", context_.cluster.str()}, {"error", error}});
  last_error_ = error;
  const bool is_error = !result;
  questions_.finish_batch(std::move(result));
  if (!questions_.empty()) return wake();
  sweep_later(is_error);
}

// Looks at the ledger again later, even if there are no requests until then.
void LedgerBook::sweep_later(bool is_error) {
  const bool leads = context_.leads();
  const auto* ledger = copy_.ledger();
  const auto cluster = context_.find_cluster();
  const bool is_open = ledger && cluster && cluster->metadata.uid == copy_.cluster_uid() && ledger->status.generation > 0;
  const bool busy = is_error || !is_open || has_checks_ || !ledger->status.grants.empty() || !ledger->status.windows.empty() ||
                    !ledger->status.domain_windows.empty() || !ledger->status.open.empty();
  if (leads && busy && cluster)
    sweep_ = context_.env.at(context_.env.now().mono + (returns_wait_ ? return_period : sweep_period), [this] { wake(); });
}

}  // namespace endstate::guard
