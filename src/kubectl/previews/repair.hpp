// Previews of repairs. They run the operator's own plan (controllers/repair/plan.hpp) until it has nothing more to do at this moment, leave
// out the orders that nobody can carry out (controllers/machine/repair/means.hpp), and then ask the guard's own decision
// (controllers/guard/plan.hpp) about the others, all on copies of what was read. So they can't say anything else than the operator does.
// Pure; what_if.hpp reads the input.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/repair.hpp"
#include "controllers/guard/snapshot.hpp"
#include "controllers/repair/snapshot.hpp"

namespace endstate::kubectl {

// All that repairs depend on in one namespace, sorted by key.
struct RepairObjects {
  std::vector<reconcile::Ref<v1alpha1::Machine>> machines;
  std::vector<reconcile::Ref<v1alpha1::MachineSet>> sets;
  std::vector<reconcile::Ref<v1alpha1::RepairPolicy>> policies;
  std::vector<reconcile::Ref<v1alpha1::Repair>> repairs;
  std::vector<reconcile::Ref<v1alpha1::Host>> hosts;
};
// Returns what the operator's plan sees of one Cluster. Whether the cluster is in sight is known only from the Cluster's own status.
repair::RepairSnapshot snapshot_of(const reconcile::Ref<v1alpha1::Cluster>& cluster, const RepairObjects& objects, reconcile::WallTime now);

struct RepairWorld {
  repair::RepairSnapshot repairs;
  guard::GuardSnapshot permits;  // of the same Cluster: what the guard decides by
};

// What would happen to one Machine now.
struct WhatIf {
  std::string machine, rule{}, policy{};           // `rule` is empty if no Repair would be open
  std::optional<v1alpha1::RepairStepType> step{};  // the order that would be given; nullopt: none, and `held_by` says why
  std::optional<v1alpha1::RepairStepType> next{};  // without an order: the step that is in progress or comes next
  std::optional<v1alpha1::BlockedBy> held_by{};    // by the repair's limits, or by the guard
  bool needs_person = false;                       // a person would be called
  std::string skipped{};                           // the steps before, which nobody can carry out, and why
  std::string suspicion{};                         // why no automatic repair of the Machine would begin, although a requested one does
};

// By the name of the Machine; only of those that have an open Repair or would get one.
std::map<std::string, WhatIf> preview_repairs(RepairWorld world);
// If a user asked for the repair of that Machine by `rule`, as `repair start` does (requests.hpp).
WhatIf preview_start(RepairWorld world, const std::string& machine, const std::string& rule);
// Returns one entry for each Machine for which something else would happen if all of these policies were stored; by name. They replace
// those with the same names, or are new.
std::vector<WhatIf> preview_policies(const RepairWorld& world, const std::vector<reconcile::Ref<v1alpha1::RepairPolicy>>& edited);

// "rule silent of RepairPolicy default: Reboot waits: WindowFull: 2 of 2 (ChangeBudget default)"
std::string what_if_text(const WhatIf& what);
// A table of the Machines for which the RepairPolicies with these names would change something now.
std::string policy_preview_text(const std::vector<std::string>& policies, const std::vector<WhatIf>& changes, bool all);

}  // namespace endstate::kubectl
