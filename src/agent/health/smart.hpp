// The disks' own verdicts, by `smartctl --json`, if the host has that program.
//
// A broken disk can hang smartctl for ever. So it runs beside the agent, for one disk at a time, and leaves its answer in /run/endstate.
#pragma once
#include "src/agent/health/hardware_faults.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

void ask_next_disk(HostSystem& host);                    // the one whose answer is the oldest
void read_smart(HostSystem& host, HardwareFaults& out);  // the answers that are there

}  // namespace endstate::agent
