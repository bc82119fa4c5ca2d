// Finds broken hardware by the kernel's own verdicts: its errors of the last hour, and the states in /sys and /proc, and by SMART. It
// remembers nothing, so a restart of the agent neither ends a fault nor finds an old one again. What can't be read is no fault.
#pragma once
#include "src/agent/health/hardware_faults.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

HardwareFaults find_hardware_faults(HostSystem& host);

}  // namespace endstate::agent
