// Fleets has a GuardedFleet (fleet.hpp) for each cluster, and updates it with each change in the caches. A new leader counts from zero.
// Every minute a worker counts from zero as well, and compares. A difference is a bug: it is reported (guard_recount_mismatches_total), and
// the new counts are used.
//
// To be used on the Env's thread only.
#pragma once
#include <functional>
#include <map>
#include <set>
#include <string>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/fleet.hpp"
#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/caches.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace endstate::guard {

class Fleets {
 public:
  // `counts` returns whether this process needs the counts now, because it is the leader.
  Fleets(reconcile::Reader& env, const reconcile::View& view, std::function<bool()> counts, reconcile::Metrics& metrics,
         reconcile::Log log);

  // Follows the changes in the caches from now on. Without this, every call of of() counts from zero.
  void follow(reconcile::Caches& caches);
  bool is_following() const { return caches_ != nullptr; }

  const GuardedFleet& of(const reconcile::Key& cluster);
  void recount(const reconcile::Key& cluster);  // from zero, now
  // Called when something in the cluster has changed, so there may be room for refused requests.
  std::function<void(const reconcile::Key& cluster)> on_change{};

  // Returns the versions that the caches have reached.
  v1alpha1::LedgerSeen seen() const;
  // Returns whether the caches have reached the versions that another process had seen.
  bool has_reached(const v1alpha1::LedgerSeen& seen) const;
  void invalidate();  // makes the caches list the meta cluster again
  // Returns the ChangeBudgets that can't be decoded.
  std::vector<reconcile::Unreadable> unreadable_budgets() const;

 private:
  FleetObjects objects(const reconcile::Key& cluster) const;
  void changed(std::string_view connection, const reconcile::Kind& kind, const reconcile::Ref<void>& before,
               const reconcile::Ref<void>& after);
  void changed_set(const v1alpha1::MachineSet* before, const v1alpha1::MachineSet* after);
  void changed_host(const v1alpha1::Host* before, const v1alpha1::Host* after);
  void changed_assignment(std::string_view connection, const v1alpha1::HostAssignment* before, const v1alpha1::HostAssignment* after);
  void changed_machine(const reconcile::Ref<v1alpha1::Machine>& before, const reconcile::Ref<v1alpha1::Machine>& after);
  void touched(const reconcile::Key& cluster);
  void compare_later();
  void compare(const reconcile::Key& cluster);

  reconcile::Reader& env_;
  const reconcile::View& view_;
  std::function<bool()> counts_;
  reconcile::Metrics& metrics_;
  reconcile::Log log_;
  reconcile::Caches* caches_ = nullptr;
  std::map<reconcile::Key, GuardedFleet> fleets_;
  GuardedFleet scratch_;
  reconcile::Key next_{};  // the cluster that is compared next
  reconcile::Handle timer_, job_;
};

}  // namespace endstate::guard
