#include "controllers/guard/summary.hpp"

#include <algorithm>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/guard/account.hpp"
#include "controllers/guard/windows/buckets.hpp"
#include "controllers/guard/windows/domain_windows.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t max_clusters = 64;         // as documented for the field
constexpr std::size_t max_shown_breakers = 256;  // the same
constexpr auto settle = 10s;                     // the status is written at most this often, because it is only for users
constexpr auto schedule_period = 1h;             // schedules are checked at least this often, in case the clock is set

void put_usage(api::ChangeBudgetStatus& status, const BudgetInput& in, const BudgetInput::Account& account) {
  auto ledger = account.ledger ? account.ledger->status : api::GuardLedgerStatus();
  const DomainWindows domains(ledger);
  const auto& budget = in.budget->metadata.name;
  for (std::size_t i = 0; i < in.budget->spec.limits.size(); ++i) {
    const auto& limit = in.budget->spec.limits[i];
    api::LimitUsage usage{.cluster = account.cluster.str(), .limit = limit.name, .windows = {}};
    if (i < account.in_flight.size()) usage.in_flight = account.in_flight[i];
    for (const auto& w : limit.windows) {
      // With scope FailureDomain, the fullest domain is shown.
      api::WindowUsage window{.duration = w.duration, .used = domains.fullest(budget, limit.name, w.duration, in.now)};
      for (const auto& l : ledger.windows)
        if (l.budget == budget && l.limit == limit.name && l.duration == w.duration) window.used = std::max(window.used, used(l, in.now));
      usage.windows.push_back(window);
    }
    status.usage.push_back(std::move(usage));
  }
}

void put_checks(api::ChangeBudgetStatus& status, const BudgetInput& in, const BudgetInput::Account& account) {
  if (!account.ledger) return;
  for (const auto& c : account.ledger->status.checks)
    if (c.budget == in.budget->metadata.name) status.checks.push_back({.cluster = account.cluster.str(), .checks = c.checks});
}

bool is_busy(const api::ChangeBudgetStatus& status) {
  return std::any_of(status.usage.begin(), status.usage.end(), [](const auto& u) {
    return u.in_flight > 0 || std::any_of(u.windows.begin(), u.windows.end(), [](const auto& w) { return w.used > 0; });
  });
}

void set(api::ChangeBudgetStatus& status, const BudgetInput& in, std::string_view type, reconcile::ConditionStatus value,
         std::string_view reason, std::string_view message) {
  reconcile::set_condition(status.conditions,
                           {.type = type,
                            .status = value,
                            .reason = reason,
                            .message = message,
                            .last_transition_time = {},
                            .observed_generation = in.budget->metadata.generation},
                           in.now);
}

// ---- schedules ----

struct ScheduleTurns {
  std::vector<api::ScheduleStatus> all;
  std::string wrong;                         // a message about the first one that can't be evaluated; empty: there is none
  std::optional<reconcile::WallTime> turns;  // the next time at which one of them becomes active or inactive
};

ScheduleTurns look_at_schedules(const BudgetInput& in) {
  ScheduleTurns out;
  for (const auto& s : in.budget->spec.schedules) {
    const auto state = judge(s, zone_of(s, in.zones), in.now);
    out.all.push_back({.name = s.name, .on = state.on, .until = state.until.value_or(reconcile::WallTime{}), .message = state.error});
    if (!state.error.empty() && out.wrong.empty())
      out.wrong = "spec.schedules[" + s.name.str() + "]." + state.error + "; until it is corrected it holds the operations that it names";
    if (state.until && (!out.turns || *state.until < *out.turns)) out.turns = state.until;
  }
  return out;
}

// ---- breakers, trust ----

// A ledger that was never written says nothing about breakers. The budget's status then keeps what it shows, because the guard restores the
// breakers from there if a ledger was lost.
bool is_written(const BudgetInput::Account& account) { return account.ledger && account.ledger->status.generation > 0; }

// Breakers that aren't closed are shown for all clusters, also beyond max_clusters: the guard restores them from here.
void put_breakers(api::ChangeBudgetStatus& status, const BudgetInput& in, const BudgetInput::Account& account, bool is_shown) {
  const auto put = [&](const api::BreakerStatus& b) {
    if ((is_shown || b.state != api::BreakerState::closed) && status.breakers.size() < max_shown_breakers) status.breakers.push_back(b);
  };
  if (!is_written(account)) {
    for (const auto& known : in.budget->status.breakers)
      if (known.cluster == account.cluster.str()) put(known);
    return;
  }
  for (const auto& b : account.ledger->status.breakers)
    if (b.budget == in.budget->metadata.name)
      put({.cluster = account.cluster.str(), .state = b.state, .reason = b.reason, .message = b.message, .since = b.since});
}

std::chrono::seconds longest_window(const api::ChangeBudgetSpec& spec) {
  std::chrono::seconds longest{0};
  for (const auto& limit : spec.limits)
    for (const auto& w : limit.windows) longest = std::max(longest, w.duration + bucket_width(w.duration));
  return longest;
}

