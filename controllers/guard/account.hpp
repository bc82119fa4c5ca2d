// Account is the working copy of a ledger while requests are decided. Operations under way are known from the fleet's locks (fleet.hpp).
// The ledger adds the permits whose lock isn't seen yet. Pure.
#pragma once
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/breakers.hpp"
#include "controllers/guard/fleet.hpp"
#include "controllers/guard/outage.hpp"
#include "controllers/guard/snapshot.hpp"
#include "controllers/guard/windows/room.hpp"
#include "controllers/guard/windows/window_counts.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

// ---- the state of a grant ----
// Returns whether the grant must be counted again: nothing has begun by it, and its operation would now begin later than it was counted.
// This happens if the operator was killed in between. `machine` is null if it was deleted.
bool is_stale(const v1alpha1::LedgerGrant& grant, const v1alpha1::Machine* machine, reconcile::WallTime begins);
// Returns whether the requested operation is already under way by the grant with this id.
bool is_under_way(const GuardedFleet& fleet, const reconcile::PermitRequest& request, std::string_view id);
// Returns the time at which the guard counts the requested operation.
reconcile::WallTime begin_of(const reconcile::PermitRequest& request, reconcile::WallTime now);
enum class GrantState : std::uint8_t { pending, seen, ended, expired, never_begun };
GrantState state_of(const v1alpha1::LedgerGrant& grant, const GuardedFleet& fleet, reconcile::WallTime now);

// The maximum number of permits whose lock isn't seen yet. Further requests wait for a moment, so that the ledger stays some 10 KiB long.
inline constexpr std::size_t max_pending = 160;

class Account {
 public:
  Account(const GuardSnapshot& snapshot, const GuardedFleet& fleet);
  Account(const Account&) = delete;
  Account& operator=(const Account&) = delete;

  const v1alpha1::LedgerGrant* find(std::string_view id) const;
  const v1alpha1::Machine* machine(const reconcile::Text& uid) const;  // null: there is none
  const GuardedFleet& fleet() const { return fleet_; }
  std::size_t pending() const { return ledger_.grants.size(); }
  bool has_permit(const reconcile::Text& machine_uid) const { return subjects_.contains({machine_uid, {}}); }
  bool is_full(bool way_back) const;  // there is no room for another permit
  void add(v1alpha1::LedgerGrant grant);
  void withdraw(v1alpha1::LedgerGrant grant);  // nothing is under way by this grant; its windows keep it only if it may have begun
  // Removes permits whose lock is seen, whose operation has ended, or by which nothing has begun in time. Counts failures for breakers.
  void settle();
  // Must be called if the ledger can't be trusted. Every window of every budget then counts as full, and breakers are open if the budgets'
  // statuses show them as open. Operations under way are still known from their locks.
  void distrust(const Distrust& why);

  // ---- windows ----
  using Window = WindowCounts::Window;
  std::int64_t used(const Window& window, reconcile::WallTime now) const { return windows_.used(window, now); }
  std::optional<reconcile::WallTime> oldest_ends(const Window& window) const { return windows_.oldest_ends(window); }
  void count(const Window& window, reconcile::WallTime at, std::int64_t operations);

  // Returns how many subjects have one of these operations under way, by lock or by permit. The subject of `but` is left out.
  std::int64_t in_flight(Operations operations, const reconcile::Text& domain, bool any_domain, const reconcile::PermitRequest& but) const;
  const Room& room() const { return room_; }  // budgets without a place there are not counted
  Breakers& breakers() { return breakers_; }
  const std::optional<v1alpha1::LedgerDistrust>& distrusted() const { return ledger_.distrusted; }

  // ---- availability ----
  const Outage& outage() const { return outage_; }
  std::int64_t machines(const reconcile::Text& domain, bool any_domain) const;  // only wanted ones

  v1alpha1::GuardLedgerStatus take();
  bool changed() const { return changed_ || ended_; }
  bool may_wait() const { return !changed_; }

 private:
  struct Pending {                       // describes the grant with the same index
    Operations operation = 0, lock = 0;  // lock: the operation of its subject's lock, if that is in the same domain
    bool repeated = false;               // there is an earlier grant for the same subject
  };
  void place_grants();
  void place(const v1alpha1::LedgerGrant& grant);
  void take_answers();
  bool is_of_cluster(const v1alpha1::LedgerGrant& grant) const;
  bool is_subject(const v1alpha1::LedgerGrant& grant, const reconcile::Text& uid, const reconcile::Text& component) const;
  bool is_late(const Lock& lock) const;
  void find_late();
  void count_ends();
  void fill_windows();
  std::string open_ids() const;

  const GuardSnapshot& snapshot_;
  const GuardedFleet& fleet_;
  v1alpha1::GuardLedgerStatus ledger_;
  Room room_;
  WindowCounts windows_;
  Breakers breakers_;
  std::vector<Lock> late_;  // past their deadline, so they no longer count
  std::vector<Pending> pending_;
  std::unordered_map<std::string, std::size_t> grants_;             // id -> index in ledger_.grants
  std::set<std::pair<reconcile::Text, reconcile::Text>> subjects_;  // of permits: uid, component
  std::size_t held_ = 0;                                            // the number of permits, without those of older versions
  Outage outage_{fleet_};
  bool changed_ = false;
  bool ended_ = false;  // permits were removed; the next decision would find the same again, so this needn't be stored at once
};

}  // namespace endstate::guard
