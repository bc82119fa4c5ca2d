// A Machine has one open Repair, which may wait for days. That must not hide a fault that comes later. Pure.
//
// - An earlier rule takes over from a Repair that hasn't touched the Machine. A Repair that has done so finishes its own workflow, and none
//   gives way while a person may be working on the hardware: the new rule could switch the host on.
// - In all other cases a Repair that needs a person calls anew, once for each new fault.
#pragma once
#include <chrono>
#include <optional>
#include <vector>

#include "controllers/model/rules.hpp"
#include "controllers/repair/snapshot.hpp"

namespace endstate::repair {

struct LaterFault {
  std::optional<Match> takes_over;
  std::vector<api::MachineSign> untold;            // signs of rules that apply, which have begun after the person was called
  std::optional<std::chrono::microseconds> again;  // when a further rule can apply, if the signs stay
};
// `status` is that of the Repair after this pass.
LaterFault find_later_fault(const RepairSnapshot& s, const api::Repair& repair, const api::RepairStatus& status,
                            const api::Machine& machine);

}  // namespace endstate::repair
