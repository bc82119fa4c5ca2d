// SetPlaces counts, for each MachineSet of a cluster, the places that its replicas ask for, and the machines that hold them. Pure.
#pragma once
#include <cstdint>
#include <optional>
#include <unordered_map>

#include "apis/v1alpha1/machine_set.hpp"

namespace endstate::guard {

class SetPlaces {
 public:
  using BySet = std::unordered_map<reconcile::Text, std::int64_t>;  // numbers of machines, by the uid of their MachineSet

  void put(const v1alpha1::MachineSet& set);
  void remove_set(const reconcile::Text& uid);
  // Adds a machine of that set that has been in service, or with the sign -1 takes it away.
  void count(const reconcile::Text& set_uid, bool wanted, bool out, std::int64_t sign);

  // The places that machines have left or are about to leave, and that the sets still need. While a set of the type Recreate replaces
  // machines, a place stays until its next machine is in service.
  struct Vacancies {
    std::int64_t places = 0;
    std::int64_t empty = 0;  // of these; the others have a deleted machine that still serves, and isn't `disturbed`
  };
  Vacancies vacancies(const BySet& disturbed) const;

  // The rollout.maxUnavailable of a set that updates in place, and how many of its machines use it up. Nothing: there is no such set.
  struct Limit {
    std::int64_t allowed = 0, unavailable = 0;
  };
  std::optional<Limit> limit_of(const reconcile::Text& set_uid) const;

 private:
  struct OfSet {
    std::int64_t replicas = 0, allowed = 0;
    bool recreates = false, rolls = false;
    std::int64_t staying = 0, doomed = 0, gone = 0;  // wanted; deleted, but serving; deleted and out
    std::int64_t out = 0;                            // of the staying ones
    friend bool operator==(const OfSet&, const OfSet&) = default;
  };
  std::unordered_map<reconcile::Text, OfSet> sets_;
};

}  // namespace endstate::guard
