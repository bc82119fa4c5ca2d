// GuardedFleet counts what the guard needs to know about a cluster: its machines, those in service, and the operations that are under way.
// Each change of an object updates the counts, so that a decision doesn't look at 10,000 machines. A new leader counts from zero, and so
// does a check every minute (ledger_guard_fleets.hpp). Pure.
//
// An operation that is under way is known by its lock in another object, not by the ledger:
//
//   update, rollback, repair, reinstallation, deletion
//       Machine.status.operation
//   creation
//       the claim, which is Host.spec.consumerRef with the annotation endstate.dev/grant, until the Machine is in service or has that grant
//       in its lastOperation. An older version made claims without the annotation; those creations are not counted as under way.
//   closing a machine for pods
//       the condition SchedulingOpen of a machine in service, if endstate set it to False
//   an operation on a control plane
//       Cluster.status.operations, one for each component
//   an operation whose lock was lost
//       an Active HostAssignment with a grant that no lock names, until its agent has reported. This happens if the meta cluster was
//       restored from a backup while the host went on working.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/guard/places.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::guard {

// A set of operations, one bit for each BudgetOperation.
using Operations = std::uint16_t;
inline constexpr std::size_t operation_count = 12;
std::optional<v1alpha1::BudgetOperation> operation_of(std::string_view name);  // nullopt: a budget can't name it
inline Operations bit(v1alpha1::BudgetOperation o) {
  const auto place = static_cast<std::size_t>(o);
  return place < operation_count ? static_cast<Operations>(1U << place) : Operations(0);
}
Operations bits(const std::vector<v1alpha1::BudgetOperation>& operations);

struct Lock {
  reconcile::Text id;  // of the grant; empty for a machine that is closed for pods, because no status contains that grant
  v1alpha1::BudgetOperation operation{};
  reconcile::Text domain, component;  // component: of a control plane
  reconcile::WallTime start{}, deadline{};
  bool lost = false;      // only the HostAssignment still shows it
  bool of_plane = false;  // the operation is on a control plane
};

class GuardedFleet {
 public:
  struct Member {
    reconcile::Ref<v1alpha1::Machine> machine;
    reconcile::Boxed<Lock> lock;
    bool wanted = false, in_service = false;  // it isn't being deleted; it has been open for pods
    bool out = false, unknown = false;        // it counts as unavailable, by its verdict or its lock; ... although it may serve
  };
  // All counts that decisions use. They are equal if two fleets were counted from the same objects.
  struct Counts {
    std::int64_t wanted = 0, in_service = 0, out = 0, locks = 0, empty_places = 0;
    std::map<std::string, std::int64_t> wanted_in;                          // by failure domain
    std::map<std::pair<std::size_t, std::string>, std::int64_t> under_way;  // by operation and failure domain
    friend bool operator==(const Counts&, const Counts&) = default;
  };

  // ---- changes ----
  void put(reconcile::Ref<v1alpha1::Machine> machine);
  void reserve(std::size_t machines) { members_.reserve(machines), named_.reserve(machines); }
  void remove_machine(const reconcile::Text& uid);
  void put(const v1alpha1::Host& host);  // claimed or not
  void remove_host(const reconcile::Text& uid);
  void put(const v1alpha1::Cluster& cluster);
  SetPlaces& places() { return places_; }
  void put(const v1alpha1::HostAssignment& assignment);
  void remove_assignment(const reconcile::Text& name);

