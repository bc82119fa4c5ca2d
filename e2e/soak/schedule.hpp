// The faults of a soak, computed from a seed and the machines that there are: which host breaks when and how, and what must become of it.
// Pure: the same seed, mix and machines give the same faults, and the judge knows the truth without asking the operator.
//
// There are two pools. In the open one, machines break at random, and whole racks and revisions break. In the limited one, many machines
// break at once, because the limits of their repairs are watched there.
#pragma once
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"

namespace endstate::soak {

enum class Fault : std::uint8_t {
  passes,      // heals by itself, but only after its rule's forSeconds
  service,     // heals when its services are restarted
  reboot,      // heals when the host is rebooted
  broken,      // heals by no repair; a technician mends it long after somebody should have been called
  crowd,       // in the limited pool: heals when the host is rebooted, and its Node is Ready until then
  rack_off,    // all hosts of a rack lose their power together, and get it back together
  revision,    // most machines of one revision become NotReady together, and Ready again
  disk,        // a disk fails, and the Node stays Ready: a person is called, and nothing is done to the host
  rack_disks,  // the same in all hosts of a rack together
  blip,        // decoy: shorter than forSeconds
  flap,        // decoy: comes and goes, each time shorter than forSeconds
  silent,      // decoy: the agent is silent, but the Node is Ready
};
inline constexpr std::string_view fault_names[] = {"passes",   "service", "reboot",        "broken", "crowd", "rack off",
                                                   "revision", "disk",    "rack of disks", "blip",   "flap",  "silent agent"};
inline constexpr std::size_t fault_kinds = std::size(fault_names);
constexpr bool is_decoy(Fault fault) { return fault >= Fault::blip; }
constexpr bool is_common(Fault fault) { return fault == Fault::rack_off || fault == Fault::revision; }
constexpr bool is_of_hardware(Fault fault) { return fault == Fault::disk || fault == Fault::rack_disks; }

struct Mix {  // percentages of the first four kinds of faults; their sum is 100
  std::array<int, 4> parts{25, 25, 25, 25};
};
reconcile::Result<Mix> parse_mix(std::string_view text);  // "25,25,25,25" (SOAK_MIX)

struct Place {            // a Machine in service
  std::string host;       // "<namespace>/<name>" of its Host
  std::string rack, set;  // its failure domain, and the name of its MachineSet
  std::string kernel{};
};
// All machines of such a set have one revision, and only whole racks and the fault `revision` concern them.
inline constexpr std::string_view trial_prefix = "trial-";

// The defaults are those of the long form. for_seconds and workflow must be what the RepairPolicies say that world.sh writes.
struct SoakPlan {
  std::uint64_t seed = 0;
  Mix mix;
  std::vector<Place> open, limited;
  std::chrono::seconds lasts{1800};
  std::chrono::seconds for_seconds{60};    // after which a rule applies
  std::chrono::seconds workflow{150};      // the time that all steps of the longest workflow may take
  std::chrono::seconds spare{240};         // the time that a repair may wait for limits and for the operator
  std::chrono::seconds settle{100};        // the first repair may begin this late: the operator has only just come to see the clusters
  std::size_t faults = 400, decoys = 240;  // single machines of the open pool
  std::size_t racks = 4;
  std::size_t disks = 24, racks_of_disks = 2;
  std::size_t victims = 90;  // percent of a revision that breaks. It must stand out, although up to 14% of all others are broken, too
  std::size_t crowds = 6, crowd = 26;
};
SoakPlan short_plan();  // for CI: a tenth of the machines and of the time

// Returns how many machines the mix gives each of the first four kinds of faults, if there are enough.
std::array<std::size_t, 4> counts_of(const SoakPlan& plan);

struct Injection {
  Fault fault{};
  std::chrono::seconds at{}, ends{};  // from the start of the soak. ends: the fault is taken away, whatever was repaired. 0: it stays
  std::chrono::seconds pulse{};       // of a flap: it is there for this long, then away for as long, and so on until `ends`
  std::string annotation;             // the value of fleet.endstate.dev/fault
  std::vector<std::string> hosts;     // one, or all of a group
};
// Sorted by time. No host has two injections. The last one begins early enough for a repair to end within the soak. There are fewer than
// planned if there are not enough machines.
std::vector<Injection> schedule(const SoakPlan& plan);

struct Change {  // of the annotation of one Host
  std::chrono::seconds at{};
  Fault fault{};
  std::string host, annotation;  // annotation: empty if it is removed
};
std::vector<Change> changes(const std::vector<Injection>& injections);  // sorted by time

}  // namespace endstate::soak
