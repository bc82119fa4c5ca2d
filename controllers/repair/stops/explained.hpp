// Many ill Machines stop repairs, because they point to a cause that nobody knows yet. So those whose cause is known must not count: else
// one Host in maintenance, or one dead rack, would stop all repairs of a small cluster for days. This says what a person explains;
// what a suspicion does, is_in_group() in diagnosis/diagnosis.hpp. Pure.
#pragma once
#include <chrono>
#include <unordered_set>
#include <vector>

#include "controllers/repair/snapshot.hpp"

namespace endstate::repair {

class ExplainedMachines {
 public:
  ExplainedMachines(const std::vector<Ref<api::Repair>>& repairs, WallTime now);

  // A person attends to it: it is paused or must not be repaired, its Host is in maintenance, its downtime is planned, or its Repair needs
  // a person and is acknowledged. `faults` are those of faults_of(); `host` may be null.
  bool by_person(const api::Machine& machine, const api::Host* host, const std::vector<const api::MachineSign*>& faults) const;

 private:
  std::unordered_set<Text> acknowledged_;  // uids of Machines
  WallTime now_;
};

}  // namespace endstate::repair
