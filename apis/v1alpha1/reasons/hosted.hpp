// Reasons of Hosted clusters: keys, releases, etcd and replicas.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::reason {

// Keys of a Hosted cluster that are never created again: CAs, and the keys that sign the tokens of service accounts.
inline constexpr std::string_view key_lost = "KeyLost";
inline constexpr std::string_view key_not_usable = "KeyNotUsable";
inline constexpr std::string_view key_replaced = "KeyReplaced";
inline constexpr std::string_view retained_data = "RetainedData";  // volumes or keys of a deleted Cluster of the same name exist
inline constexpr std::string_view hosted_control_planes_off = "HostedControlPlanesOff";  // the operator is configured not to run them
// Releases of a Hosted cluster.
inline constexpr std::string_view version_skew = "VersionSkew";
inline constexpr std::string_view downgrade_refused = "DowngradeRefused";
inline constexpr std::string_view release_rejected = "ReleaseRejected";
inline constexpr std::string_view release_failed = "ReleaseFailed";
inline constexpr std::string_view control_plane_creating = "ControlPlaneCreating";
inline constexpr std::string_view control_plane_unhealthy = "ControlPlaneUnhealthy";
inline constexpr std::string_view certificates_rotating = "CertificatesRotating";
inline constexpr std::string_view applying_addons = "ApplyingAddons";
inline constexpr std::string_view addon_invalid = "AddonInvalid";  // its manifest can't be used
inline constexpr std::string_view addon_failed = "AddonFailed";    // its cluster refuses one of its objects
inline constexpr std::string_view child_refused = "ChildRefused";  // the API server refused a child
inline constexpr std::string_view flag_replaced = "FlagReplaced";  // of the condition SafeguardsOff

// etcd and replicas of a Hosted cluster.
inline constexpr std::string_view snapshot_pending = "SnapshotPending";
inline constexpr std::string_view snapshot_failed = "SnapshotFailed";
inline constexpr std::string_view quota_does_not_fit = "QuotaDoesNotFit";  // of the condition Undersized
inline constexpr std::string_view etcd_member_lost = "EtcdMemberLost";     // its data is lost; the other members restore it
inline constexpr std::string_view etcd_data_lost = "EtcdDataLost";         // too many members have lost their data
inline constexpr std::string_view replica_failing = "ReplicaFailing";      // it was replaced several times without success

}  // namespace endstate::v1alpha1::reason

namespace endstate::v1alpha1::annotation {

// Cluster: "true" lets it start on the volumes and keys that a deleted Cluster of the same name has left.
inline constexpr std::string_view reuse_data = "endstate.dev/reuse-data";

}  // namespace endstate::v1alpha1::annotation
