#include "controllers/channel/plan.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "controllers/channel/number.hpp"
#include "controllers/channel/pass.hpp"
#include "controllers/channel/record.hpp"
#include "controllers/common/marks.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::channel {
namespace {

using namespace std::chrono_literals;
using reconcile::Action, reconcile::kind_of;

constexpr std::size_t max_cluster_writes = 100;  // the actor carries out no more in one pass
constexpr auto counts_settle = 1s;

Action write_part(const api::Cluster& cluster, const ClusterChannelStatus& part, std::string why) {
  return reconcile::write::on(kind_of<api::Cluster>, cluster.metadata, reconcile::write::ApplyStatus{part}, std::move(why));
}

// The condition has no observedGeneration, and says nothing of the release while it is True. So a release costs two writes for a Cluster.
std::optional<Action> tell_cluster(const ChannelSnapshot& s, const Subscriber& c) {
  const auto& stored = c.cluster->status;
  const auto* old = reconcile::find_condition(stored.conditions, api::condition::subscribed);
  const auto status = c.refusal ? api::ConditionStatus::false_ : api::ConditionStatus::true_;
  const auto why = c.refusal ? c.refusal->reason : api::reason::subscribed;
  const auto message = c.refusal ? c.refusal->message : "it is in wave " + c.wave->name.str();
  const bool is_told = old != nullptr && old->reason == why && old->message == message && stored.channel && stored.channel->name == s.name;
  if (!c.next && is_told) return std::nullopt;
  const ClusterChannelStatus part{
      .channel = c.turn() != nullptr ? *c.turn() : api::ChannelTurn{.name = s.name},
      .conditions = {{.type = api::condition::subscribed,
                      .status = status,
                      .reason = why,
                      .message = message,
                      .last_transition_time = old != nullptr && old->status == status ? old->last_transition_time : s.now}}};
  return write_part(*c.cluster, part, !c.next ? message : c.is_in_turn() ? "its update begins" : "its update ends");
}

// Turns come first, so that Clusters which may not subscribe can't hold them up.
void tell_clusters(const ChannelSnapshot& s, const std::vector<Subscriber>& subscribers, reconcile::Plan& plan) {
  const auto has_room = [&] { return plan.actions.size() < max_cluster_writes; };
  for (const bool of_turns : {true, false})
    for (const auto& c : subscribers)
      if (c.next.has_value() == of_turns && has_room())
        if (auto action = tell_cluster(s, c)) plan.actions.push_back(std::move(*action));
  for (const auto& cluster : s.clusters)
    if (!cluster->spec.channel_ref && has_room()) plan.actions.push_back(write_part(*cluster, {}, "it has left its channel"));
}

bool begins_turn(const Subscriber& c) { return c.next && c.is_in_turn(); }

// The status counts a turn before it is written. So if it counts none, the old leader has written none that the cache could lack.
std::optional<Action> catch_up(const ChannelPass& p) {
  const auto first = std::ranges::find_if(p.subscribers, begins_turn);
  const auto& stored = p.channel.status.waves;
  if (p.s.caught_up || first == p.subscribers.end() || std::ranges::none_of(stored, [](const auto& w) { return w.updating > 0; }))
    return std::nullopt;
  const auto& meta = first->cluster->metadata;
  auto action = reconcile::write::annotate(kind_of<api::Cluster>, meta, seen_version, meta.resource_version,
                                           "a new leader must see what the old one has written");
  action.mark = caught_up;
  return action;
}

// The status is stored first if a decision is in it. Its resourceVersion then also proves that nobody has paused or edited the channel.
void write_status(ChannelPass& p) {
  const auto& stored = p.channel.status;
  const bool changed = !reconcile::same(p.status, stored);
  auto& write = p.plan.status.emplace(reconcile::new_status(kind_of<api::ReleaseChannel>, p.channel.metadata, p.status, changed));
  write.first = changed && (!p.plan.actions.empty() || !p.plan.events.empty() || p.status.checks != stored.checks ||
                            p.status.observed_generation != stored.observed_generation || p.status.phase != stored.phase ||
                            !reconcile::same(p.status.history, stored.history) ||
                            is_paused(p.channel) != reconcile::is_true(stored.conditions, api::condition::paused));
  if (!write.first) write.settle = counts_settle;
}

void decide(ChannelPass& p) {
  for (const auto& wave : p.channel.spec.waves) p.waves.push_back({.spec = &wave});
  for (auto& c : p.subscribers)
    if (c.wave != nullptr) p.waves[static_cast<std::size_t>(c.wave - p.channel.spec.waves.data())].clusters.push_back(&c);
  recall_decisions(p.s, p.status.history);
  if (open_record(p.status.history, p.channel.spec.release, p.s.now) && p.is_in_flight())
    p.note(false, api::reason::release_started, "Release",
           release_text(p.release()) + " by " + p.record().author.str() + (p.is_on_trial() ? " begins" : " is a rollback, and begins"));
  read_approvals(p);
  end_turns(p);
  run_checks(p);
  for (const auto& c : p.subscribers)
    if (c.next && c.next->result == api::TurnResult::failed)
      p.note(true, api::reason::cluster_failed, c.cluster->metadata.name.str(),
             "Cluster " + c.cluster->metadata.key().str() + ": " + c.next->message.str());
  judge_release(p);
  advance_waves(p);
  give_turns(p);
  describe_channel(p);
}

ChannelPlan plan_without_channel(const ChannelSnapshot& s) {
  ChannelPlan out;
  std::optional<std::chrono::seconds> again;
  for (const auto& a : s.approvals)
    if (!a->metadata.deleting())
      out.plan.actions.push_back(reconcile::write::remove(kind_of<api::Approval>, a->metadata, "its channel is gone"));
  tell_clusters(s, subscribers_of(s, again), out.plan);
  if (s.clusters.empty() && s.record && s.record->object)
    out.plan.actions.push_back(reconcile::write::remove(kind_of<reconcile::ControllerRevision>, s.record->object->metadata,
                                                        "its channel is gone, and no Cluster names it"));
  return out;
}

}  // namespace

