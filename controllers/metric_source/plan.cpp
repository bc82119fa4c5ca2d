#include "controllers/metric_source/plan.hpp"

#include <algorithm>

#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/metric_source/metric_answer.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::metric_source {
namespace {

using api::ConditionStatus;
using namespace std::chrono_literals;

constexpr auto period = 60s, period_of_silence = 15s;
constexpr std::chrono::milliseconds early{5'000};  // an answer is a little younger than the period when the next query is due

struct SourceCondition {
  ConditionStatus status{};
  std::string_view reason;
  std::string message;
};

// Removes the digits, so that "after 3 ms" and "after 4 ms" count as the same message.
std::string without_digits(std::string_view message) {
  std::string out(message);
  std::erase_if(out, [](char c) { return c >= '0' && c <= '9'; });
  return out;
}

SourceCondition judge(const MetricSourceSnapshot& s) {
  const auto& status = s.source->status;
  const auto* old = reconcile::find_condition(status.conditions, api::condition::reachable);
  if (!s.answer) {
    // Another process has asked recently. Keep its result until there is an answer, unless the spec has changed.
    if (old && status.observed_generation == s.source->metadata.generation) return {old->status, old->reason.view(), old->message.str()};
    return {ConditionStatus::unknown, api::reason::progressing, "not asked yet"};
  }
  const auto answer = metrics::read_answer(*s.answer);
  using Kind = metrics::MetricAnswer::Kind;
  if (answer.kind == Kind::number && answer.value == 1) return {ConditionStatus::true_, api::reason::reachable, ""};
  std::string message =
      answer.kind == Kind::error ? answer.message : "vector(1) was answered with something else: is this a Prometheus server?";
  if (old && old->status == ConditionStatus::false_ && without_digits(old->message.view()) == without_digits(message))
    message = old->message.str();
  return {ConditionStatus::false_, api::reason::not_reachable, std::move(message)};
}

void set(api::MetricSourceStatus& status, const MetricSourceSnapshot& s, std::string_view type, SourceCondition line) {
  reconcile::set_condition(status.conditions,
                           {.type = type,
                            .status = line.status,
                            .reason = line.reason,
                            .message = reconcile::Text(line.message),
                            .last_transition_time = {},
                            .observed_generation = s.source->metadata.generation},
                           s.now);
}

}  // namespace

MetricSourcePlan plan_in_full(const MetricSourceSnapshot& s) {
  const auto& source = *s.source;
  MetricSourcePlan out;
  if (source.metadata.deleting()) return out;
  const auto reachable = judge(s);
  out.status = source.status;
  out.status.observed_generation = source.metadata.generation;
  using enum ConditionStatus;
  const bool good = reachable.status == true_, bad = reachable.status == false_;
  set(out.status, s, api::condition::reachable, reachable);
  set(out.status, s, api::condition::ready, {good ? true_ : false_, good ? api::reason::ready : reachable.reason, reachable.message});
  set(out.status, s, api::condition::reconciling, {good || bad ? false_ : true_, good ? api::reason::ready : reachable.reason, ""});
  set(out.status, s, api::condition::stalled,
      {bad ? true_ : false_, bad ? reachable.reason : api::reason::not_stalled, bad ? reachable.message : ""});

  auto query = metrics::question(std::string(up_query), source, "vector(1)");
  const auto next = bad ? period_of_silence : period;
  query.max_age = next - early;
  out.plan.queries.push_back(std::move(query));
  out.plan.again = next;
  out.plan.status = reconcile::new_status(reconcile::kind_of<api::MetricSource>, source.metadata, out.status,
                                          !reconcile::same(out.status, source.status));
  return out;
}

reconcile::Plan plan(const MetricSourceSnapshot& s) { return plan_in_full(s).plan; }

}  // namespace endstate::metric_source
