// Finds broken hardware by the kernel's own verdicts: its errors of the last hour, and the states in /sys and /proc. It remembers nothing,
// so a restart of the agent neither ends a fault nor finds an old one again. What can't be read is no fault.
#pragma once
#include <set>
#include <string>

#include "src/agent/host/host.hpp"

namespace endstate::agent {

// Each text names a part, and has no number that changes while the fault lasts.
struct HardwareFaults {
  std::set<std::string> failed;    // it has lost data, or doesn't work
  std::set<std::string> degraded;  // it works, but with less redundancy or with corrected errors
  std::set<std::string> hung;      // the names of tasks that have waited in the kernel for minutes
  bool is_complete = true;         // false: the log was flooded or can't be read, so there may be more
};

HardwareFaults find_hardware_faults(HostSystem& host);

}  // namespace endstate::agent
