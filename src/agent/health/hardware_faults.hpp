// What the readers of the hardware have found.
#pragma once
#include <set>
#include <string>

namespace endstate::agent {

// Each text names a part, and has no number that changes while the fault lasts.
struct HardwareFaults {
  std::set<std::string> failed;    // it has lost data, or doesn't work
  std::set<std::string> degraded;  // it works, but with less redundancy or with corrected errors
  std::set<std::string> hung;      // the names of tasks that have waited in the kernel for minutes
  std::set<std::string> unknown;   // why there may be more
  bool has_whole_log = true;
};

}  // namespace endstate::agent
