// Truth is what really happened, and what people have really said. The director writes it, and the judge compares the operator with it.
#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "e2e/sim/story.hpp"
#include "reconcile/base/time.hpp"

namespace endstate::sim {

using reconcile::MonoTime;

inline constexpr MonoTime never{-std::chrono::hours(1'000)};

struct HostTruth {
  std::string name;
  bool well = false;  // it runs what it was told, and has no fault that shows in its Node or its agent
  MonoTime last_well = never, last_unwell = never;
  MonoTime last_harmed = never;                       // by a fault of its own or by a person, and not by what was installed
  MonoTime last_heard = never, last_unheard = never;  // its kubelet
  MonoTime last_served = never, last_panicked = never, last_uncordoned = never, node_deleted = never;
  int faults = 0;                // counts the steps that break it now
  MonoTime fault_began = never;  // of the last such step
  bool reboot_heals = false;     // ... and whether a reboot by the agent heals its fault
  bool dead = false;
  int healings = 0;  // each ends all faults that it had before
};

// In a story of releases.
struct ClusterTruth {
  std::string name;
  std::size_t wave = 0;
  std::set<std::size_t> waves{};  // all that it has been in
  MonoTime interrupted = never;   // until when something has kept its turn from going as usual
  bool is_forgotten = false;      // its turn was lost at some time
  bool recreates = false;         // the type of its set
};
enum class Flaw : std::uint8_t { none, install_fails, errors_everywhere, errors_from_canary };
struct ReleaseTruth {
  Flaw flaw{};
  std::set<std::string> approved{};  // "WAVE/GATE"
  bool is_rejected = false;          // by a person, or with an excuse
};

// In a story of pools.
struct PoolsTruth {
  int edits = 0;                                    // counts the steps that ask for a change, or may cause one
  int bad_numbers = 0, bad_classes = 0;             // count the steps that keep one in the Cluster's spec now
  MonoTime bad_edit = never;                        // when the last of them began
  std::string cluster_class{};                      // the last good one; empty: none
  std::map<std::string, std::string> runs{};        // the number of each Deployment of a Hosted control plane, by its name
  std::set<std::string, std::less<>> plane_had{};   // the numbers that all parts of the control plane with pools have had together
  std::map<std::string, std::string> server_has{};  // the number of each API server, by the name of its Cluster
  std::string read_again{};                         // a number that the catalog has read although it was stored
};

struct Truth {
  std::vector<ClusterTruth> clusters;
  std::vector<ReleaseTruth> releases;  // the package of release N is kubelet-N
  std::size_t release = 0;             // in the channel's spec

  std::vector<HostTruth> hosts;
  std::map<std::string, const Release*, std::less<>> versions;  // of all packages
  std::map<std::string, std::string, std::less<>> wanted;       // the version of each slot in the template

  // Words by which people forbid something, and since when they hold: "pause", "freeze", "abort REVISION", "cordon HOST", ...
  std::map<std::string, MonoTime, std::less<>> words;
  std::set<std::string, std::less<>> repair_asked;     // Machines, by uid
  std::set<std::string, std::less<>> left_alone;       // the same: a person has ended the Repair of its present fault
  std::set<std::string, std::less<>> deleted;          // the same: a person has deleted it
  std::set<std::string, std::less<>> orphaned;         // the same: ... and has removed its finalizer
  std::set<std::string, std::less<>> ever_aborted;     // revisions
  std::set<std::string, std::less<>> deleted_repairs;  // by the beginnings of their uids
  std::int64_t replicas = 0;
  MonoTime scaled = never, drains_raised = never, set_forgot = never, revisions_deleted = never, ledger_deleted = never;
  bool has_breaker_opened = false;
  bool edit_unseen = false;  // drains got more time just when the set lost its status, by which it knows of such an edit

  MonoTime last_disturbed = never;  // the operators' view may be late: by the network, a freeze, or an API server
  MonoTime last_restored = never;
  MonoTime metrics_down = never;  // until when
  // In a story of members.
  std::map<std::string, MonoTime, std::less<>> released;  // when each package was
  MonoTime backed_up = never;                             // when the newest complete backup of the cluster's etcd began
  PoolsTruth pools;

  HostTruth* host(std::string_view name) {
    for (auto& h : hosts)
      if (h.name == name) return &h;
    return nullptr;
  }
  const HostTruth* host(std::string_view name) const { return const_cast<Truth*>(this)->host(name); }
  bool is_bad(std::string_view version) const { return !versions.find(version)->second->fault.empty(); }
};

}  // namespace endstate::sim
