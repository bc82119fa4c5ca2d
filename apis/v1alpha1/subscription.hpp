// What a ReleaseChannel gives to one Cluster. It stands in the Cluster's status, where tenants can read it.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

struct ReleaseContent {
  Text id, control_plane;
  std::vector<PackageSlot> packages;
  std::vector<PackageSlot> addons{};
  Text cluster_class{}, kubernetes_version{};
  friend bool operator==(const ReleaseContent&, const ReleaseContent&) = default;
};
consteval auto describe(const ReleaseContent*) {
  using S = ReleaseContent;
  return object("ReleaseContent lists the versions of a release.",
                field<&S::id>("id", "id is the id of the release. It is empty for what a Cluster ran before it subscribed.", text(63)),
                field<&S::control_plane>("controlPlane", "controlPlane is the name of the ClusterPackageVersion.", text(253)),
                field<&S::packages>("packages", "packages lists the MachinePackageVersions by the names of their slots.", list(32, "name")),
                field<&S::addons>("addons", "addons lists the AddonVersions by the names of their add-ons.", list(16, "name")),
                field<&S::cluster_class>("class", "class is the name of the ClusterClass.", text(253)),
                field<&S::kubernetes_version>("kubernetesVersion", "kubernetesVersion is the number, if the release has one.", text(63)));
}
inline bool is_empty(const ReleaseContent& c) {
  return c.control_plane.empty() && c.packages.empty() && c.addons.empty() && c.cluster_class.empty();
}
// Ids don't count. The packages and add-ons of a ReleaseContent are sorted by name.
inline bool same_versions(const ReleaseContent& a, const ReleaseContent& b) {
  return a.control_plane == b.control_plane && a.packages == b.packages && a.addons == b.addons && a.cluster_class == b.cluster_class &&
         a.kubernetes_version == b.kubernetes_version;
}

enum class ControlPlaneOrder : std::uint8_t { first, last, stays };
consteval auto describe(const ControlPlaneOrder*) {
  return names("ControlPlaneOrder says when the control plane changes in a Cluster's update.", "First", "Last", "Stays");
}

enum class TurnResult : std::uint8_t { none, complete, failed, skipped };
consteval auto describe(const TurnResult*) {
  return names("TurnResult says how the update of a Cluster has ended. It is empty while the update lasts.", "", "Complete", "Failed",
               "Skipped");
}

struct GivenValue {
  Text name, former{};
  friend bool operator==(const GivenValue&, const GivenValue&) = default;
};
consteval auto describe(const GivenValue*) {
  return object("GivenValue names a class, or a version of Kubernetes, that a channel gives to a Cluster.",
                field<&GivenValue::name>("name", "name is its name. It is empty if the Cluster goes back to none.", text(253)),
                field<&GivenValue::former>("former", "former is the one to which the Cluster goes back if the release fails.", text(253)));
}

// A turn lasts from the moment when the Cluster may change until it has the release, has soaked and has passed the checks.
struct ChannelTurn {
  Text name, wave;
  ReleaseContent release, previous;
  std::optional<bool> rollback;
  std::optional<ControlPlaneOrder> control_plane;
  WallTime start_time{}, end_time{};
  TurnResult result{};
  Text message;
  WallTime first_attempt_time{};
  std::optional<GivenValue> cluster_class{}, kubernetes_version{};
  friend bool operator==(const ChannelTurn&, const ChannelTurn&) = default;
};
consteval auto describe(const ChannelTurn*) {
  using S = ChannelTurn;
  return object(
      "ChannelTurn describes the last update of a Cluster by a ReleaseChannel.",
      field<&S::name>("name", "name is the name of the ReleaseChannel.", required_name),
      field<&S::wave>("wave", "wave is the name of the wave in which the Cluster was updated.", text(63)),
      field<&S::release>("release", "release lists the versions that the Cluster should have. It is not set before its first update."),
      field<&S::previous>("previous", "previous lists the versions to which the Cluster goes back if the release fails."),
      field<&S::rollback>("rollback",
                          "rollback says that the Cluster goes back to versions that it had. Its MachineSets then take no steps, and "
                          "ChangeBudgets count the changes as rollbacks."),
      field<&S::control_plane>("controlPlane",
                               "controlPlane says when a control plane that follows the channel changes. It goes up First and down Last. "
                               "It Stays if it can't go down to the version of the release."),
      field<&S::cluster_class>("class", "class names the class that the Cluster should have. If it is not set, the Cluster keeps its own.",
                               whole()),
      field<&S::kubernetes_version>("kubernetesVersion", "kubernetesVersion is the number for a Cluster with nodes of kubeadm.", whole()),
      field<&S::start_time>("startTime", "startTime is the time at which the update began."),
      field<&S::end_time>("endTime", "endTime is the time at which it ended."),
      field<&S::result>("result",
                        "result says how it ended. Skipped means that the Cluster was unreachable, and is updated when it is back."),
      field<&S::message>("message", "message is a human-readable explanation of the result.", text(512)),
      field<&S::first_attempt_time>("firstAttemptTime",
                                    "firstAttemptTime is the time at which an earlier update to the same versions began, if there was "
                                    "one. What has become unhealthy since then counts against the release."));
}
// What has become unwell since this time counts against the versions of the turn.
inline WallTime judged_since(const ChannelTurn& t) { return t.first_attempt_time != WallTime{} ? t.first_attempt_time : t.start_time; }

}  // namespace endstate::v1alpha1
