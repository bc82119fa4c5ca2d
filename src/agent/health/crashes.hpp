// Counts the boots of this host that have ended without a shutdown: by a panic, a reset or a loss of power. A shutdown stops the agent,
// which notes that in /var/lib/endstate/boot.json. So a reboot by an administrator is no crash.
#pragma once
#include <cstdint>

#include "src/agent/host/host.hpp"

namespace endstate::agent {

std::int64_t note_start(HostSystem& host);  // returns the count
void note_stop(HostSystem& host);

}  // namespace endstate::agent
