// What needs a person. It is the first thing on the overview.
#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "src/console/pages/pages.hpp"
#include "src/kubectl/release/texts.hpp"

namespace endstate::console {
namespace {

using reconcile::find_condition, reconcile::is_true;
using Verdict = kubectl::Progress::Verdict;

constexpr std::chrono::days certificate_warning{30};
constexpr std::size_t max_attention = 100;

enum class Urgency : std::uint8_t { critical, warning, waiting };
constexpr const char* urgency_names[] = {"Critical", "Warning", "Waiting"};

struct Concern {
  Urgency urgency{};
  std::string_view kind;
  const reconcile::ObjectMeta* meta = nullptr;
  std::string title;
  Text reason, message;
  WallTime since{};
};
using Concerns = std::vector<Concern>;

template <class T>
void add_by_condition(Concerns& out, Urgency urgency, const T& object, std::string title, std::string_view type) {
  if (const auto* c = find_condition(object.status.conditions, type))
    out.push_back(
        {urgency, reconcile::resource_of<T>.kind, &object.metadata, std::move(title), c->reason, c->message, c->last_transition_time});
}

void add_concerns(const api::ReleaseChannel& c, Concerns& out) {
  const auto verdict = kubectl::progress_of(c).verdict;
  const auto phase = c.status.phase;
  const auto release = "Release " + c.spec.release.id.str();
  if (phase == api::ChannelPhase::failed || phase == api::ChannelPhase::rolling_back || phase == api::ChannelPhase::rolled_back)
    add_by_condition(out, phase == api::ChannelPhase::rolled_back ? Urgency::warning : Urgency::critical, c, release + " has failed",
                     api::condition::ready);
  else if (verdict == Verdict::failed)
    add_by_condition(out, Urgency::warning, c, release + " is stalled", api::condition::stalled);
  else if (verdict == Verdict::waits)
    add_by_condition(out, Urgency::waiting, c, release + (is_paused(c) ? " is paused" : " waits for an approval"), api::condition::ready);
}

void add_concerns(const api::MachineSet& set, Concerns& out) {
  const auto& rollout = set.status.rollout;
  const auto verdict = kubectl::progress_of(set).verdict;
  const bool is_back = rollout && rollout->phase == api::RolloutPhase::rolled_back;
  const bool goes_back = rollout && rollout->phase == api::RolloutPhase::rolling_back;
  if (is_true(set.status.conditions, api::condition::stalled))
    add_by_condition(out, is_back ? Urgency::warning : Urgency::critical, set,
                     is_back ? "A rollout was rolled back" : "A rollout is stalled", api::condition::stalled);
  else if (verdict == Verdict::failed && goes_back)
    add_by_condition(out, Urgency::warning, set, "A rollout is being rolled back", api::condition::rolling_out);
  else if (is_true(set.status.conditions, api::condition::paused))
    add_by_condition(out, Urgency::waiting, set, "A set is paused", api::condition::paused);
  else if (verdict == Verdict::waits)
    add_by_condition(out, Urgency::waiting, set, "A rollout waits for a person", api::condition::rolling_out);
}

void add_concerns(const api::Cluster& c, WallTime now, Concerns& out) {
  if (const auto since = out_of_sight_since(c)) {
    const auto* connected = find_condition(c.status.conditions, api::condition::connected);
    out.push_back({Urgency::critical, "Cluster", &c.metadata, "A cluster is unreachable", api::reason::connection_lost,
                   connected != nullptr ? connected->message : Text(), *since});
  } else if (is_true(c.status.conditions, api::condition::stalled)) {
    add_by_condition(out, Urgency::critical, c, "A cluster is stalled", api::condition::stalled);
  }
  if (is_true(c.status.conditions, api::condition::common_fault))
    add_by_condition(out, Urgency::critical, c, "Machines have broken together", api::condition::common_fault);
  const auto& all = c.status.control_plane.certificates;
  const auto first =
      std::ranges::min_element(all, {}, [](const auto& one) { return one.not_after == WallTime{} ? WallTime::max() : one.not_after; });
  if (first != all.end() && first->not_after != WallTime{} && first->not_after < now + certificate_warning)
    out.push_back({first->not_after < now + std::chrono::days(7) ? Urgency::critical : Urgency::warning,
                   "Cluster",
                   &c.metadata,
                   "A certificate is near its end",
                   {},
                   first->name.str() + " is valid until " + reconcile::format_rfc3339(first->not_after)});
}

void add_concerns(const api::Repair& r, Concerns& out) {
  if (r.status.phase != api::RepairPhase::needs_human || r.status.acknowledged) return;
  add_by_condition(out, Urgency::warning, r, "The repair of " + r.spec.subject.name.str() + " needs a person", api::condition::stalled);
}

void add_breakers(const FleetPicture& p, const api::ChangeBudget& budget, Concerns& out) {
  for (const auto& breaker : budget.status.breakers) {
    const auto name = breaker.cluster.view();
    const auto cluster = p.find<api::Cluster>(name.substr(0, name.find('/')), name.substr(name.find('/') + 1));
    if (cluster && breaker.state == api::BreakerState::open)
      out.push_back({Urgency::critical, "Cluster", &cluster->metadata, "The breaker of budget " + budget.metadata.name.str() + " is open",
                     breaker.reason, breaker.message, breaker.since});
  }
}

}  // namespace

json attention_in(const FleetPicture& p) {
  Concerns all;
  for (const auto& c : p.all<api::Cluster>()) add_concerns(*c, p.now, all);
  for (const auto& c : p.all<api::ReleaseChannel>()) add_concerns(*c, all);
  for (const auto& budget : p.all<api::ChangeBudget>()) add_breakers(p, *budget, all);
  for (const auto& set : p.all<api::MachineSet>()) add_concerns(*set, all);
  for (const auto& repair : p.all<api::Repair>()) add_concerns(*repair, all);
  std::ranges::stable_sort(all, {}, &Concern::urgency);
  json out{{"count", all.size()}, {"first", json::array()}};
  all.resize(std::min(all.size(), max_attention));
  for (const auto& c : all)
    out["first"].push_back({{"urgency", urgency_names[static_cast<std::size_t>(c.urgency)]},
                            {"kind", c.kind},
                            {"namespace", c.meta->name_space.view()},
                            {"name", c.meta->name.view()},
                            {"title", c.title},
                            {"reason", c.reason.view()},
                            {"message", c.message.view()},
                            {"since", time_json(c.since)}});
  return out;
}

}  // namespace endstate::console
