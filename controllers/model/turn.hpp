// What a Cluster's turn (Cluster.status.channel) means for its control plane and its sets. Their loops, the channel's loop and the plugin
// all read it with these functions. Pure.
#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::channel {

namespace api = v1alpha1;
using reconcile::Ref, reconcile::Text, reconcile::WallTime;

struct ChannelProblem {
  std::string_view reason;
  std::string message;
};

// Whether the control plane, or a package of the set, says fromChannel.
bool follows(const api::Cluster& cluster);
bool follows(const api::MachineSet& set);

// Returns null if the channel in channelRef hasn't given the Cluster a turn.
const api::ChannelTurn* turn_of(const api::Cluster& cluster);
bool goes_back(const api::Cluster& cluster);  // its turn is a rollback, and lasts
// Returns who a set's history says has asked for a change that the turn brings.
inline Text editor_of(const api::ChannelTurn& turn) { return Text("ReleaseChannel/" + turn.name.str()); }
std::string release_text(const api::ReleaseContent& release);

// Returns why nothing more may begin to get the versions of the Cluster's turn, which must exist. A rollback is held only
// if its own versions were taken back since.
std::optional<ChannelProblem> why_held(const api::Cluster& cluster, const api::ReleaseChannel* channel);

// Returns the packages of a template, with the versions that the set's status has for fromChannel. Slots without one are left out.
std::vector<api::PackageSlot> packages_of(const api::MachineSet& set);
// Says whether the machines of the set have what the release has for them.
bool has_packages(const api::MachineSet& set, const api::ReleaseContent& release);
// Says whether the set runs a control plane that can't go down to the Cluster's turn, and so keeps what it has.
bool stays_in_turn(const api::Cluster& cluster, const api::MachineSet& set);
// Says whether the set has what the Cluster's turn, which must exist, asks of it.
bool has_turn(const api::Cluster& cluster, const api::MachineSet& set);
// Says whether the control plane has what the Cluster's turn, which must exist, asks of it.
bool has_control_plane(const api::Cluster& cluster);
// Says whether a release's class counts for the Cluster, and whether it has the class of its turn, which must exist.
inline bool takes_class(const api::Cluster& cluster) { return !cluster.spec.class_ref; }
bool has_class(const api::Cluster& cluster);
// The same for a release's number. kubeadm's programs differ from cluster to cluster, so such a Cluster gets the number, and no packages.
bool takes_number(const api::Cluster& cluster, std::span<const api::MachineSet* const> sets);
bool has_number(const api::Cluster& cluster);
Text given_number(const api::Cluster& cluster);  // empty: it has none, or one of its own
// Says whether the Cluster's turn is a rollback in which the number can't go down. The workers then stay as they are.
bool keeps_undone_number(const api::Cluster& cluster);
// Says whether the set gets that number by an edit of its template, which changes this slot. One that says fromChannel isn't edited.
inline constexpr std::string_view numbered_slot = "kubelet";
bool gets_number(const api::Cluster& cluster, const api::MachineSet& set);
// Says whether the template of such a set has been edited for it.
bool is_edited_for_number(const api::Cluster& cluster, const api::MachineSet& set);
// Returns why no further machine of the set may get another version in that slot. It may always go back to its current revision.
std::optional<ChannelProblem> why_number_held(const api::Cluster& cluster, const api::ReleaseChannel* channel, const api::MachineSet& set);
// Returns the version that a control plane runs, or that it has begun to get. Empty: none.
Text control_plane_heading(const api::Cluster& cluster);
// Returns the version that stands for fromChannel now. Empty: the control plane can't be created yet.
Text wanted_control_plane(const api::Cluster& cluster, const api::ReleaseChannel* channel, const std::vector<Ref<api::MachineSet>>& sets);
// Returns the AddonVersions that may begin now. They wait for a control plane that goes up.
std::vector<api::PackageSlot> wanted_addons(const api::Cluster& cluster, const api::ReleaseChannel* channel);

// ---- for loops ----

// Value: the channel in channelRef or, if there is none, the one that has written the status.
inline constexpr reconcile::Index clusters_by_channel = reconcile::index<api::Cluster>("channel", [](const api::Cluster& c, auto& emit) {
  if (c.spec.channel_ref)
    emit(c.spec.channel_ref->name.view());
  else if (c.status.channel)
    emit(c.status.channel->name.view());
});
Ref<api::ReleaseChannel> channel_of(const reconcile::View& view, const api::Cluster& cluster);
// Says whether one of the functions above may give another answer for the Cluster.
bool has_turn_changed(const api::Cluster& before, const api::Cluster& after);
// Returns the subscribers for which this change of their channel may begin or end a hold.
std::vector<Ref<api::Cluster>> clusters_to_wake(const reconcile::View& view, const api::ReleaseChannel* before,
                                                const api::ReleaseChannel* after);

}  // namespace endstate::channel
