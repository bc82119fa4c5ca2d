#include "controllers/repair/later_faults.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/model/default_policy.hpp"
#include "controllers/repair/workflow.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::repair {
namespace {

bool is_other_sign(const api::Repair& repair, const api::MachineSign& sign) {
  const auto& own = repair.spec.signs;
  return std::none_of(own.begin(), own.end(), [&](const api::MachineSign& s) { return s.type == sign.type && s.status == sign.status; });
}

bool may_give_way(const api::Repair& repair, const api::RepairStatus& status) {
  const bool is_at_hardware = status.blocked_by && status.blocked_by->reason == api::reason::hardware_repair_wanted;
  return repair.spec.requested_by.empty() && !has_begun(status) && !is_at_hardware;
}

// Returns whether the rule that applies now comes before that of the Repair, and brings something new: a sign, or the mode Act.
bool goes_first(const Match& found, const api::Repair& repair, const std::vector<Ref<api::RepairPolicy>>& policies) {
  bool is_earlier = false;
  for (const auto& policy : policies)
    for (const auto& rule : policy->spec.rules) {
      if (repair.spec.policy_ref && policy->metadata.name == repair.spec.policy_ref->name && rule.name == repair.spec.rule) {
        if (is_acting(*found.policy) != is_acting(*policy)) return is_earlier && is_acting(*found.policy);
        return is_earlier && std::any_of(found.signs.begin(), found.signs.end(), [&](const auto& s) { return is_other_sign(repair, s); });
      }
      is_earlier = is_earlier || &rule == found.rule;
    }
  return repair.spec.policy_ref && repair.spec.policy_ref->name == default_policy()->metadata.name;  // a user's policy has come
}

void add_untold(const api::Repair& repair, WallTime called, const Match& found, std::vector<api::MachineSign>& out) {
  for (const auto& sign : found.signs)
    if (std::max(sign.since, sign.status_since) > called && is_other_sign(repair, sign) && std::ranges::find(out, sign) == out.end())
      out.push_back(sign);
}

}  // namespace

LaterFault find_later_fault(const RepairSnapshot& s, const api::Repair& repair, const api::RepairStatus& status,
                            const api::Machine& machine) {
  LaterFault out;
  const bool needs_person = status.phase == api::RepairPhase::needs_human && status.blocked_by;
  if ((!needs_person && status.phase != api::RepairPhase::held) || machine.metadata.deleting()) return out;
  const auto policies = policies_for(machine, s.policies);
  for (const auto& policy : policies)
    for (const auto& rule : policy->spec.rules) {
      const auto one = match_rule(machine, policy, rule, s.now, s.gaps);
      if (one.again) reconcile::look_again(out.again, *one.again);
      if (one.match && needs_person) add_untold(repair, status.blocked_by->since, *one.match, out.untold);
    }
  if (!may_give_way(repair, status)) return out;
  if (auto first = match(machine, policies, s.now, s.gaps).match; first && goes_first(*first, repair, policies))
    out.takes_over = std::move(first);
  return out;
}

}  // namespace endstate::repair
