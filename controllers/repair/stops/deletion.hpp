// The set carries out Replace by deleting the Machine, and a deletion can't be taken back: a Machine that gets its mark in a freeze is
// wiped afterwards, even if it is well by then. So the order is given only while the guard would permit the deletion. Its own rules decide
// that, with a copy of the ledger. Pure.
#pragma once
#include <optional>
#include <vector>

#include "controllers/guard/fleet.hpp"
#include "controllers/repair/snapshot.hpp"

namespace endstate::repair {

class DeletionPermits {
 public:
  explicit DeletionPermits(const RepairSnapshot& s);

  // Returns what would refuse the deletion of the Machine after those that are ordered already, or nullopt.
  std::optional<api::BlockedBy> refusal(const api::Machine& machine) const;
  void add_order(const api::Machine& machine) { ordered_.push_back(&machine); }

 private:
  const RepairSnapshot& s_;
  guard::GuardedFleet fleet_;
  std::vector<const api::Machine*> ordered_;
};

}  // namespace endstate::repair
