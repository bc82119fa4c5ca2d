// The agent of each host renews a Lease to show that it is alive, and the machine loop reads it. The Lease is in system_namespace
// (names.hpp), and its name is host-<Host UID>.
#pragma once
#include <chrono>
#include <string>
#include <string_view>

namespace endstate::v1alpha1 {

inline constexpr std::string_view agent_lease_prefix = "host-";
inline std::string agent_lease_name(std::string_view host_uid) { return std::string(agent_lease_prefix).append(host_uid); }

// While the host has joined no cluster, it renews this one in the meta cluster (controllers/host/silence.hpp).
inline constexpr std::string_view free_lease_prefix = "free-";
inline std::string free_lease_name(std::string_view host_uid) { return std::string(free_lease_prefix).append(host_uid); }
inline constexpr std::chrono::seconds free_lease_period{60}, free_lease_lasts = 3 * free_lease_period;
inline constexpr std::chrono::seconds claimed_lease_lasts = 2 * free_lease_period;  // a Machine waits for this host

}  // namespace endstate::v1alpha1
