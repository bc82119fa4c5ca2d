// Judge checks every write of the operators against the invariants of docs/simulation.md. It sees the stored objects, the hosts as they
// really are, and what people have said. It calls no code of the operator.
#pragma once
#include <map>
#include <optional>
#include <string>

#include "e2e/sim/judge/availability.hpp"
#include "e2e/sim/judge/deadlines.hpp"
#include "e2e/sim/stage.hpp"

namespace endstate::sim {

struct Violation {
  std::string invariant, text;
  seconds at{};
};

class Judge {
 public:
  explicit Judge(Stage& stage);  // follows the records from now on
  Judge(const Judge&) = delete;
  Judge& operator=(const Judge&) = delete;

  const std::optional<Violation>& violation() const { return violation_; }  // the first one
  void look();                                                              // to be called every few seconds
  // ending.cpp: returns what is neither in its desired state nor left to a person for a true cause, or nullopt if there is nothing.
  std::optional<Violation> unfinished() const;

 private:
  void fail(std::string_view invariant, std::string text);
  bool is_by_operator();
  // An operator can't know a word at once. Returns whether it must know what happened at that time.
  bool is_known(MonoTime since) const;
  bool holds(std::string_view word) const;
  bool has_bad_version(const api::Machine& machine) const;

  // changes.cpp: what is done to machines
  void saw_machine(const api::Machine* before, const api::Machine* after);
  void saw_operation(const api::Machine& before, const api::Machine& machine, const api::Operation& op);
  void saw_deletion(const api::Machine& machine);
  void check_spread(const api::Machine& deleted);
  void check_pauses(const std::string& what, bool is_asked_for);
  bool replaces_for_abort() const { return stage_.setup.recreate && aborted_in_pause_; }
  bool is_taken_back(const api::Machine& machine) const;
  bool goes_back(const api::Machine& machine) const;
  void check_healthy(const api::Machine& machine, const std::string& what);
  void check_planned(const api::Machine& machine, const std::string& what);
  void check_interval(const api::Machine& machine);
  void check_limits(const api::Machine& before, const api::Operation& op);
  void check_availability(const api::Machine& before, const api::Operation& op);
  void saw_claim(const api::Host* before, const api::Host* after);
  void check_freed(const api::Host& host, const api::ConsumerRef& machine);
  void saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after);
  void check_new_packages(const api::Machine& machine, const api::HostAssignment& assignment, const std::string& version);
  void check_drained(const api::Machine& machine, const std::string& what);
  void saw_node(const reconcile::Node* before, const reconcile::Node* after);
  void saw_pod(const reconcile::Pod* before, const reconcile::Pod* after);

  // safeguards.cpp: what only stories of limits have
  void check_safeguards(const api::Machine& machine, const std::string& what);
  void note_failure(const api::Machine& before, const api::Machine& machine);
  void check_breaker();

  // defaults.cpp: what holds without any setting
  void check_deletion_rate(const api::Machine& machine, const std::string& what);
  void check_name(const api::Machine& created);
  void check_silence(const api::Machine& machine, const std::string& host);
  void check_protected(const api::Machine& machine, const std::string& what);

  // claims.cpp: what statuses say
  void check_ready(const api::Machine& before, const api::Machine& machine);
  void saw_set(const api::MachineSet* before, const api::MachineSet* after);
  void note_pause(const api::MachineSet& before, const api::MachineSet& after);
  void check_rejection(const api::RejectedRevision& rejected);
  void check_isolation(const api::Repair& before, const api::Repair& repair);
  void check_rule(const api::Repair& repair);
  void check_gates(const api::Repair& repair, const api::Machine& machine);
  void saw_repair(const api::Repair* before, const api::Repair* after);

  Stage& stage_;
  const Records& records_;
  const Truth& truth_;
  std::optional<Violation> violation_;
  Deadlines deadlines_{stage_};
  Availability availability_{stage_};
  MonoTime last_failure_ = never, breaker_opened_ = never;  // the second one: for the first time
  bool aborted_in_pause_ = false;                           // of the set: the pause that lasts, or that endstate must still take for it
  std::map<std::string, MonoTime> evicted_;                 // by host: when a Repair last evicted its pods
  std::set<std::string> fenced_;                            // hosts that a Repair has switched off to evict their pods
  std::map<std::string, MonoTime> updates_;                 // when they began, by their ids
  std::set<std::string, std::less<>> out_already_;          // Machines that weren't Ready when they got their present revision
  std::set<std::string, std::less<>> condemned_;            // by uid: Machines that were deleted while their hardware awaited a person
  std::map<std::string, MonoTime> deletions_;               // when they began, by the uid of the Machine
  std::set<std::string> failed_operations_;
  std::set<std::string> names_;       // of all Machines so far
  std::set<std::string> rejections_;  // the texts of those that were judged
  struct Revision {
    MonoTime first_seen{};
    bool bad = false;
    std::set<std::string> hosts;  // whose Machines have had it, unless they were out of service before and since
    std::set<std::string> all_hosts{};
  };
  std::map<std::string, Revision, std::less<>> revisions_;
  std::map<std::string, std::uint64_t, std::less<>> boots_;     // of each Machine's host when its update began
  std::map<std::string, MonoTime, std::less<>> locked_;         // since when a Machine has had operations without a break
  std::map<std::string, std::string, std::less<>> lost_locks_;  // the id of the operation that a Machine had when its status was lost
  std::map<std::string, MonoTime, std::less<>> tainted_;        // until when a Node had a taint
  struct Reboot {
    std::string repair;  // the beginning of its uid
    MonoTime at{};
    std::optional<int> resets{};  // if it is by the BMC: how many that had had before
    bool is_status_lost = false;  // since then
  };
  std::map<std::string, Reboot, std::less<>> repair_reboots_;  // the last one of each Machine
};

// After a restore a person must delete the Nodes and assignments of Machines that were deleted since the snapshot (docs/restore-etcd.md).
bool names_restored_object(const Truth& truth, const api::Machine& machine);
std::string named(const api::Machine& machine);  // "web-x7k2p on host-0007"

}  // namespace endstate::sim
