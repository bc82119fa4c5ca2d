#include "controllers/channel/given.hpp"

#include "controllers/common/minor.hpp"
#include "controllers/model/control_plane.hpp"

namespace endstate::channel {
namespace {

// One of the two kinds of values, as it stands in one Cluster.
struct GivenKind {
  Text api::ReleaseContent::*of_release;
  std::optional<api::GivenValue> api::ChannelTurn::*of_turn;
  Text present, without_releases;
};

// Returns the value of the last complete release that has named one, up to these versions.
Text value_in_history(const ChannelPass& p, const GivenKind& kind, const api::ReleaseContent& versions, const Text& former) {
  const auto& history = p.status.history;
  if (last_completion_of(history, versions) == nullptr) return kind.without_releases;
  Text out;
  bool is_past = false;
  for (const auto& record : history) {
    const auto& named = record.release.*kind.of_release;
    if (record.result != api::ChannelResult::complete) continue;
    if (is_past && !named.empty()) return out.empty() ? kind.without_releases : out;
    if (is_past || is_condemned(record)) continue;
    if (!named.empty()) out = named;
    is_past = same_versions(record.release, versions);
  }
  return former;  // no release that has completed since has changed it
}

std::optional<api::GivenValue> value_for(const ChannelPass& p, const Subscriber& c, const api::ChannelTurn& next, const GivenKind& kind) {
  const auto* turn = c.turn();
  const auto last = turn != nullptr ? turn->*kind.of_turn : std::nullopt;
  const auto& named = next.release.*kind.of_release;
  if (!last) return named.empty() ? std::nullopt : std::optional(api::GivenValue{named, kind.present});
  const auto* record = last_record_of(p.status.history, turn->release);
  const bool has_completed = turn->result == api::TurnResult::complete && (record == nullptr || !is_condemned(*record));
  const bool is_last_good = (has_completed || same_versions(next.previous, turn->release)) && !same_versions(next.release, turn->release);
  const auto good = is_last_good ? last->name : last->former;
  if (!named.empty()) return {{named, good}};
  if (!next.rollback.value_or(false)) return {{good, good}};
  const auto back = same_versions(next.release, turn->previous) ? last->former : value_in_history(p, kind, next.release, last->former);
  return {{back, back}};
}

// Neither an API server nor a set whose rollout has ended goes back to an older minor version.
bool can_go_down(const Subscriber& c, const Text& number) {
  if (c.cluster->spec.control_plane.machine_set_ref)
    return cluster::minor_of(control_plane_of(*c.cluster).newest) <= cluster::minor_of(number);
  return std::ranges::none_of(c.sets, [](const auto* set) { return set->status.current_revision == set->status.update_revision; });
}

}  // namespace

void give_class_and_number(const ChannelPass& p, const Subscriber& c, api::ChannelTurn& next) {
  const auto& resolved = c.cluster->status.resolved;
  if (takes_class(*c.cluster))
    next.cluster_class = value_for(p, c, next,
                                   {&api::ReleaseContent::cluster_class, &api::ChannelTurn::cluster_class,
                                    resolved ? resolved->cluster_class : Text(), resolved ? resolved->own_class : Text()});
  if (!takes_number(*c.cluster, c.sets)) return;
  const auto present = c.number;
  auto number = value_for(p, c, next, {&api::ReleaseContent::kubernetes_version, &api::ChannelTurn::kubernetes_version, present, present});
  if (number && cluster::minor_of(number->name) < cluster::minor_of(present) && !can_go_down(c, number->name)) number->name = present;
  next.kubernetes_version = number;
}

}  // namespace endstate::channel
