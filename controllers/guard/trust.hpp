// Decides whether the ledger that was read can be the one that was written last. Pure.
//
//   LedgerMissing  there was no ledger, or an empty one, although the Cluster isn't new
//   LedgerEdited   the digest (digest.hpp) doesn't match: the operator didn't write this ledger
//   LedgerOld      it is an old copy: its generation is lower than one that was seen before; or a Machine's operation began after the
//                  ledger was written, and by a grant that it doesn't contain; or a host works by a grant that neither its Machine nor the
//                  ledger knows
//
// A ledger without time and digest was written by an older version; nothing in it can be checked against the fleet.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::guard {

class GuardedFleet;

inline constexpr std::chrono::minutes new_cluster_age{10};  // a younger Cluster may have no ledger yet

struct Distrust {
  std::string_view reason;  // a constant of api::reason
  std::string message;      // for users
};

// Sets the ledger's time and digest. This must be the last change before it is stored. The time never goes back: if the clock is set back,
// a new ledger must not look like an old one.
void seal(v1alpha1::GuardLedgerStatus& ledger, reconcile::WallTime now);

// Returns why the ledger can't be trusted, or nullopt if it can.
std::optional<Distrust> find_distrust(const v1alpha1::GuardLedgerStatus& ledger, const GuardedFleet& fleet);

}  // namespace endstate::guard
