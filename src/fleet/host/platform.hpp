// Platform is what the agent and the kubelet of a simulated host run on: its hardware, its disk, its current boot, and its faults.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "src/fleet/host/fault.hpp"
#include "src/fleet/host/inventory.hpp"
#include "src/fleet/host/packages.hpp"
#include "src/fleet/host/random.hpp"

namespace endstate::fleet {

struct Settings {  // of all hosts
  Pace pace;
  std::chrono::seconds lease_period{60};  // between two renewals, ± 10 %; a lease expires after three periods
  std::string agent_version = "0.3.0";
  std::uint32_t node_images = 0;  // in the status of each Node
  bool free_leases = false;       // a host without a HostAssignment renews a Lease in the meta cluster
  // Set when the API server has refused fields that its older CRDs don't have. No host reports them any more, until the fleet is restarted.
  mutable bool old_schema = false;
};

struct Platform {
  Platform(SimulatedHostFacts f, std::shared_ptr<const Settings> s)
      : facts(std::move(f)), settings(std::move(s)), random(facts.seed), boot_id(uuid_of(facts.seed, "boot")) {}

  SimulatedHostFacts facts;
  std::shared_ptr<const Settings> settings;
  Text uid;  // of the Host; empty before it is registered
  Random random;
  Faults faults;              // without those that are healed
  std::vector<Fault> healed;  // by a request; they are ignored until they are set anew
  std::uint64_t boots = 0;
  bool on = true;  // its power
  // What its Leases say of the disk. nullopt: nothing yet, because a report of every host would only cost writes.
  std::optional<bool> disk_has_failed;
  std::string boot_id;
  Packages packages;  // what is on the disk

  // Returns whether the host has this fault now.
  bool has(FaultKind kind) const { return (kind == FaultKind::host_down && !on) || packages.holds(faults, kind); }
  // Returns how long some work takes this time.
  std::chrono::nanoseconds delay(std::chrono::nanoseconds low, std::chrono::nanoseconds high) {
    return random.between(low, high, settings->pace.scale);
  }
  // Does what is due on the disk. Returns true if something in the report has changed.
  bool install(Now now) { return packages.advance(now.mono, faults, random, settings->pace); }
  void reboot() {
    boot_id = uuid_of(facts.seed, boot_id, ++boots);
    packages.booted();
  }
  // Ends the present faults for which this is a cure. A reboot also restarts all services.
  void heal(Cure by) {
    std::erase_if(faults.all, [&](const Fault& f) {
      const bool present = f.package.empty() || packages.installed(f.package);
      const bool ends = present && f.heals != Cure::none && (f.heals == by || by == Cure::reboot);
      if (ends) healed.push_back(f);
      return ends;
    });
  }
  std::string board() const { return uuid_of(facts.seed, "board"); }  // UUID of the hardware
  // How the agent describes itself and its host.
  v1alpha1::Agent agent() const {
    v1alpha1::Agent out{.version = Text(settings->agent_version), .boot_id = Text(boot_id)};
    if (settings->old_schema) return out;
    out.system_uuid = Text(board());
    out.kernel_version = facts.kernel;
    return out;
  }

  // What a Node needs: found by the usual name of the slot, or else by the package. May be null.
  const Packages::Slot* kubelet_slot() const { return slot("kubelet", "kubelet"); }
  const Packages::Slot* runtime_slot() const { return slot("runtime", "containerd"); }
  const Packages::Slot* slot(std::string_view name, std::string_view package_name) const {
    const auto* found = packages.find(name);
    return found != nullptr ? found : packages.find_package(package_name);
  }
};

inline bool is_ready(const Packages::Slot* slot) {
  return slot != nullptr && !slot->removing && slot->state == v1alpha1::PackageState::ready;
}

// Compares two resource versions: decimal numbers that only grow (KEP-5504 guarantees this). An empty one is older than all others.
inline bool is_older(std::string_view a, std::string_view b) { return a.size() != b.size() ? a.size() < b.size() : a < b; }

// The agent and the kubelet don't keep what they have written. They keep its fingerprint, to know whether they have anything new to report.
inline std::uint64_t fingerprint(std::string_view text) {
  const auto h = std::hash<std::string_view>{}(text);
  return h == 0 ? 1 : h;  // 0 means that there is no text
}

}  // namespace endstate::fleet