ChannelPlan plan_in_full(const ChannelSnapshot& s, bool lists_subscribers) {
  ChannelPlan out;
  if (!s.fresh) {
    out.plan.again = 1s;
    return out;
  }
  if (!s.channel) return plan_without_channel(s);
  ChannelPass p{.s = s, .channel = *s.channel, .versions = VersionJudge(s), .subscribers = {}, .status = s.channel->status};
  if (!unresolved_number(*s.channel).empty()) {
    // The release is judged when the stored status says what it stands for, or when that can't be found.
    auto found = resolve_number(s, p.plan);
    if (found.release) p.status.resolved = std::move(found.release);
    if (!found.problem) {
      p.plan.status = reconcile::new_status(kind_of<api::ReleaseChannel>, s.channel->metadata, p.status, p.status != s.channel->status);
      out.plan = std::move(p.plan);
      out.status = std::move(p.status);
      return out;
    }
    p.unresolved = std::move(found.problem);
    reconcile::look_again(p.again, 5s);
  }
  p.subscribers = subscribers_of(s, p.again);
  decide(p);
  if (auto first = catch_up(p)) {
    out.plan.actions.push_back(std::move(*first));
    return out;
  }
  if (auto record = record_decisions(s, p.status.history)) p.plan.actions.push_back(std::move(*record));
  tell_clusters(s, p.subscribers, p.plan);
  if (std::ranges::any_of(p.subscribers, begins_turn))
    for (auto& action : p.plan.actions)
      if (action.kind == &kind_of<api::Cluster>) action.mark = caught_up;
  write_status(p);
  if (p.again) p.plan.again = std::max<std::chrono::milliseconds>(*p.again, 1s);
  if (lists_subscribers)
    for (const auto& c : p.subscribers) out.subscribers.push_back(c.note());
  out.plan = std::move(p.plan);
  out.status = std::move(p.status);
  return out;
}

reconcile::Plan plan(const ChannelSnapshot& snapshot) {
  auto out = plan_in_full(snapshot).plan;
  out.rest = reconcile::rest_after(snapshot.clusters.size() + snapshot.sets.size());
  return out;
}

std::string approved_text(const api::ReleaseChannelSpec& spec) {
  return reconcile::encode(spec.release) + reconcile::encode(spec.waves) + reconcile::encode(spec.on_failure);
}

}  // namespace endstate::channel
