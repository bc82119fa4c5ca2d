// HealthMonitor looks for problems of the host that no package reports: units that have failed, file systems that are full or have become
// read-only, processes that the kernel has killed, and a wrong clock. Each is a condition that exists only while the problem does, so that
// a healthy host reports nothing and its status doesn't change. For the same reason no message has a number that changes all the time.
//
//   UnitFailed          a service or a mount that belongs to no package and to no pod has failed; the message names at most 5
//   DiskAlmostFull      a local file system is 90% full; it ends below 85%
//   FilesystemReadOnly  a local file system was mounted for writing and is read-only now
//   OutOfMemory         the host ran out of memory within the last 10 minutes, and the kernel killed a process. A container that reaches
//                       its own limit is no problem of the host. Needs cgroup v2
//   ClockOff            the clock differs from the API server's by more than 30 seconds; it ends below 10
//   HardwareFailed, HardwareDegraded, TaskHung   see hardware.hpp. They are Unknown while a source can't be read in full
//
// To be used by one thread at a time. A look is taken once a minute. What an earlier agent has seen since the host's
// boot is known (health_memory.hpp), so that a restart of the agent ends no condition.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "apis/v1alpha1/host_health.hpp"
#include "reconcile/base/time.hpp"
#include "src/agent/health/health_memory.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

inline constexpr std::chrono::seconds health_period{60};

class HealthMonitor {
 public:
  // `clock_offset` returns how far the host's clock is ahead of the API server's, or nullopt if that isn't known.
  HealthMonitor(HostSystem& host, std::function<std::optional<std::chrono::milliseconds>()> clock_offset)
      : host_(host), clock_offset_(std::move(clock_offset)) {}

  // Returns the conditions of the moment, sorted by type. Within health_period it returns the last ones again, unless smartctl has a new
  // verdict. `own_units` are the units of the installed packages, which are reported there. Something that can't be read is left out, and
  // not reported as a problem.
  const std::vector<v1alpha1::Condition>& look(const std::vector<std::string>& own_units, reconcile::Now now);
  v1alpha1::HostReport report() const;  // of the last look, without crashes

 private:
  void look_at_units(const std::vector<std::string>& own_units);
  void look_at_disks();
  void look_at_memory(reconcile::MonoTime now);
  void look_at_clock();
  void look_at_hardware();
  bool has_new_smart_verdict();
  std::optional<std::int64_t> limits_reached();
  void add(std::string_view type, const std::string& message);  // the reason is the same word

  HostSystem& host_;
  std::function<std::optional<std::chrono::milliseconds>()> clock_offset_;
  std::optional<reconcile::MonoTime> looked_;
  std::vector<v1alpha1::Condition> conditions_;
  v1alpha1::Parts parts_;
  std::set<std::string> smart_faults_;
  std::string quoted_unit_, quoted_;  // the first failed unit, and its last lines when it was found
  HealthMemory memory_, stored_;      // stored_: as it is in the file
};

}  // namespace endstate::agent