  // ---- counts ----
  const reconcile::Text& cluster_uid() const { return cluster_uid_; }
  const reconcile::Text& member_set() const { return member_set_; }  // whose machines run the control plane; empty: none
  bool is_cluster_deleted() const { return is_cluster_deleted_; }
  const Member* find(const reconcile::Text& uid) const;
  const Lock* lock_of(const reconcile::Text& subject_uid, const reconcile::Text& component) const;  // null: nothing is under way there
  bool under_way(std::string_view id) const;
  // Returns the machine whose current or last operation has that grant, or null if there is none.
  const v1alpha1::Machine* named_by(std::uint64_t short_id) const;
  std::int64_t wanted() const { return wanted_; }
  std::int64_t wanted_in(const reconcile::Text& domain) const;
  std::int64_t in_service() const { return in_service_; }  // of the wanted ones
  std::int64_t out() const { return out_; }                // the same
  const SetPlaces& places() const { return places_; }
  std::size_t domains() const { return wanted_in_.size(); }
  std::int64_t under_way(Operations operations) const;
  std::int64_t under_way(Operations operations, const reconcile::Text& domain) const;
  // Visits the locks of machines whose deadline has passed, the earliest deadline first. Locks without a deadline are left out.
  void each_late(reconcile::WallTime now, const std::function<void(const reconcile::Text& uid, const Lock&)>& look) const;
  void each_machine_lock(const std::function<void(const Lock&)>& look) const;
  void each_plane_lock(const std::function<void(const Lock&)>& look) const;
  void each(const std::function<void(const Member&)>& look) const;
  void each_domain(const std::function<void(const reconcile::Text&)>& look) const;
  std::size_t locks() const { return by_deadline_.size() + plane_.size(); }
  const std::set<reconcile::Text>& lost() const { return lost_; }  // uids of the machines whose lock was lost
  Counts counts() const;

 private:
  struct Claim {
    reconcile::Text machine_uid, grant, domain;
  };
  struct Unreported {  // an Active HostAssignment that its agent has not reported yet
    reconcile::Text machine_uid, grant;
  };
  struct Tally {
    std::int64_t total = 0;
    std::unordered_map<reconcile::Text, std::int64_t> by_domain;
  };
  std::optional<Lock> find_lock(const v1alpha1::Machine& machine) const;
  void refresh(const reconcile::Text& uid);  // must be called when another object that belongs to the machine has changed
  void count(const Member& member, std::int64_t sign);
  void count(const Lock& lock, std::int64_t sign);
  void name(const Member& member, bool is);

  reconcile::Text cluster_uid_, member_set_;
  bool is_cluster_deleted_ = false;
  std::unordered_map<reconcile::Text, Member> members_;  // by uid
  std::unordered_map<std::uint64_t, reconcile::Text> named_;
  std::unordered_map<reconcile::Text, Claim> claims_;                   // by the Host's uid
  std::unordered_map<reconcile::Text, reconcile::Text> claimed_;        // the Host's uid, by the Machine's uid
  std::unordered_map<reconcile::Text, Unreported> unreported_;          // by the HostAssignment's name
  std::unordered_map<reconcile::Text, reconcile::Text> assignment_of_;  // the name of an unreported HostAssignment, by the Machine's uid
  SetPlaces places_;
  std::vector<Lock> plane_;
  std::array<Tally, operation_count> under_way_;
  std::unordered_map<reconcile::Text, std::int64_t> wanted_in_;
  std::int64_t wanted_ = 0, in_service_ = 0, out_ = 0;
  std::set<std::pair<reconcile::WallTime, reconcile::Text>> by_deadline_;  // machines with a lock
  std::set<reconcile::Text> lost_;
};

// Returns a grant's id as a number. The ids that PermitRequest::id() creates fit into it; any other id is hashed.
std::uint64_t short_id(std::string_view id);

struct FleetObjects {
  reconcile::Ref<v1alpha1::Cluster> cluster;  // null: none is known
  std::vector<reconcile::Ref<v1alpha1::Machine>> machines;
  std::vector<reconcile::Ref<v1alpha1::Host>> hosts;  // claimed ones
  std::vector<reconcile::Ref<v1alpha1::HostAssignment>> assignments;
  std::vector<reconcile::Ref<v1alpha1::MachineSet>> sets{};
};
GuardedFleet count(const FleetObjects& objects);  // from zero

}  // namespace endstate::guard
