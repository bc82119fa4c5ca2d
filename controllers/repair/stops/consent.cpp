#include "controllers/repair/stops/consent.hpp"

#include <algorithm>
#include <string>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/default_policy.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/repair/workflow.hpp"

namespace endstate::repair {

std::optional<api::BlockedBy> stopped_by_user(const api::Machine& machine, const api::Host* host, const api::MachineSet* set) {
  const auto& name = machine.metadata.name;
  if (is_paused(machine)) return blocked_by("Machine", name, api::reason::remediation_skipped, "the Machine is paused");
  if (machine.metadata.annotations.has(api::annotation::skip_remediation))
    return blocked_by("Machine", name, api::reason::remediation_skipped, "the Machine has the annotation endstate.dev/skip-remediation");
  if (host && is_in_maintenance(*host))
    return blocked_by("Host", host->metadata.name, api::reason::remediation_skipped, "the Host is in maintenance");
  if (set && is_paused(*set))
    return blocked_by("MachineSet", set->metadata.name, api::reason::remediation_skipped, "the MachineSet is paused");
  return std::nullopt;
}

std::optional<api::BlockedBy> stopped_by_policy(const api::Repair& repair, const api::Machine& machine,
                                                const std::vector<Ref<api::RepairPolicy>>& policies) {
  const Text name = repair.spec.policy_ref ? repair.spec.policy_ref->name : Text();
  const auto stop = [&](std::string_view why, const char* what) {
    return blocked_by("RepairPolicy", name, why, "RepairPolicy " + name.str() + what);
  };
  const auto is_it = [&](const auto& p) { return p->metadata.name == name && !p->metadata.deleting(); };
  const auto selecting = policies_for(machine, policies);
  const auto at = std::ranges::find_if(selecting, is_it);
  if (at == selecting.end()) {
    const bool exists = is_it(default_policy()) || std::ranges::any_of(policies, is_it);
    return stop(api::reason::policy_not_found, exists ? " doesn't select the Machine any more" : " does not exist any more");
  }
  const auto& policy = **at;
  if (policy.metadata.annotations.has(api::annotation::paused)) return stop(api::reason::observe_only, " is paused");
  if (api::mode(policy.spec) != api::RepairMode::act && repair.spec.requested_by.empty())
    return stop(api::reason::observe_only, " has the mode Observe");
  return std::nullopt;
}

Text hash_of_policies(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies) {
  std::string versions;
  for (const auto& policy : policies_for(machine, policies))
    versions += policy->metadata.uid.str() + "/" + std::to_string(policy->metadata.generation.value_or(0)) + " ";
  return reconcile::hash_of(versions);
}

}  // namespace endstate::repair
