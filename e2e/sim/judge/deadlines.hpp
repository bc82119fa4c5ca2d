// Deadlines finds repairs and aborts that don't come, or that wait for a reason which isn't true. Most faults of a story heal by
// themselves, so the end of the story wouldn't show that. Time counts only while it is calm: no person forbids repairs, and the operators
// can see and act.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "e2e/sim/stage.hpp"

namespace endstate::sim {

class Deadlines {
 public:
  explicit Deadlines(Stage& stage) : stage_(stage), records_(stage.records), truth_(stage.truth) {}

  // To be called every few seconds. Returns what is overdue.
  std::optional<std::string> look();
  // Says whether the machine belongs to a group that its Cluster names as suspected.
  bool is_suspected(const api::Machine& machine) const;

 private:
  using Problem = std::optional<std::string>;
  // Since when something has held without a break.
  struct Clocks {
    MonoTime unattended{}, alone{}, hidden{}, wrongly_held{}, needless{}, disk{};
  };

  bool can_act();
  bool lasts(MonoTime& since, bool holds, seconds limit) const;
  bool is_in_rack(const std::vector<api::Suspect>& suspects, std::string_view host) const;
  bool was_ill_lately(const api::Machine& machine) const;
  std::int64_t count_ill_outside_racks() const;
  bool is_only_trouble(const api::Machine& machine) const;
  bool is_wrongly_held(const api::Repair& repair) const;
  Problem look_at(const api::Machine& machine, bool calm);
  Problem look_at_disk(const api::Machine& machine, bool calm);
  Problem look_at_eviction(const api::Machine& machine, bool acts);
  Problem look_at_abort(bool acts);
  Problem look_at_suspicion(bool calm);

  Stage& stage_;
  const Records& records_;
  const Truth& truth_;
  std::string leader_;
  std::map<std::string, Clocks, std::less<>> clocks_;  // by Machine
  std::vector<api::Suspect> suspects_;                 // at the last look
  MonoTime abort_waits_{};
  MonoTime restore_waited_ = never;  // until when a pause kept the operator from undoing a restore
};

}  // namespace endstate::sim
