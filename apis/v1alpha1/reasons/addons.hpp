// Conditions and reasons of a cluster's add-ons, and of a Hosted one's Service `kubernetes` (docs/addons.md).
#pragma once
#include <string_view>

namespace endstate::v1alpha1::condition {

// Exists only in the stage Trust of a rotation of the cluster's CA. True: the add-ons' pods have started with the next CA.
inline constexpr std::string_view addons_restarted = "AddonsRestarted";
inline constexpr std::string_view kubernetes_service_ready = "KubernetesServiceReady";
inline constexpr std::string_view undersized = "Undersized";  // it exists only while it is True

}  // namespace endstate::v1alpha1::condition

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view addon_settings_invalid = "AddonSettingsInvalid";
inline constexpr std::string_view addon_rejected = "AddonRejected";
inline constexpr std::string_view addon_deletion_unconfirmed = "AddonDeletionUnconfirmed";
inline constexpr std::string_view addon_pods_missing = "AddonPodsMissing";
inline constexpr std::string_view waiting_for_addons = "WaitingForAddons";
inline constexpr std::string_view endpoint_not_resolved = "EndpointNotResolved";
inline constexpr std::string_view endpoints_refused = "EndpointsRefused";
inline constexpr std::string_view cluster_outgrown = "ClusterOutgrown";
inline constexpr std::string_view reflects_routes = "ReflectsRoutes";  // of a Machine that is being deleted

}  // namespace endstate::v1alpha1::reason
