// Reasons about a Hosted cluster's authentication, audit log and encryption at rest.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::condition {

inline constexpr std::string_view encrypted = "Encrypted";  // etcd has no plain text of the resources that are to be encrypted

}  // namespace endstate::v1alpha1::condition

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view settings_invalid = "SettingsInvalid";
inline constexpr std::string_view settings_rejected = "SettingsRejected";
inline constexpr std::string_view rewrite_failed = "RewriteFailed";

}  // namespace endstate::v1alpha1::reason
