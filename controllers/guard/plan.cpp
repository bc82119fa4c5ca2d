#include "controllers/guard/plan.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/guard/account.hpp"
#include "controllers/guard/default_budget.hpp"
#include "controllers/guard/quorum.hpp"
#include "controllers/guard/schedule/hold.hpp"
#include "controllers/guard/windows/buckets.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::Granted;
using reconcile::PermitRequest;
using reconcile::Refused;
using reconcile::Verdict;

namespace {

// How many limits a permit lists, as documented for the field. If the operation never begins, it isn't taken back from limits beyond that,
// so they permit less for a while.
constexpr std::size_t max_limits = 64;

// Rounded up: 10% of 3 machines are 1.
std::int64_t share_up(const reconcile::IntOrPercent& share, std::int64_t total) {
  return share.percent ? (total * share.value + 99) / 100 : share.value;
}
// Rounded down, but at least 1: a percentage never forbids everything.
std::int64_t share_down(const reconcile::IntOrPercent& share, std::int64_t total) {
  return share.percent ? std::max<std::int64_t>(1, total * share.value / 100) : share.value;
}

// The current states of the schedules, evaluated once for all requests.
class Schedules {
 public:
  explicit Schedules(const GuardSnapshot& snapshot) : snapshot_(snapshot) {}
  const ScheduleState& state(const api::BudgetSchedule& schedule) {
    if (snapshot_.schedules) return snapshot_.schedules->state(schedule, zone_of(schedule, snapshot_.zones), snapshot_.now);
    const auto [it, is_new] = states_.try_emplace(&schedule);
    if (is_new) it->second = guard::judge(schedule, zone_of(schedule, snapshot_.zones), snapshot_.now);
    return it->second;
  }

 private:
  const GuardSnapshot& snapshot_;
  std::map<const api::BudgetSchedule*, ScheduleState> states_;
};

// Checks one request against the budgets, and collects the windows in which it will be counted.
class BudgetJudge {
 public:
  BudgetJudge(const GuardSnapshot& snapshot, Account& account, Schedules& schedules, const PermitRequest& request)
      : snapshot_(snapshot),
        account_(account),
        schedules_(schedules),
        request_(request),
        begins_(begin_of(request, snapshot.now)),
        way_back_(is_way_back(request)) {}

  std::optional<Refused> budget(const api::ChangeBudget& budget) {
    budget_ = &budget;
    if (is_exempt()) return std::nullopt;
    if (!way_back_ && !snapshot_.break_glass) {
      if (auto no = account_.breakers().hold(budget)) return no;
      if (auto no = schedules()) return no;
    }
    if (is_lifted()) return std::nullopt;
    if (auto no = availability()) return no;
    for (const auto& l : budget.spec.limits)
      if (covers(l.operations, request_.operation))
        if (auto no = limit(l)) return no;
    return std::nullopt;
  }
  // Returns whether a permit by which nothing has begun yet is counted by the budget, and within its rules as they are now.
  bool still_allows(const api::ChangeBudget& budget, const api::LedgerGrant& grant) {
    budget_ = &budget;
    if (is_exempt()) return true;
    if (!way_back_ && !snapshot_.break_glass) {
      const auto held = account_.breakers().hold(budget);
      if ((held && held->reason != api::reason::trial_running) || schedules()) return false;  // it may be that trial itself
    }
    if (is_lifted()) return true;
    if (budget.spec.max_unavailable && account_.outage().is_disturbed(request_) &&
        account_.outage().unavailable() > share_down(*budget.spec.max_unavailable, account_.outage().in_service()))
      return false;
    return std::all_of(budget.spec.limits.begin(), budget.spec.limits.end(), [&](const auto& l) {
      return !covers(l.operations, request_.operation) || (!concurrency(l) && is_within_windows(l, grant));
    });
  }
  void commit(const reconcile::Text& id) {
    for (const auto& w : windows_) account_.count(w, begins_, 1);
    for (const auto& b : snapshot_.budgets)
      if (!way_back_) account_.breakers().let_through(*b, request_.operation, id);
  }
  std::vector<reconcile::Text> limits;  // "<budget>/<limit>" for each limit that counts the request

 private:
  bool is_default() const { return budget_->metadata.name == default_budget_name; }
  bool is_exempt() const { return is_default() && !is_counted_by_default(account_.fleet(), request_); }
  bool is_lifted() const {
    return request_.operation == api::operation::machine_delete && snapshot_.object && is_lifted_for_deletion(*budget_, *snapshot_.object);
  }

