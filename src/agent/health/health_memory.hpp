// What HealthMonitor remembers from one look to the next. It is kept in /run/endstate/health.json, because a condition that ended with a
// restart of the agent would end a repair, too, although nothing was repaired. A boot empties /run, and the host is judged anew.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "reconcile/base/describe.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

struct HealthMemory {
  std::vector<reconcile::Text> writable;       // mount points that have been writable; at most max_mounts
  std::vector<reconcile::Text> almost_full;    // the same, of file systems that are almost full
  std::optional<std::int64_t> kills;           // oom_kill of /proc/vmstat
  std::optional<std::int64_t> limits;          // how often processes have reached the limit of their own cgroup
  std::optional<std::chrono::seconds> killed;  // when the host was last out of memory, by the monotonic clock, which a boot resets
  reconcile::Text clock;                       // while the clock is off: "ahead of" or "behind" the API server's
  friend bool operator==(const HealthMemory&, const HealthMemory&) = default;
};
consteval auto describe(const HealthMemory*) {
  using S = HealthMemory;
  using reconcile::field;
  return reconcile::object("What the agent remembers of the host's health.",
                           field<&S::writable>("writable", "The mount points that have been writable."),
                           field<&S::almost_full>("almostFull", "The mount points of file systems that are almost full."),
                           field<&S::kills>("kills", "How many processes the kernel has killed for lack of memory."),
                           field<&S::limits>("limits", "How often processes have reached the memory limit of their cgroup."),
                           field<&S::killed>("killedSeconds", "The monotonic time when the host was last out of memory."),
                           field<&S::clock>("clock", "How the clock differs from the API server's."));
}

inline constexpr std::string_view run_folder = "/run/endstate";
Result<void> make_run_folder(HostSystem& host);

HealthMemory read_health_memory(HostSystem& host);  // empty if there is none, or if it can't be read
Result<void> write_health_memory(HostSystem& host, const HealthMemory& memory);

}  // namespace endstate::agent
