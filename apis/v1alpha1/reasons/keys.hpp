// Reasons why the rotation of a Hosted cluster's keys is waiting, and why its administrator's kubeconfig has no rights yet.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::condition {

inline constexpr std::string_view admins_bound = "AdminsBound";  // the binding was made; a person may have removed it since

}  // namespace endstate::v1alpha1::condition

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view waiting_for_hosts = "WaitingForHosts";
inline constexpr std::string_view waiting_for_clients = "WaitingForClients";
inline constexpr std::string_view legacy_tokens_remain = "LegacyTokensRemain";
inline constexpr std::string_view admins_not_bound = "AdminsNotBound";

}  // namespace endstate::v1alpha1::reason
