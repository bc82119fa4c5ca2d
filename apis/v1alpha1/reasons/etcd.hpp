// Reasons about the free space and the growth of a control plane's etcd.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view etcd_space_enough = "EtcdSpaceEnough";
inline constexpr std::string_view etcd_space_low = "EtcdSpaceLow";
inline constexpr std::string_view etcd_full = "EtcdFull";
inline constexpr std::string_view etcd_corrupt = "EtcdCorrupt";
inline constexpr std::string_view etcd_not_reached = "EtcdNotReached";
inline constexpr std::string_view etcd_member_not_joined = "EtcdMemberNotJoined";

}  // namespace endstate::v1alpha1::reason
