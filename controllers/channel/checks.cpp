// The metric checks of a wave. They run in rounds for each Cluster that soaks, and a round that passes after the soak time ends its turn.
// A plan may ask only so many queries, so the Clusters of a large wave take turns.
#include <algorithm>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/channel/pass.hpp"
#include "controllers/metric_source/metric_check.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::channel {
namespace {

using api::CheckResult;

std::string key_text(const Subscriber& c) { return c.cluster->metadata.key().str(); }

const api::MetricSource* source_of(const ChannelSnapshot& s, const api::MetricCheck& check, const Subscriber& c) {
  const api::MetricSource* own = nullptr;
  for (const auto& source : s.metric_sources) {
    if (!(source->metadata.name == check.source_ref.name)) continue;
    if (source->metadata.name_space == api::system_namespace) return source.get();
    if (source->metadata.name_space == c.cluster->metadata.name_space) own = source.get();
  }
  return own;
}

// A check that is inconclusive goes on asking, and begins anew with the first clear answer.
void count_answer(api::CheckStatus& status, const api::MetricCheck& check, const metrics::MetricAnswer& answer) {
  if (status.result != CheckResult::inconclusive) return metrics::advance(status, check, answer);
  if (answer.time == status.time) return;
  api::CheckStatus anew{.name = status.name};
  metrics::advance(anew, check, answer);
  if (anew.good + anew.bad == 0) anew.result = CheckResult::inconclusive;
  status = std::move(anew);
}

class CheckRound {
 public:
  CheckRound(ChannelPass& p, Subscriber& c, api::ClusterChecks& round) : p_(p), c_(c), round_(round) {
    std::vector<api::CheckStatus> aligned;
    for (const auto& check : c.wave->checks) {
      const auto old = std::ranges::find(round.checks, check.name, &api::CheckStatus::name);
      aligned.push_back(old != round.checks.end() ? *old : api::CheckStatus{.name = check.name});
    }
    round.checks = std::move(aligned);
  }

  void count_answers() {
    each_check([&](const api::MetricCheck& check, api::CheckStatus& status, const reconcile::Query& query) {
      if (const auto fact = p_.s.facts.find(query.id); fact != p_.s.facts.end())
        count_answer(status, check, metrics::read_answer(fact->second));
    });
    if (const auto* failed = with(CheckResult::failed))
      return c_.end_turn(api::TurnResult::failed, "check " + failed->name.str() + " failed: " + failed->message.str(), p_.s.now);
    if (has_passed() && soak_left(p_, c_).count() <= 0) c_.end_turn(api::TurnResult::complete, {}, p_.s.now);
  }

  bool has_passed() const {
    return std::ranges::count(round_.checks, CheckResult::passed, &api::CheckStatus::result) == std::ssize(round_.checks);
  }

  void ask() {
    if (has_passed())
      for (auto& status : round_.checks)
        status = {.name = status.name, .value = status.value, .message = status.message, .time = status.time};
    each_check([&](const api::MetricCheck& check, const api::CheckStatus& status, reconcile::Query query) {
      if (status.result == CheckResult::passed) return;
      const auto due = metrics::due_in(check, status, p_.s.now);
      reconcile::look_again(p_.again, due.count() > 0 ? due : api::interval(check));
      if (due.count() == 0) p_.plan.queries.push_back(std::move(query));
    });
    if (const auto* unclear = with(CheckResult::inconclusive))
      hold(api::reason::analysis_inconclusive, "check " + unclear->name.str() + " has no clear answer: " + unclear->message.str());
  }

 private:
  const api::CheckStatus* with(CheckResult result) const {
    const auto at = std::ranges::find(round_.checks, result, &api::CheckStatus::result);
    return at == round_.checks.end() ? nullptr : &*at;
  }

  void hold(std::string_view reason, const std::string& why) {
    c_.say(api::SubscriberState::blocked, reason, why);
    if (!p_.stop) p_.stop = ChannelProblem{reason, "Cluster " + key_text(c_) + ": " + why};
  }

  // The id of a query has the round and the question in it, so an answer from before doesn't count.
  template <class Visit>
  void each_check(const Visit& visit) {
    const auto& meta = c_.cluster->metadata;
    for (std::size_t i = 0; i < round_.checks.size(); ++i) {
      const auto& check = c_.wave->checks[i];
      const auto* source = source_of(p_.s, check, c_);
      if (source == nullptr) {
        hold(api::reason::metric_source_not_found, "MetricSource " + check.source_ref.name.str() + " of check " + check.name.str() +
                                                       " is neither in endstate-system nor in " + meta.name_space.str());
        continue;
      }
      const metrics::Scope scope{.name_space = meta.name_space, .cluster = meta.name, .set = {}, .revision = {}, .step = {}};
      auto query = metrics::question({}, *source, metrics::expand(check.query, scope));
      query.id = "check/" + round_.cluster.str() + "/" + check.name.str() + "/" +
                 reconcile::hash_of(query.http->url + reconcile::format_rfc3339(round_.start_time));
      query.max_age = api::interval(check);
      visit(check, round_.checks[i], std::move(query));
    }
  }

  ChannelPass& p_;
  Subscriber& c_;
  api::ClusterChecks& round_;
};

struct Candidate {
  Subscriber* subscriber;
  std::string key;
};

// Those that have soaked come first. The others go round, beginning after the one that was taken last.
void sort_candidates(const ChannelPass& p, std::vector<Candidate>& candidates) {
  const auto& stored = p.channel.status.checks;
  const auto last = stored.empty() ? std::string() : stored.back().cluster.str();
  std::ranges::sort(candidates, {}, [&](const Candidate& c) {
    return std::tuple(soak_left(p, *c.subscriber).count() > 0, c.key <= last, std::string_view(c.key));
  });
}

}  // namespace

void run_checks(ChannelPass& p) {
  std::vector<Candidate> waiting;
  for (auto& c : p.subscribers)
    if (c.wave != nullptr && !c.wave->checks.empty() && c.sight == SubscriberSight::seen && is_soaking(p, c))
      waiting.push_back({&c, key_text(c)});
  const bool is_crowded = waiting.size() > p.status.checks.size();
  auto room = static_cast<std::ptrdiff_t>(api::max_check_queries);
  std::vector<api::ClusterChecks> rounds;
  // A round that has ended a turn stays until the Cluster's status has that, because the write may fail.
  for (auto& round : p.status.checks) {
    const auto at = std::ranges::find(waiting, round.cluster.view(), &Candidate::key);
    if (at == waiting.end() || round.start_time < at->subscriber->turn()->start_time || std::ssize(at->subscriber->wave->checks) > room)
      continue;
    auto& c = *at->subscriber;
    CheckRound one(p, c, round);
    one.count_answers();
    waiting.erase(at);
    if (c.is_in_turn() && one.has_passed() && is_crowded) continue;
    if (c.is_in_turn()) one.ask();
    room -= std::ssize(round.checks);
    rounds.push_back(std::move(round));
  }
  if (room > 0) sort_candidates(p, waiting);
  for (auto& candidate : waiting) {
    room -= std::ssize(candidate.subscriber->wave->checks);
    if (room < 0) break;
    CheckRound(p, *candidate.subscriber, rounds.emplace_back(api::ClusterChecks{candidate.key, p.s.now, {}})).ask();
  }
  p.status.checks = std::move(rounds);
}

}  // namespace endstate::channel
