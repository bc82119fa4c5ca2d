// Asks systemd-logind for a reboot. logind is reached only through a D-Bus daemon. Private to systemd.cpp.
#pragma once
#include <string>

namespace endstate::agent {

// Returns whether logind has begun the reboot, or is busy with a shutdown already. It then waits for the inhibitors of the mode "delay",
// such as the kubelet's. False if there is no daemon at that socket, no logind, no answer within 25 seconds, or a refusal.
bool reboot_by_logind(const std::string& system_bus);

}  // namespace endstate::agent
