#include "controllers/channel/subscribers.hpp"

#include <algorithm>

#include "apis/v1alpha1/effective_spec.hpp"
#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/walk.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/versions.hpp"

namespace endstate::channel {
namespace {

using std::chrono::seconds;

bool may_subscribe(const api::ReleaseChannel& channel, const Text& name_space) {
  const auto& all = channel.spec.namespaces;
  if (all.empty()) return name_space == "default";
  return std::ranges::any_of(all, [&](const Text& one) { return one == "*" || one == name_space; });
}

// Sets either the wave or the refusal.
void place(const ChannelSnapshot& s, Subscriber& c) {
  const auto& meta = c.cluster->metadata;
  const auto refuse = [&](std::string_view reason, const std::string& what) {
    c.refusal = ChannelProblem{reason, "ReleaseChannel " + s.name.str() + " " + what};
    c.say(api::SubscriberState::left_out, reason, c.refusal->message);
  };
  if (!s.channel) return refuse(api::reason::channel_not_found, "doesn't exist: the Cluster keeps what it has");
  if (!may_subscribe(*s.channel, meta.name_space))
    return refuse(api::reason::not_permitted,
                  "doesn't list the namespace " + meta.name_space.str() + " in spec.namespaces: ask its owners");
  const auto& waves = s.channel->spec.waves;
  const auto wave = std::ranges::find_if(waves, [&](const api::Wave& w) { return api::matches(w.cluster_selector, meta.labels); });
  if (wave == waves.end()) return refuse(api::reason::no_wave, "has no wave that selects the Cluster's labels: it stays as it is");
  const auto* turn = turn_of(*c.cluster);
  const bool gets_class = takes_class(*c.cluster) && (s.channel->spec.release.class_ref || (turn != nullptr && turn->cluster_class));
  const bool has_numbers = !s.channel->spec.release.kubernetes_version.empty() || (turn != nullptr && turn->kubernetes_version);
  if (!gets_class && !(has_numbers && takes_number(*c.cluster, c.sets)) && !follows(*c.cluster) && !addons::follows_channel(*c.cluster) &&
      std::ranges::none_of(c.sets, [](const auto* set) { return follows(*set); }))
    return refuse(api::reason::nothing_follows,
                  "has nothing to change here: neither packageVersion nor an add-on or a set's package says fromChannel");
  c.wave = &*wave;
}

// By the stored status, so that the plugin's preview comes to the same result.
void look_at_sight(const ChannelSnapshot& s, Subscriber& c, std::optional<seconds>& again) {
  const auto& status = c.cluster->status;
  const auto* connected = reconcile::find_condition(status.conditions, api::condition::connected);
  const bool has_gap = !status.blind.empty() && status.blind.back().end_time == WallTime{};
  const bool is_unborn = c.cluster->spec.control_plane.type == api::ControlPlaneType::hosted && status.control_plane.version.empty();
  if (is_unborn || (!has_gap && connected != nullptr && connected->status == api::ConditionStatus::true_)) return;
  const auto since = has_gap ? status.blind.back().start_time : connected != nullptr ? connected->last_transition_time : s.now;
  const auto left = std::min(longest_wait_for_sight, api::progress_deadline(*c.wave)) - std::chrono::floor<seconds>(s.now - since);
  c.sight = left.count() > 0 ? SubscriberSight::unseen : SubscriberSight::lost;
  if (left.count() > 0) reconcile::look_again(again, left);
}

// Of a cluster whose control plane endstate doesn't run, only the kubelets count.
Text number_in(const ChannelSnapshot& s, const Subscriber& c) {
  const auto& resolved = c.cluster->status.resolved;
  if (resolved && !resolved->kubernetes_version.empty()) return resolved->kubernetes_version;
  if (c.cluster->spec.control_plane.machine_set_ref) return control_plane_of(*c.cluster).oldest;
  std::string oldest;
  for (const auto* set : c.sets)
    if (const auto* kubeadm = stored_version(s.packages, kubeadm_of(*set)))
      if (auto number = "v" + kubeadm->spec.version.str(); oldest.empty() || cluster::older(number, oldest)) oldest = std::move(number);
  return oldest;
}

void look_at_turn(Subscriber& c) {
  const auto* turn = c.turn();
  if (turn == nullptr) return;
  c.run = run_of(*c.cluster, c.sets);
  const auto rolls_back = [](const api::MachineSet* set) {
    return follows(*set) && set->status.rollout && set->status.rollout->phase == api::RolloutPhase::rolling_back;
  };
  const bool is_given_up = c.sight == SubscriberSight::lost && c.is_on_way_back();
  c.busy =
      c.is_in_turn() ? !c.run.reached && !is_given_up : turn->result == api::TurnResult::failed && std::ranges::any_of(c.sets, rolls_back);
}

template <class List>
void prefetch_items(const List& list) {
  prefetch(std::to_address(list.begin()), list.size() * sizeof *list.begin());
}

// A pass over 1,000 Clusters mostly waits for memory (walk.hpp). So it asks for their records early, and then for the lists in them.
void prefetch_ahead(const std::vector<Subscriber>& all, std::size_t at) {
  constexpr std::size_t ahead = 3;
  if (at + 2 * ahead < all.size()) {
    const auto& c = all[at + 2 * ahead];
    prefetch(c.cluster, sizeof(api::Cluster));
    for (const auto* set : c.sets) prefetch(set, sizeof *set);
  }
  if (at + ahead >= all.size()) return;
  const auto& c = all[at + ahead];
  prefetch_items(c.cluster->metadata.labels);
  prefetch_items(c.cluster->status.conditions);
  if (const auto& turn = c.cluster->status.channel) prefetch_items(turn->release.packages);
  for (const auto* set : c.sets) {
    prefetch_items(set->spec.template_.spec.packages);
    if (set->status.channel) prefetch_items(set->status.channel->packages);
  }
}

}  // namespace

void Subscriber::end_turn(api::TurnResult result, const std::string& why, WallTime now) {
  if (!next) next = *turn();
  next->wave = wave->name;
  next->result = result;
  next->message = why;
  next->end_time = now;
}

seconds Subscriber::since(WallTime start, WallTime now) const {
  return std::chrono::floor<seconds>(elapsed(start, now, blind_gaps(*cluster, {.seen = true, .since = now}, now)));
}

std::vector<Subscriber> subscribers_of(const ChannelSnapshot& s, std::optional<seconds>& again) {
  using Name = std::pair<std::string_view, std::string_view>;
  using Named = std::pair<Name, const api::Cluster*>;
  std::vector<Named> named;  // a Subscriber is too large to be sorted and searched
  for (const auto& cluster : s.clusters)
    if (const auto& meta = cluster->metadata; cluster->spec.channel_ref && !meta.deleting())
      named.emplace_back(Name(meta.name_space, meta.name), cluster.get());
  if (!std::ranges::is_sorted(named, {}, &Named::first)) std::ranges::sort(named, {}, &Named::first);
  std::vector<Subscriber> out;
  out.reserve(named.size());
  for (const auto& [name, cluster] : named) out.push_back({.cluster = cluster});
  auto at = named.begin();
  for (const auto& set : s.sets) {
    const Name name(set->metadata.name_space, set->spec.cluster_name);
    // Sets are mostly named after their Clusters, and so come in the same order.
    if (at != named.end() && at->first != name) ++at;
    if (at == named.end() || at->first != name) at = std::ranges::lower_bound(named, name, {}, &Named::first);
    if (at != named.end() && at->first == name && !set->metadata.deleting())
      out[static_cast<std::size_t>(at - named.begin())].sets.push_back(set.get());
  }
  for (std::size_t i = 0; i < out.size(); ++i) {
    prefetch_ahead(out, i);
    auto& c = out[i];
    place(s, c);
    if (c.wave == nullptr) continue;
    look_at_sight(s, c, again);
    if (takes_number(*c.cluster, c.sets)) c.number = number_in(s, c);
    look_at_turn(c);
  }
  return out;
}

api::ReleaseContent running_in(const Subscriber& c) {
  api::ReleaseContent out;
  if (follows(*c.cluster)) out.control_plane = c.cluster->status.control_plane.package_version;
  auto sets = c.sets;
  std::ranges::stable_sort(sets, std::greater(), [](const auto* set) { return set->status.replicas; });
  for (const auto* set : sets)
    if (set->status.channel)
      for (const auto& slot : set->status.channel->current_packages)
        if (api::version_in(out.packages, slot.name).empty()) out.packages.push_back(slot);
  for (const auto& addon : c.cluster->spec.addons)
    if (auto version = addons::version_in_force(*c.cluster, addon.name); is_from_channel(addon) && !version.empty())
      out.addons.push_back({addon.name, {std::move(version)}});
  for (auto* slots : {&out.packages, &out.addons}) std::ranges::sort(*slots, {}, &api::PackageSlot::name);
  return out;
}

bool would_change_number(const Subscriber& c, const api::ReleaseContent& release) {
  return !release.kubernetes_version.empty() && takes_number(*c.cluster, c.sets) && !(c.number == release.kubernetes_version);
}

bool is_running_known(const Subscriber& c) {
  const auto& resolved = c.cluster->status.resolved;
  const bool has_own_class = !needs_resolving(*c.cluster) || (resolved && (resolved->complete == true || !resolved->own_class.empty()));
  return c.cluster->status.observed_generation.value_or(-1) >= 0 && has_own_class && std::ranges::all_of(c.sets, [](const auto* set) {
           return !follows(*set) || (set->status.channel && set->status.observed_generation == set->metadata.generation);
         });
}

std::string pause_in(const Subscriber& c) {
  const auto paused = [](const std::string& what, const char* kind, const reconcile::ObjectMeta& meta) {
    return what + " is paused: kubectl endstate rollout resume " + kind + "/" + meta.name.str() + " -n " + meta.name_space.str();
  };
  if (is_paused(*c.cluster)) return paused("the Cluster", "cluster", c.cluster->metadata);
  for (const auto* set : c.sets)
    if (is_paused(*set) && (follows(*set) || takes_number(*c.cluster, c.sets)))
      return paused("MachineSet " + set->metadata.name.str(), "machineset", set->metadata);
  return {};
}

}  // namespace endstate::channel