  Refused no(std::string_view reason, std::string message, std::chrono::milliseconds again) const {
    if (is_default()) message.append("; ").append(default_budget_advice);
    return {.kind = "ChangeBudget", .name = budget_->metadata.name, .reason = reason, .message = std::move(message), .retry_after = again};
  }

  std::optional<Refused> schedules() const {
    if (budget_->spec.schedules.empty()) return std::nullopt;
    auto hold = schedule_hold(budget_->spec, request_.operation, [this](const auto& s) { return schedules_.state(s); });
    return hold ? std::optional(no(hold->reason, std::move(hold->message), wait(hold->until))) : std::nullopt;
  }
  // Bounded, because a user may edit the schedule meanwhile.
  std::chrono::milliseconds wait(std::optional<reconcile::WallTime> time) const { return time ? bounded(*time - snapshot_.now) : later; }

  std::optional<Refused> availability() const {
    const auto after = budget_->spec.max_unavailable ? account_.outage().unavailable_after(request_) : std::nullopt;
    if (!after) return std::nullopt;
    const auto allowed = share_down(*budget_->spec.max_unavailable, account_.outage().in_service());
    if (*after <= allowed) return std::nullopt;
    return no(api::reason::max_unavailable,
              std::to_string(account_.outage().unavailable()) + " of " + std::to_string(account_.outage().in_service()) +
                  " machines are unavailable, " + std::to_string(allowed) + " may be",
              soon);
  }

  reconcile::Text domain_of(const api::BudgetLimit& limit) const {
    return api::scope(limit) == api::LimitScope::cluster ? reconcile::Text() : request_.domain;
  }
  Account::Window window_of(const api::BudgetLimit& limit, const api::BudgetWindow& w) const {
    return {.budget = budget_,
            .limit = &limit,
            .duration = w.duration,
            .domain = domain_of(limit),
            .whole_cluster = api::scope(limit) == api::LimitScope::cluster};
  }
  std::string path_of(const api::BudgetLimit& limit) const { return budget_->metadata.name.str() + "/" + limit.name.str(); }

  std::optional<Refused> concurrency(const api::BudgetLimit& limit) const {
    if (!limit.max_concurrent || snapshot_.break_glass) return std::nullopt;
    const bool whole_cluster = api::scope(limit) == api::LimitScope::cluster;
    const auto allowed = share_up(*limit.max_concurrent, account_.machines(domain_of(limit), whole_cluster));
    const auto now = account_.in_flight(bits(limit.operations), domain_of(limit), whole_cluster, request_);
    if (now + 1 <= allowed) return std::nullopt;
    return no(api::reason::max_concurrent,
              "limit " + limit.name.str() + ": " + std::to_string(now) + " are under way, " + std::to_string(allowed) + " may be", soon);
  }

  // That disturbs nothing, so it takes no place in a window of deletions.
  bool gives_node_back() const {
    return request_.operation == api::operation::machine_delete && request_.revision == api::kubeadm::giving_back;
  }
  bool is_within_windows(const api::BudgetLimit& limit, const api::LedgerGrant& grant) const {
    if (limit.windows.empty() || gives_node_back()) return true;
    if (grant.limits.size() < max_limits && std::find(grant.limits.begin(), grant.limits.end(), path_of(limit)) == grant.limits.end())
      return false;
    return way_back_ || snapshot_.break_glass || std::all_of(limit.windows.begin(), limit.windows.end(), [&](const auto& w) {
             return w.max > 0 && account_.used(window_of(limit, w), begins_) <= w.max;
           });
  }

  std::optional<Refused> limit(const api::BudgetLimit& limit) {
    if (auto refused = concurrency(limit); refused || gives_node_back()) return refused;
    for (const auto& w : limit.windows) {
      const auto window = window_of(limit, w);
      if (!account_.room().has(window.place(), *budget_)) {
        if (way_back_) continue;  // permitted, but not counted
        return no(api::reason::budget_too_wide, account_.room().why_not(window.place()), later);
      }
      const auto count = account_.used(window, begins_);
      if (!way_back_ && !snapshot_.break_glass && count + 1 > w.max) return window_full(limit, w, window, count);
      windows_.push_back(window);
    }
    if (!limit.windows.empty() && limits.size() < max_limits) limits.emplace_back(path_of(limit));
    return std::nullopt;
  }

