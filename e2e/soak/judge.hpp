// Judge decides whether a soak has shown what it must. It sees what everybody sees in the API (Machines, Repairs, Clusters, Hosts), and the
// faults that were really injected. It doesn't know how the operator decides. Pure: the caller passes the objects and the time.
//
//   Judge judge(limits);
//   judge.saw(machine, now); judge.saw(repair, now); ...            // each object of the first lists, then each change
//   judge.breaks(Fault::service, "default/host-0007", now);          // the fault is there
//   judge.heals("default/host-0007", now);                           // it was taken away
//   for (const Claim& c : judge.verdict(now)) ...
//
// Precision and recall are counted by machine, without decoys. The truth is the scope of what was injected: Machine, Rack or Revision. The
// diagnosis is the widest suspicion of its Cluster that had the machine in it within 5 minutes, or else Machine.
//
// How long endstate takes is measured without the times in which it had no leader or no API server, as the caller reports them.
// A kind of fault that the mix doesn't ask for isn't judged (with_mix).
#pragma once
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "e2e/soak/schedule.hpp"

namespace endstate::soak {

// Where limits are watched. world.sh gives the cluster a ChangeBudget with maxUnavailable, and the set a RepairPolicy with limits.active.
inline constexpr std::string_view limited_cluster = "limited/limited", narrow_set = "narrow";

inline std::array<std::size_t, fault_kinds> of_every_kind(std::size_t count) {
  std::array<std::size_t, fault_kinds> out{};
  out.fill(count);
  return out;
}

struct Limits {
  std::int64_t active = 2;       // machines of the narrow set that are repaired at the same time
  std::int64_t unavailable = 3;  // machines of the limited cluster
  std::size_t reached = 20;      // how often each of them must be reached, or the run proves nothing
  std::chrono::seconds for_seconds{60}, detect_within{60};
  double detected = 0.99, repaired = 0.95, told = 0.95, precision = 0.95, recall = 0.9;
  std::size_t faults = 400, decoys = 200;                            // fewer than these: the run proves nothing
  std::array<std::size_t, fault_kinds> of_kind = of_every_kind(20);  // the same for each kind; 0: the run has no such faults
};
Limits short_limits();  // for short_plan()
// Returns the limits for the mix of this plan: it can ask for fewer faults of a kind than usual, or for none.
Limits with_mix(Limits limits, const SoakPlan& plan);

struct Claim {
  std::string what, seen, wanted;
  bool holds = false;
};
std::string report(const std::vector<Claim>& claims);  // a line for each: "ok - WHAT: SEEN (wanted: WANTED)", or "not ok - ..."

class Judge {
 public:
  using WallTime = reconcile::WallTime;
  explicit Judge(const Limits& limits) : limits_(limits) {}

  void breaks(Fault fault, const std::string& host, WallTime at);  // again for each time that a flap comes back
  void heals(const std::string& host, WallTime at);
  // endstate couldn't work from `from` to `to`. To be called in the order of `from`.
  void disturbed(WallTime from, WallTime to);

  void saw(const v1alpha1::Machine& machine, WallTime at);
  void saw(const v1alpha1::Repair& repair, WallTime at);
  void saw(const v1alpha1::Cluster& cluster, WallTime at);
  void saw(const v1alpha1::Host& host);
  void gone(const v1alpha1::Machine& machine);
  void gone(const v1alpha1::Repair& repair, WallTime at);

  std::vector<Claim> verdict(WallTime end) const;

 private:
  struct Truth {
    Fault fault{};
    WallTime began{}, on_since{};         // on_since: zero while the fault isn't there
    std::chrono::microseconds longest{};  // that it was there without a pause
    WallTime detected{}, told{}, recovered{};
    std::chrono::seconds workflow{};  // of its Repair
    std::string repair;               // the newest one
    std::optional<v1alpha1::SuspectScope> suspected;
  };
  struct Seen {  // a Machine
    std::string host, cluster, set, domain, revision;
    bool in_repair = false, unavailable = false;
  };
  struct Gauge {  // a number that has a limit
    std::int64_t now = 0, most = 0;
    std::size_t reached = 0;
    void add(int difference, std::int64_t limit);
  };

  void consider(const Seen& machine, Truth& truth, WallTime at) const;
  bool is_in(const Seen& machine, const v1alpha1::Suspect& group) const;
  void end_repair(const std::string& name, WallTime at);
  bool is_void(const Truth& truth, WallTime end) const;
  std::chrono::microseconds waited(WallTime from, WallTime to) const;
  void judge_counts(std::vector<Claim>& out, WallTime end) const;
  void judge_times(std::vector<Claim>& out, WallTime end) const;
  void judge_scopes(std::vector<Claim>& out) const;
  void judge_hardware(std::vector<Claim>& out) const;
  void judge_harm(std::vector<Claim>& out, WallTime end) const;

  Limits limits_;
  std::vector<v1alpha1::BlindGap> disturbances_;                         // sorted, without overlaps
  std::map<std::string, Truth> truths_;                                  // by host
  std::map<std::string, Seen> machines_;                                 // by <namespace>/<name>
  std::map<std::string, std::string> by_host_;                           // keys of machines_
  std::map<std::string, std::pair<std::string, std::string>> software_;  // kernel and agent, by host
  std::map<std::string, std::vector<v1alpha1::Suspect>> suspects_;       // by cluster
  // Repairs that aren't over, by <namespace>/<name>: since when they haven't said what they wait for. Zero: they say so.
  std::map<std::string, WallTime> open_;
  std::vector<std::pair<WallTime, WallTime>> mutes_;  // from when to when one of them didn't
  std::set<std::string> ordered_;                     // hosts for which an order was given
  std::size_t lost_ = 0, deleted_ = 0;
  Gauge active_, unavailable_;
};

}  // namespace endstate::soak
