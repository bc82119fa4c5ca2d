#include "controllers/machine_set/channel/channel.hpp"

#include <algorithm>
#include <memory>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/machine_set/channel/evidence.hpp"
#include "controllers/machine_set/settings/record.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/machine_set/waiting.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine_set {
namespace {

// Returns what the set has in that slot: as it was told last, as its template was, or as all of its machines agree. Empty: not known.
Text version_kept(const MachineSetSnapshot& s, const Text& slot) {
  const auto& status = s.set->status;
  if (status.channel)
    if (auto told = api::version_in(status.channel->packages, slot); !told.empty()) return told;
  std::optional<Text> agreed;
  for (const auto* some : {&s.machines, &s.orphans})
    for (const auto& m : *some) {
      auto has = api::version_in(m->spec.packages, slot);
      if (!status.update_revision.empty() && status.update_revision == m->metadata.labels.get(api::label::revision)) return has;
      if (!m->metadata.deleting()) agreed = !agreed || *agreed == has ? has : Text();
    }
  return agreed.value_or(Text());
}

Problem why_no_turn(const api::MachineSet& set, const api::Cluster* cluster) {
  const auto& name = set.spec.cluster_name;
  if (cluster == nullptr)
    return {api::reason::cluster_not_found, "Cluster " + name.str() + " doesn't exist in namespace " + set.metadata.name_space.str(),
            "Cluster", name};
  if (!cluster->spec.channel_ref)
    return {
        api::reason::channel_not_found, "packages say fromChannel, but Cluster " + name.str() + " has no channelRef", "ReleaseChannel", {}};
  const auto& channel = cluster->spec.channel_ref->name;
  const auto* c = reconcile::find_condition(cluster->status.conditions, api::condition::subscribed);
  if (c != nullptr && c->status == api::ConditionStatus::false_ && !(c->reason == api::reason::nothing_follows))
    return {c->reason, c->message.str(), "ReleaseChannel", channel};
  return {api::reason::waiting_for_channel, "ReleaseChannel " + channel.str() + " hasn't begun to update Cluster " + name.str() + " yet",
          "ReleaseChannel", channel};
}

std::optional<Problem> hold_of(const api::Cluster& cluster, const api::ReleaseChannel* channel) {
  const auto& turn = *channel::turn_of(cluster);
  if (auto why = channel::why_held(cluster, channel)) return Problem{why->reason, std::move(why->message), "ReleaseChannel", turn.name};
  if (turn.result != api::TurnResult::none || turn.control_plane != api::ControlPlaneOrder::first || channel::has_control_plane(cluster))
    return std::nullopt;
  return Problem{api::reason::waiting_for_control_plane, "the control plane gets " + turn.release.control_plane.str() + " first", "Cluster",
                 cluster.metadata.name};
}

ChannelFacts facts_of_turn(const api::MachineSet& set, const api::Cluster* cluster, const api::ReleaseChannel* channel) {
  ChannelFacts out;
  const auto* turn = cluster != nullptr ? channel::turn_of(*cluster) : nullptr;
  if (turn == nullptr) {
    out.unsubscribed = out.hold = why_no_turn(set, cluster);
    return out;
  }
  out.hold = hold_of(*cluster, channel);
  const auto* c = reconcile::find_condition(cluster->status.conditions, api::condition::subscribed);
  if (c != nullptr &&
      (c->reason == api::reason::channel_not_found || c->reason == api::reason::not_permitted || c->reason == api::reason::no_wave))
    out.unsubscribed = why_no_turn(set, cluster);
  out.release = channel::release_text(turn->release) + " of ReleaseChannel " + turn->name.str();
  out.given_time = judged_since(*turn);
  if (channel::stays_in_turn(*cluster, set)) return out;
  out.turn_start = turn->result == api::TurnResult::none ? turn->start_time : WallTime{};
  out.goes_back = channel::goes_back(*cluster);
  return out;
}

std::vector<api::PackageSlot> slots_in(const Revision* revision, const ChannelFacts& facts) {
  std::vector<api::PackageSlot> out;
  if (revision == nullptr) return out;
  const auto& has = revision->template_.spec.packages;
  for (const auto& slot : facts.packages)
    if (const auto at = std::ranges::find(has, slot.name, &api::TemplateSlot::name); at != has.end())
      out.push_back({at->name, at->version_ref});
  return out;
}

bool brings_channel_packages(const MachineSetSnapshot& s, const Revisions& revisions) {
  return slots_in(revisions.find(revisions.current), *s.channel) != s.channel->packages;
}

bool brings_number(const MachineSetSnapshot& s, const Revisions& revisions) {
  const auto version_of = [](const api::MachineTemplate& t) {
    const auto at = std::ranges::find(t.spec.packages, Text(channel::numbered_slot), &api::TemplateSlot::name);
    return at != t.spec.packages.end() ? at->version_ref.name : Text();
  };
  const auto* current = s.number ? revisions.find(revisions.current) : nullptr;
  return current != nullptr && !(version_of(current->template_) == version_of(s.set->spec.template_));
}

bool have_machines_got(const MachineSetSnapshot& s, const api::MachineSetStatus& next) {
  const auto& rollout = *next.rollout;
  if (!(rollout.revision == next.update_revision) || rollout.phase == api::RolloutPhase::rolling_back) return false;
  if (next.current_revision == next.update_revision) return rollout.phase == api::RolloutPhase::complete;
  // Something else of the template is being rolled out.
  return std::ranges::all_of(s.machines, [&](const auto& m) {
    return std::ranges::all_of(s.channel->packages, [&](const auto& slot) { return std::ranges::count(m->spec.packages, slot) > 0; });
  });
}

}  // namespace

