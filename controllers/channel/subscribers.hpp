// Subscriber is what one pass knows and decides about one Cluster of a channel. Pure.
#pragma once
#include <chrono>
#include <optional>
#include <vector>

#include "controllers/channel/snapshot.hpp"
#include "controllers/model/run.hpp"

namespace endstate::channel {

// A Cluster that is out of sight for this long, or for its wave's deadline, is skipped. A restart of the operator or of an API server is
// shorter.
inline constexpr std::chrono::seconds longest_wait_for_sight{300};

enum class SubscriberSight : std::uint8_t { seen, unseen, lost };

struct Subscriber {
  const api::Cluster* cluster = nullptr;
  std::vector<const api::MachineSet*> sets{};  // all that aren't being deleted
  const api::Wave* wave = nullptr;             // null: it takes no part in releases
  Text number{};                               // the version of Kubernetes that it has, if it takes a release's number
  SubscriberSight sight{};
  std::optional<ChannelProblem> refusal{};  // why its condition Subscribed is False

  // Its turn as it will be stored: the pass ends it, or begins another one. Null: it has had none.
  const api::ChannelTurn* turn() const { return next ? &*next : turn_of(*cluster); }
  std::optional<api::ChannelTurn> next{};
  ClusterRun run{};   // of what turn() gives it
  bool busy = false;  // it is changing

  api::SubscriberState state = api::SubscriberState::waiting;
  Text reason{}, message{};

  bool has(const api::ReleaseContent& versions) const { return turn() != nullptr && same_versions(turn()->release, versions); }
  bool is_in_turn() const { return turn() != nullptr && turn()->result == api::TurnResult::none; }
  bool is_on_way_back() const { return turn() != nullptr && turn()->rollback.value_or(false); }  // or has come back
  void say(api::SubscriberState now, Text why = {}, Text words = {}) { state = now, reason = std::move(why), message = std::move(words); }
  api::SubscriberNote note() const {
    return {cluster->metadata.name_space, cluster->metadata.name, wave != nullptr ? wave->name : Text(), state, reason, message};
  }
  void end_turn(api::TurnResult result, const std::string& why, WallTime now);
  // Returns how long ago that was, without the times when the Cluster was out of sight.
  std::chrono::seconds since(WallTime start, WallTime now) const;
};

// Returns the Clusters that name the channel, by key, with their sets, their wave and what they have reached.
std::vector<Subscriber> subscribers_of(const ChannelSnapshot& s, std::optional<std::chrono::seconds>& again);

// Returns what a Cluster has in the places that follow the channel. If its sets differ, that of the largest counts.
api::ReleaseContent running_in(const Subscriber& subscriber);
inline bool would_change_class(const api::Cluster& cluster, const api::ReleaseContent& release) {
  const auto& resolved = cluster.status.resolved;
  return takes_class(cluster) && !release.cluster_class.empty() && !(resolved && resolved->cluster_class == release.cluster_class);
}
bool would_change_number(const Subscriber& subscriber, const api::ReleaseContent& release);
// Says whether the loops of all sets that follow the channel have said what they have.
bool is_running_known(const Subscriber& subscriber);
// Returns what is paused of the Cluster and of the sets that follow the channel, and how to end that, for people. Empty: nothing.
std::string pause_in(const Subscriber& subscriber);

}  // namespace endstate::channel
