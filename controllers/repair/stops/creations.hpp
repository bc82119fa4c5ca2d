// A Machine that has failed to come into service may have a broken Host, or a revision that works nowhere. In the second case each Replace
// would put another good Host into quarantine. Only other Machines can tell the two apart. Pure.
//
// - If at least 3 Machines have failed with a revision, and none that was created with them or later is in service, no step is done.
// - One Machine of a revision is replaced at a time, and the next one only when a Machine that was created since then is in service.
//
// So a bad revision costs one Host.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

#include "controllers/repair/snapshot.hpp"

namespace endstate::repair {

struct CreationDoubt {
  api::BlockedBy why;
  bool can_end = false;  // by waiting: other Machines are still being created. Otherwise a person must decide
};

class CreationEvidence {
 public:
  explicit CreationEvidence(const RepairSnapshot& s);

  // Returns why the revision is to blame rather than the Host of this Machine, which has never been in service.
  std::optional<CreationDoubt> doubt(const api::Machine& machine, bool replaces) const;
  // Returns whether a Machine that was created at about the same time or later has come into service with the same revision.
  bool works_elsewhere(const api::Machine& machine) const;
  void add_replacement(const api::Machine& machine);  // counts an order that this pass gives

 private:
  struct Attempts {  // with one revision
    std::int64_t failed = 0, pending = 0;
    WallTime first_failed = WallTime::max(), last_in_service{};  // when these Machines were created
    WallTime replaced_from{}, replaced_until{};                  // of the last replacement that has ended
    Text replacing;                                              // the uid of a Machine that is being replaced
  };
  const Attempts& attempts_of(const api::Machine& machine) const;

  std::unordered_map<std::string, Attempts> by_revision_;
  WallTime now_;
};

}  // namespace endstate::repair