void follow_channel(MachineSetSnapshot& s, const api::Cluster* cluster, const api::ReleaseChannel* channel) {
  const auto* turn = cluster != nullptr ? channel::turn_of(*cluster) : nullptr;
  auto facts = facts_of_turn(*s.set, cluster, channel);
  auto set = std::make_shared<api::MachineSet>(*s.set);
  auto& slots = set->spec.template_.spec.packages;
  for (auto& slot : slots) {
    if (!is_from_channel(slot)) continue;
    auto version = turn != nullptr ? api::version_in(turn->release.packages, slot.name) : Text();
    if (version.empty() && turn != nullptr)
      facts.unsubscribed =
          Problem{api::reason::not_in_release,
                  facts.release.str() + " has no package " + slot.name.str() + ": give the slot a versionRef, or release one",
                  "ReleaseChannel", turn->name};
    if (version.empty() || channel::stays_in_turn(*cluster, *set)) version = version_kept(s, slot.name);
    if (version.empty() && !facts.unsubscribed) version = api::version_in(turn->release.packages, slot.name);
    if (version.empty()) facts.unknown = facts.unsubscribed;
    slot = {slot.name, {version}};
    if (!version.empty()) facts.packages.push_back({slot.name, {version}});
  }
  std::erase_if(slots, [](const auto& slot) { return slot.version_ref.name.empty(); });
  // The first revision of a set takes no steps, so a hold must keep it from being made.
  if (!facts.unknown && set->status.current_revision.empty() && s.machines.empty() && s.orphans.empty()) facts.unknown = facts.hold;
  const auto& before = set->status.channel;
  if (facts.turn_start != WallTime{} && before && before->current_packages != facts.packages)
    s.editor = Editor{channel::editor_of(*turn), facts.turn_start};
  s.set = std::move(set);
  s.channel = std::move(facts);
}

void follow_number(MachineSetSnapshot& s, const api::Cluster& cluster, const api::ReleaseChannel* channel) {
  if (!channel::gets_number(cluster, *s.set)) return;
  const auto& turn = *channel::turn_of(cluster);
  auto& facts = s.number.emplace();
  if (auto why = channel::why_number_held(cluster, channel, *s.set))
    facts.hold = Problem{why->reason, std::move(why->message), "ReleaseChannel", turn.name};
  if (turn.result != api::TurnResult::none) return;
  facts.editor = {channel::editor_of(turn), turn.start_time};
  if (!channel::goes_back(cluster) && channel::is_edited_for_number(cluster, *s.set)) facts.retry_start = turn.start_time;
}

const Problem* hold_by_channel(const MachineSetSnapshot& s, const Revisions& revisions) {
  if (s.channel && s.channel->hold && brings_channel_packages(s, revisions)) return &*s.channel->hold;
  return brings_number(s, revisions) && s.number->hold ? &*s.number->hold : nullptr;
}

const std::optional<Editor>& editor_of_update(const MachineSetSnapshot& s, const Revisions& revisions) {
  return brings_number(s, revisions) && s.number->editor ? s.number->editor : s.editor;
}

bool is_asked_for_since(const MachineSetSnapshot& s, const Revisions& revisions, WallTime time) {
  return (s.channel && time < s.channel->turn_start && brings_channel_packages(s, revisions)) ||
         (brings_number(s, revisions) && time < s.number->retry_start);
}

std::optional<api::MachineTemplate> template_of_way_back(const MachineSetSnapshot& s) {
  if (!s.channel || !s.channel->goes_back) return std::nullopt;
  const auto& status = s.set->status;
  if (status.channel && status.channel->reached && status.channel->packages == s.channel->packages) return std::nullopt;
  const auto* recorded = recorded_current(s);
  const auto current =
      std::ranges::find(s.revisions, is_past_unknown(s) && recorded != nullptr ? recorded->hash : status.current_revision, &Revision::hash);
  if (current == s.revisions.end()) return std::nullopt;
  auto back = with_channel_packages(current->template_, *s.channel);
  const auto& own = s.set->spec.template_.spec;
  if (same_rolled_out(back.spec, own) || slots_in(&*current, *s.channel).size() < s.channel->packages.size()) return std::nullopt;
  back.spec.host_selector = own.host_selector;
  return back;
}

std::optional<api::ChannelPackages> channel_status(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts,
                                                   const api::MachineSetStatus& next) {
  if (!s.channel) return std::nullopt;
  const auto& before = s.set->status.channel;
  api::ChannelPackages out{.packages = s.channel->packages, .current_packages = slots_in(revisions.find(revisions.current), *s.channel)};
  if (before && before->reached && before->packages == out.packages) {
    out = *before;
  } else if (out.current_packages == out.packages && have_machines_got(s, next)) {
    out.reached = true;
    out.reached_time = s.now;
  }
  if (out.reached && s.cluster.sight.seen) add_evidence(s, revisions, facts, out);
  return out;
}

api::MachineSetStatus status_without_versions(const MachineSetSnapshot& s) {
  const auto& why = *s.channel->unknown;
  auto status = status_while_waiting(s, why);
  if (!status.channel) status.channel.emplace();
  status.channel->reached = false;
  show_condition(s, api::condition::subscribed, false, why, status);
  return status;
}

}  // namespace endstate::machine_set
