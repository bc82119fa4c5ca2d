// Decides which Cluster of a ReleaseChannel gets which versions now. It writes only statuses: the loops of the Cluster and of its sets do
// the work, with their own steps and budgets. Pure.
#pragma once
#include <optional>
#include <vector>

#include "controllers/channel/snapshot.hpp"

namespace endstate::channel {

// The part of a Cluster's status that this loop writes.
struct ClusterChannelStatus {
  std::optional<api::ChannelTurn> channel;
  std::vector<reconcile::Condition> conditions;
  friend bool operator==(const ClusterChannelStatus&, const ClusterChannelStatus&) = default;
};
consteval auto describe(const ClusterChannelStatus*) {
  return reconcile::object("The part of a Cluster's status about its ReleaseChannel.",
                           reconcile::field<&ClusterChannelStatus::channel>("channel", "Its turn."),
                           reconcile::field<&ClusterChannelStatus::conditions>("conditions", "Subscribed."));
}

struct ChannelPlan {
  reconcile::Plan plan;
  api::ReleaseChannelStatus status;
  std::vector<api::SubscriberNote> subscribers;  // all of them, if they are asked for
};
ChannelPlan plan_in_full(const ChannelSnapshot& snapshot, bool lists_subscribers = false);
reconcile::Plan plan(const ChannelSnapshot& snapshot);

// Returns the text of which status.releaseHash is the hash.
std::string approved_text(const api::ReleaseChannelSpec& spec);

}  // namespace endstate::channel
