#include "controllers/model/run.hpp"

#include <algorithm>

#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/control_plane.hpp"

namespace endstate::channel {
namespace {

// What was unwell before the first attempt says nothing against its versions.
void add_health(const char* kind, const Text& name, const api::HealthNote& note, const api::ChannelTurn& turn, ClusterRun& out) {
  if (!out.unwell.empty() || note.since < judged_since(turn)) return;
  if (note.problem.empty()) {
    out.well_since = std::max(out.well_since, note.since);
    return;
  }
  out.unwell = kind + name.str() + ": " + note.problem.str();
  out.well_since = note.since;
}

void add_set_with_number(const api::MachineSet& set, const api::ChannelTurn& turn, ClusterRun& out) {
  if (!set.status.history.empty()) out.reached_time = std::max(out.reached_time, set.status.history.back().end_time);
  const auto* ready = reconcile::find_condition(set.status.conditions, api::condition::ready);
  if (ready == nullptr) return;
  api::HealthNote note;
  note.since = ready->last_transition_time;
  if (ready->status != api::ConditionStatus::true_) note.problem = ready->message.empty() ? ready->reason : ready->message;
  add_health("MachineSet ", set.metadata.name, note, turn, out);
}

void add_addons(const api::Cluster& cluster, const api::ChannelTurn& turn, ClusterRun& out) {
  const bool changes = follows(cluster) && !turn.release.control_plane.empty() && turn.control_plane != api::ControlPlaneOrder::stays;
  // The add-ons of a new cluster wait for its first machines.
  const bool had_versions = !is_empty(turn.previous) && !same_versions(turn.previous, turn.release);
  if (addons::lacking_addon(cluster, turn.release.addons) != nullptr) out.reached = false;
  for (const auto& addon : cluster.status.addons) {
    if (addon.rollout && addons::follows_channel(cluster, addon.name))
      out.reached_time = std::max(out.reached_time, addon.rollout->progress_time);
    if (changes && is_behind(addon, turn.release.control_plane)) out.reached = false;
    if (had_versions) add_health("add-on ", addon.name, addon.health, turn, out);
  }
}

bool is_half_of(const api::MachineSet& set, std::int64_t serving) { return serving > 0 && 2 * serving >= set.status.replicas; }

}  // namespace

ClusterRun run_of(const api::Cluster& cluster, std::span<const api::MachineSet* const> sets) {
  const auto& turn = *turn_of(cluster);
  ClusterRun out{.reached = has_control_plane(cluster) && has_class(cluster) && has_number(cluster), .reached_time = turn.start_time};
  if (const auto& rollout = cluster.status.class_rollout; rollout && turn.cluster_class)
    out.reached_time = std::max(out.reached_time, rollout->time);
  if (const auto& history = cluster.status.history; follows(cluster) && !history.empty())
    out.reached_time = std::max(out.reached_time, history.back().end_time);
  for (const auto* set : sets) {
    out.reached = out.reached && has_turn(cluster, *set);
    const auto& has = set->status.channel;
    if (!has && !given_number(cluster).empty()) add_set_with_number(*set, turn, out);
    if (!has) continue;
    out.reached_time = std::max(out.reached_time, has->reached_time);
    if (out.behind.empty() && !has->behind.empty()) out.behind = "MachineSet " + set->metadata.name.str() + ": " + has->behind.str();
    add_health("MachineSet ", set->metadata.name, has->health, turn, out);
  }
  add_addons(cluster, turn, out);
  return out.reached ? out : ClusterRun{.reached_time = out.reached_time};
}

bool is_witness(const api::Cluster& cluster, bool with_addons) {
  const auto is_well = [](const api::AddonStatus& addon) { return addon.health.problem.empty(); };
  return follows(cluster) && (!with_addons || std::ranges::all_of(cluster.status.addons, is_well));
}

bool is_witness(const api::Cluster& cluster, const api::PackageSlot& addon) {
  return addons::follows_channel(cluster, addon.name) && addons::has_addon(cluster, addon) &&
         addons::entry_named(cluster.status.addons, addon.name)->health.problem.empty() && !has_no_nodes(cluster);
}

bool is_witness(const api::MachineSet& set) {
  const auto& status = set.status;
  const auto serving = status.channel ? status.channel->serving.value_or(status.ready_replicas) : 0;
  return follows(set) && is_half_of(set, serving);
}

bool is_witness_of_number(const api::MachineSet& set) { return !kubeadm_of(set).empty() && is_half_of(set, set.status.ready_replicas); }

}  // namespace endstate::channel