// Sets the condition LedgersTrusted: False while the windows of a ledger still count as full for this budget.
void judge_trust(api::ChangeBudgetStatus& status, const BudgetInput& in, reconcile::Plan& plan) {
  std::string reason, message;
  std::size_t clusters = 0;
  for (const auto& account : in.accounts) {
    if (!account.ledger || !account.ledger->status.distrusted) continue;
    const auto& d = *account.ledger->status.distrusted;
    const auto until = d.time + longest_window(in.budget->spec);
    if (in.now >= until || ++clusters > 1) continue;
    reason = d.reason.str();
    message = "GuardLedger " + account.cluster.str() + " was not trusted at " + reconcile::format_rfc3339(d.time) + ": " + d.message.str() +
              "; its windows counted as full then, the last one is free again at " + reconcile::format_rfc3339(until);
  }
  if (clusters > 1) message += "; and " + std::to_string(clusters - 1) + " more";
  const auto value = clusters == 0 ? reconcile::ConditionStatus::true_ : reconcile::ConditionStatus::false_;
  set(status, in, api::condition::ledgers_trusted, value, clusters == 0 ? std::string(api::reason::ready) : reason, message);
  if (clusters > 0 && !reconcile::is_false(in.budget->status.conditions, api::condition::ledgers_trusted))
    plan.events.push_back({.warning = true, .reason = reason, .action = "Distrust", .note = message});
}

struct BudgetFault {
  std::string_view reason;
  std::string message;
};

// Returns the first reason for which the budget can't be applied as it is written.
std::optional<BudgetFault> find_fault(const BudgetInput& in, const std::string& wrong_schedule) {
  if (const auto word = reconcile::find_unknown_word(in.budget->spec); !word.empty())
    return BudgetFault{api::reason::budget_unreadable,
                       "spec." + word +
                           " is a word that this version of endstate doesn't know: nothing forward is "
                           "done in the clusters that it selects until endstate is upgraded, or the budget edited"};
  if (!wrong_schedule.empty()) return BudgetFault{api::reason::schedule_invalid, wrong_schedule};
  for (const auto& account : in.accounts)
    if (!account.too_wide.empty())
      return BudgetFault{api::reason::budget_too_wide,
                         "it isn't counted in Cluster " + account.cluster.str() + ", and holds what is forward there: " + account.too_wide};
  if (!in.missing.empty()) return BudgetFault{api::reason::metric_source_not_found, in.missing};
  return std::nullopt;
}

void set_conditions(api::ChangeBudgetStatus& status, const BudgetInput& in, const std::optional<BudgetFault>& fault) {
  using enum reconcile::ConditionStatus;
  const std::string_view message = fault ? std::string_view(fault->message) : std::string_view();
  set(status, in, api::condition::ready, fault ? false_ : true_, fault ? fault->reason : api::reason::ready, message);
  set(status, in, api::condition::reconciling, false_, api::reason::up_to_date, {});
  set(status, in, api::condition::stalled, fault ? true_ : false_, fault ? fault->reason : api::reason::not_stalled, message);
}

// The annotation that resets a breaker is removed as soon as the ledger of the cluster that it names shows the breaker as closed.
bool is_reset_done(const BudgetInput& in, std::string_view asked) {
  for (const auto& account : in.accounts) {
    if (account.cluster.str() != asked) continue;
    if (!is_written(account)) return false;
    const auto& all = account.ledger->status.breakers;
    return std::none_of(all.begin(), all.end(),
                        [&](const auto& b) { return b.budget == in.budget->metadata.name && b.state != api::BreakerState::closed; });
  }
  return true;  // it selects no such cluster
}

}  // namespace

reconcile::Plan plan_summary(const BudgetInput& in) {
  const auto& budget = *in.budget;
  if (auto finalizer = plan_retention(budget, in.live)) {
    reconcile::Plan first;
    first.actions.push_back(std::move(*finalizer));
    return first;
  }
  api::ChangeBudgetStatus status;
  if (in.live.all > 0) status.live_clusters = in.live.all;
  status.observed_generation = budget.metadata.generation;
  status.conditions = budget.status.conditions;
  for (std::size_t i = 0; i < in.accounts.size(); ++i) {
    const bool is_shown = i < max_clusters;
    put_breakers(status, in, in.accounts[i], is_shown);
    if (!is_shown) continue;
    put_usage(status, in, in.accounts[i]);
    put_checks(status, in, in.accounts[i]);
  }
  auto schedules = look_at_schedules(in);
  status.schedules = std::move(schedules.all);
  set_conditions(status, in, find_fault(in, schedules.wrong));

  reconcile::Plan plan;
  judge_trust(status, in, plan);
  const auto asked = budget.metadata.annotations.get(api::annotation::reset_breaker);
  const bool done = !asked.empty() && is_reset_done(in, asked);
  if (done)
    plan.actions.push_back(reconcile::write::on(reconcile::kind_of<api::ChangeBudget>, budget.metadata,
                                                reconcile::write::PatchSteps{reconcile::JsonPatch().remove(
                                                    "/metadata/annotations/" + reconcile::pointer(api::annotation::reset_breaker))},
                                                "the breaker is closed"));
  plan.status =
      reconcile::new_status(reconcile::kind_of<api::ChangeBudget>, budget.metadata, status, !reconcile::same(status, budget.status));
  const bool is_urgent =
      budget.status.observed_generation != budget.metadata.generation || budget.status.live_clusters != status.live_clusters;
  plan.status->settle = is_urgent ? 0s : settle;
  if (is_busy(status)) plan.again = settle;  // windows become empty without any event
  if (schedules.turns) {
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(*schedules.turns - in.now);
    reconcile::look_again(plan.again, std::clamp<std::chrono::milliseconds>(wait, 1s, schedule_period));
  } else if (!plan.again && reconcile::is_false(status.conditions, api::condition::ledgers_trusted)) {
    plan.again = std::chrono::milliseconds(60'000);
  }
  return plan;
}

}  // namespace endstate::guard
