// Packages simulates what is on the disk of one host, and the work of changing it into the desired state. It is a pure state machine: time,
// random numbers and faults are passed in.
//
//   Pending -> Prefetched -> (Waiting ->) Applying -> Probing -> Ready        any number prefetch at once, one is applied at a time
//                                         Applying -> Failed -> tried again, 5 times in all; after that only if something changes
#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "src/fleet/host/fault.hpp"
#include "src/fleet/host/random.hpp"
#include "src/fleet/host/types.hpp"

namespace endstate::fleet {

inline constexpr std::int64_t max_attempts = 5;  // of one version in one slot

// How long simulated work takes: as long as on a real host, multiplied by `scale` (0: no time). Used by hosts and pods.
struct Pace {
  double scale = 1.0;
  double slow() const { return scale > 0 ? scale * 10 : 1.0; }
};

class Packages {
 public:
  struct Slot {
    AgentPackage want{};
    std::optional<PackageIdentity> actual{};
    Text actual_version{};  // the version of the package in `actual`; derived from its name if nothing else is known
    v1alpha1::PackageState state{};
    Text reason{}, message{};
    std::int64_t attempts = 0;
    bool removing = false;
    bool awaits_boot = false;       // `actual` has disruption: Reboot, and takes effect with the next boot
    std::optional<MonoTime> due{};  // when the state ends; unset: it was just entered, or ends by an event
  };

  // Sets the desired packages, in order. Slots that are not in the list are removed. The same list again changes nothing.
  void want(const std::vector<AgentPackage>& packages);
  // Continues with the packages of the last report, because a host's disk outlives the simulator.
  void restore(const std::vector<v1alpha1::PackageReport>& reports);
  void booted();
  void wipe();    // removes all packages, step by step
  void forget();  // removes all packages at once; desired ones are then installed again

  // Does what is due. Returns true if something in the report has changed.
  bool advance(MonoTime now, const Faults& faults, Random& random, Pace pace);
  MonoTime next() const;  // when the next step is due; max(): never

  const std::vector<Slot>& slots() const { return slots_; }
  bool all_ready() const;  // false if there are no packages
  bool any_failed() const;
  const Slot* find(std::string_view name) const;                  // by slot name; may be null
  const Slot* find_package(std::string_view package_name) const;  // by package name; may be null
  bool installed(std::string_view package_version) const;         // whether this MachinePackageVersion is in effect
  const Fault* find(const Faults& faults, FaultKind kind) const;  // an active fault, for any package or an installed one; may be null
  bool holds(const Faults& faults, FaultKind kind) const { return find(faults, kind) != nullptr; }
  std::vector<v1alpha1::PackageReport> report() const;
  std::uint64_t applied = 0, failed = 0;  // numbers of successful and failed installs

 private:
  bool step(Slot& slot, MonoTime now, const Faults& faults, Random& random, Pace pace);
  bool apply(Slot& slot, bool fails, MonoTime now, Random& random, double scale);
  bool may_start(const Slot& slot, std::string& waits_for) const;
  std::vector<Slot> slots_;
};

}  // namespace endstate::fleet