  Refused window_full(const api::BudgetLimit& limit, const api::BudgetWindow& w, const Account::Window& window, std::int64_t count) const {
    const std::string length = reconcile::format_duration(w.duration);
    if (const auto& d = account_.distrusted(); d && d->time + w.duration + bucket_width(w.duration, parts(window)) > snapshot_.now)
      return no(d->reason.view(),
                "limit " + limit.name.str() + ": its window of " + length + " counts as full since " + reconcile::format_rfc3339(d->time) +
                    ", when the GuardLedger was not trusted: " + d->message.str(),
                until_free(window));
    return no(
        api::reason::window_full,
        "limit " + limit.name.str() + ": " + std::to_string(count) + " in the last " + length + ", " + std::to_string(w.max) + " may be",
        until_free(window));
  }
  static std::int64_t parts(const Account::Window& window) { return window.whole_cluster ? window_parts : domain_parts; }

  // The time until the oldest bucket leaves the window. Bounded, because a user may edit the budget meanwhile.
  std::chrono::milliseconds until_free(const Account::Window& window) const {
    const auto ends = account_.oldest_ends(window);
    return ends ? bounded(*ends + window.duration - snapshot_.now) : later;
  }
  static std::chrono::milliseconds bounded(std::chrono::microseconds wait) {
    return std::clamp(std::chrono::ceil<std::chrono::milliseconds>(wait), std::chrono::milliseconds(1'000), later);
  }

  const GuardSnapshot& snapshot_;
  Account& account_;
  Schedules& schedules_;
  const PermitRequest& request_;
  reconcile::WallTime begins_;
  bool way_back_;
  const api::ChangeBudget* budget_ = nullptr;
  std::vector<Account::Window> windows_;  // those in which the request will be counted
};

// Returns the refusal with the longest wait, because it is useless to ask again before that. Its message names the others.
Refused most_restrictive(std::vector<Refused> all) {
  const auto longest =
      std::max_element(all.begin(), all.end(), [](const Refused& a, const Refused& b) { return a.retry_after < b.retry_after; });
  Refused named = std::move(*longest);
  std::string others;
  for (auto it = all.begin(); it != all.end(); ++it)
    if (it != longest) others += (others.empty() ? "" : ", ") + it->name.str() + " (" + it->reason.str() + ")";
  if (!others.empty()) named.message += "; refused by " + others + " too";
  return named;
}

std::optional<Refused> unseen(const GuardSnapshot& snapshot, const PermitRequest& request) {
  if (snapshot.sight.seen || request.forced || !is_of_machines(request)) return std::nullopt;
  return Refused{.kind = "Cluster",
                 .name = snapshot.cluster.name,
                 .reason = api::reason::waiting_for_connection,
                 .message = "nothing is changed there while it can't be seen" +
                            (snapshot.sight.why.empty() ? std::string() : ": " + snapshot.sight.why),
                 .retry_after = std::chrono::milliseconds(5'000)};
}

// A budget that can't be read might refuse this operation.
std::optional<Refused> unreadable(const GuardSnapshot& snapshot, const PermitRequest& request) {
  if (snapshot.unreadable.empty() || is_way_back(request)) return std::nullopt;
  const auto& first = snapshot.unreadable.front();
  return Refused{
      .kind = "ChangeBudget",
      .name = first.name,
      .reason = api::reason::budget_unreadable,
      .message = "this version of endstate can't read it (" + first.why + "), so nothing forward is done: upgrade endstate, or edit it",
      .retry_after = later};
}

// A set keeps to its limit when it gives a machine a revision. But the machine may then wait, while others break.
std::optional<Refused> beyond_set(const Account& account, const PermitRequest& request) {
  const auto limit = account.outage().set_limit_after(request);
  if (!limit || limit->unavailable <= limit->allowed) return std::nullopt;
  return Refused{.kind = "MachineSet",
                 .name = account.machine(request.subject_uid)->metadata.controller()->name,
                 .reason = api::reason::max_unavailable,
                 .message = std::to_string(limit->unavailable - 1) +
                            " machines of the set are unavailable, and rollout.maxUnavailable allows " + std::to_string(limit->allowed),
                 .retry_after = soon};
}

// Earlier versions wrote no lock for some operations, so the work of their permits may have begun.
bool may_have_begun(const api::LedgerGrant& grant, const GuardedFleet& fleet) {
  return !grant.revision.empty() || (grant.expire_time != reconcile::WallTime{} && !(grant.machine_uid == fleet.cluster_uid()));
}

struct JudgedRequest {
  Verdict verdict;
  bool fresh = false;  // granted now, not found in the ledger
};

JudgedRequest judge(const GuardSnapshot& snapshot, Account& account, Schedules& schedules, const PermitRequest& request) {
  if (auto no = unseen(snapshot, request)) return {std::move(*no)};
  const std::string id = request.id();
  const auto begins = begin_of(request, snapshot.now);
  if (is_under_way(account.fleet(), request, id)) return {Granted{id}};  // an operation that has begun must be able to end
  BudgetJudge judge(snapshot, account, schedules, request);
  if (const auto* grant = account.find(id)) {
    const auto allows = [&](const auto& budget) { return judge.still_allows(*budget, *grant); };
    if (!is_stale(*grant, account.machine(request.subject_uid), begins) &&
        (may_have_begun(*grant, account.fleet()) ||
         (!unreadable(snapshot, request) && !beyond_set(account, request) && !against_quorum(account, request) &&
          std::all_of(snapshot.budgets.begin(), snapshot.budgets.end(), allows))))
      return {Granted{id}};
    account.withdraw(*grant);
  }
  const bool way_back = is_way_back(request);
  if (account.is_full(way_back))
    return {Refused{.kind = "GuardLedger",
                    .name = snapshot.cluster.name,
                    .reason = api::reason::ledger_full,
                    .message = std::to_string(account.pending()) + " operations are about to begin in this cluster, and " +
                               std::to_string(account.fleet().locks()) + " are under way",
                    .retry_after = soon}};
  if (auto no = against_quorum(account, request)) return {std::move(*no)};
  std::vector<Refused> refusals;
  if (auto no = unreadable(snapshot, request)) refusals.push_back(std::move(*no));
  for (const auto& budget : snapshot.budgets)
    if (auto refused = judge.budget(*budget)) refusals.push_back(std::move(*refused));
  if (auto no = refusals.empty() ? beyond_set(account, request) : std::nullopt) return {std::move(*no)};
  if (!refusals.empty()) return {most_restrictive(std::move(refusals))};
  judge.commit(id);
  // A permit for a control plane names the component. It expires, because loops of older versions write no lock.
  const bool of_cluster = !request.subject_uid.empty() && request.subject_uid == account.fleet().cluster_uid();
  account.add({.id = id,
               .machine_uid = request.subject_uid,
               .machine = of_cluster ? request.component : request.subject.name,
               .operation = request.operation,
               .domain = request.domain,
               .limits = std::move(judge.limits),
               .grant_time = begins,
               .expire_time = of_cluster ? begins + request.lasts : reconcile::WallTime{}});
  return {Granted{id}, true};
}

}  // namespace

bool covers(const std::vector<api::BudgetOperation>& operations, std::string_view operation) {
  return std::any_of(operations.begin(), operations.end(), [operation](auto o) { return reconcile::name_of(o) == operation; });
}

bool is_way_back(std::string_view operation) {
  return operation == api::operation::machine_rollback || operation == api::operation::control_plane_rollback ||
         operation == api::operation::certificate_rotation;
}

bool is_of_machines(const PermitRequest& r) {
  if (r.operation == api::operation::certificate_rotation) return !(r.subject == r.cluster);  // both have certificates
  return r.operation.view().starts_with("Machine") || r.operation == api::operation::close_scheduling;
}

GuardDecision decide(const GuardSnapshot& given, const std::vector<PermitRequest>& requests) {
  std::optional<GuardedFleet> counted;
  if (!given.fleet) counted = count({given.object, given.machines, given.hosts, given.assignments, given.sets});
  const GuardedFleet& fleet = given.fleet ? *given.fleet : *counted;
  GuardDecision decision;
  decision.distrust = given.distrust;
  if (!decision.distrust && !given.own) decision.distrust = find_distrust(given.ledger, fleet);
  // The default costs a look at each machine, so only decisions that can change its window get it.
  const bool deletes = std::ranges::any_of(requests, [](const auto& r) { return r.operation == api::operation::machine_delete; });
  std::optional<GuardSnapshot> with_default;
  if ((deletes || decision.distrust) && !limits_deletions(given.budgets))
    with_default.emplace(given).budgets.push_back(default_budget(fleet));
  const GuardSnapshot& snapshot = with_default ? *with_default : given;
  Account account(snapshot, fleet);
  account.settle();
  if (decision.distrust) account.distrust(*decision.distrust);
  Schedules schedules(snapshot);
  decision.verdicts.reserve(requests.size());
  for (std::size_t i = 0; i < requests.size(); ++i) {
    auto judged = judge(snapshot, account, schedules, requests[i]);
    decision.verdicts.push_back(std::move(judged.verdict));
    if (judged.fresh) decision.fresh.push_back(i);
  }
  decision.changed = account.changed() || snapshot.must_store;
  decision.may_wait = account.may_wait() && !snapshot.must_store;
  decision.ledger = account.take();
  if (decision.changed) {
    ++decision.ledger.generation;
    decision.ledger.seen = snapshot.seen;
    seal(decision.ledger, snapshot.now);
  }
  return decision;
}

}  // namespace endstate::guard
