#include "controllers/model/rules.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/default_policy.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::repair {
namespace {

constexpr std::size_t max_request = 253;  // the bound of RepairSpec.requestedBy

bool has_status_of(const api::RepairTrigger& trigger, const api::MachineSign& sign) {
  return !api::is_unheard(sign) && (!trigger.status || sign.status == *trigger.status);
}

// AnySign finds nothing here.
const api::MachineSign* find_sign(const api::Machine& machine, const api::RepairTrigger& trigger) {
  for (const auto& sign : machine.status.signs)
    if (sign.type == trigger.type && has_status_of(trigger, sign)) return &sign;
  return nullptr;
}

struct TimedSign {
  const api::MachineSign* sign = nullptr;
  std::chrono::microseconds wait{};  // until it has been there for long enough; 0: it has
};
// Of several signs for AnySign it returns the newest that has lasted, so that an old one, whose Repair was cancelled, hides no other.
TimedSign find_timed_sign(const api::Machine& machine, const api::RepairTrigger& trigger, WallTime now,
                          const std::vector<api::BlindGap>& gaps) {
  TimedSign out;
  for (const auto& sign : machine.status.signs) {
    const bool is_meant = trigger.type == api::sign::any ? sign.source != api::SignSource::user : sign.type == trigger.type;
    if (!is_meant || !has_status_of(trigger, sign)) continue;
    const auto wait = std::max<std::chrono::microseconds>(api::lasts(trigger) - elapsed(counts_since(trigger, sign), now, gaps), {});
    if (!out.sign || wait < out.wait || (wait == out.wait && sign.since > out.sign->since)) out = {&sign, wait};
  }
  return out;
}

// Adds the signs of the rule if the Machine has all of them. A user who asks for its repair doesn't make it ill.
void add_signs_of(const api::RepairRule& rule, const api::Machine& machine, std::vector<const api::MachineSign*>& out) {
  const auto before = out.size();
  for (const auto& trigger : rule.when) {
    const auto* sign = find_sign(machine, trigger);
    if (!sign || sign->source == api::SignSource::user) return out.resize(before);
    out.push_back(sign);
  }
}

bool is_failing_gate(const api::Machine& machine, const api::MachineSign& sign) {
  if (sign.source == api::SignSource::user || api::is_unheard(sign)) return false;
  const auto& type = sign.type;
  if (type == api::condition::node_ready || type == api::condition::packages_ready || type == api::condition::agent_alive) return true;
  const auto& gates = machine.spec.readiness_gates;
  return std::any_of(gates.begin(), gates.end(), [&](const api::ReadinessGate& gate) { return gate.condition_type == type; });
}

std::vector<Ref<api::RepairPolicy>> selecting(const api::Machine& machine, std::span<const Ref<api::RepairPolicy>> all) {
  std::vector<Ref<api::RepairPolicy>> out;
  for (const auto& policy : all)
    if (!policy->metadata.deleting() && api::matches(policy->spec.selector, machine.metadata.labels)) out.push_back(policy);
  if (out.empty()) out.push_back(default_policy());
  return out;
}

const api::RepairRule* find_rule(const api::RepairPolicy& policy, std::string_view name) {
  for (const auto& rule : policy.spec.rules)
    if (rule.name == name) return &rule;
  return reboot_rule().name == name ? &reboot_rule() : nullptr;
}

// The sign of the request itself comes a moment after its annotation. Signs that nobody has looked at lately choose no rule: that for a
// dead host would reboot one that has recovered, without a drain.
bool fits_request(const api::RepairRule& rule, const api::Machine& machine) {
  const auto* node = reconcile::find_condition(machine.status.conditions, api::condition::node_ready);
  const bool are_signs_old =
      reconcile::is_true(machine.status.conditions, api::condition::paused) || (node && node->reason == api::reason::connection_lost);
  return !rule.when.empty() && std::all_of(rule.when.begin(), rule.when.end(), [&](const api::RepairTrigger& trigger) {
    return trigger.type == api::sign::repair_requested || (!are_signs_old && find_sign(machine, trigger));
  });
}

std::optional<Match> named_rule(std::string_view words, const std::vector<Ref<api::RepairPolicy>>& policies) {
  const auto slash = words.find('/');
  const auto name = slash == std::string_view::npos ? words : words.substr(slash + 1);
  for (const auto& policy : policies) {
    if (slash != std::string_view::npos && policy->metadata.name != words.substr(0, slash)) continue;
    if (const auto* rule = find_rule(*policy, name)) return Match{.policy = policy, .rule = rule, .signs = {}, .requested_by = {}};
  }
  return std::nullopt;
}

std::optional<Match> fitting_rule(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies) {
  for (const auto& policy : policies)
    for (const auto& rule : policy->spec.rules)
      if (fits_request(rule, machine)) return Match{.policy = policy, .rule = &rule, .signs = {}, .requested_by = {}};
  if (policies.size() != 1 || policies.front()->spec.rules.size() != 1) return std::nullopt;
  return Match{.policy = policies.front(), .rule = &policies.front()->spec.rules.front(), .signs = {}, .requested_by = {}};
}

}  // namespace

bool has_failing_gate(const api::Machine& machine, const std::vector<api::MachineSign>& signs) {
  return std::any_of(signs.begin(), signs.end(), [&](const api::MachineSign& sign) { return is_failing_gate(machine, sign); });
}

bool has_failed_creation(const api::Machine& machine) {
  const auto& last = machine.status.last_operation;
  const auto& lock = machine.status.operation;
  if (was_in_service(machine) || !last || last->type != api::OperationType::create) return false;
  if (lock && lock->type == api::OperationType::create) return false;  // it is tried again
  return last->result == api::OperationResult::failed || last->result == api::OperationResult::lost;
}

bool is_repairable(const api::Machine& machine) { return was_in_service(machine) || has_failed_creation(machine); }

bool is_catch_all(const api::RepairRule& rule) {
  return std::any_of(rule.when.begin(), rule.when.end(), [](const api::RepairTrigger& trigger) { return trigger.type == api::sign::any; });
}

std::vector<const api::MachineSign*> faults_of(const api::Machine& machine, std::span<const Ref<api::RepairPolicy>> policies) {
  std::vector<const api::MachineSign*> out;
  if (machine.status.signs.empty()) return out;  // nearly all Machines
  for (const auto& sign : machine.status.signs)
    if (is_failing_gate(machine, sign)) out.push_back(&sign);
  for (const auto& policy : selecting(machine, policies))
    for (const auto& rule : policy->spec.rules) add_signs_of(rule, machine, out);
  std::sort(out.begin(), out.end());  // several rules may name the same sign
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

std::vector<Ref<api::RepairPolicy>> policies_for(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& all) {
  auto out = selecting(machine, all);
  std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) {
    const auto x = api::priority(a->spec), y = api::priority(b->spec);
    if (x != y) return x > y;
    if (is_acting(*a) != is_acting(*b)) return is_acting(*a);
    const auto &older = a->metadata.creation_timestamp, &younger = b->metadata.creation_timestamp;
    return older != younger ? older < younger : a->metadata.name < b->metadata.name;
  });
  return out;
}

// The later time counts: statusSince is often not set, and after a change by a wrong clock it may be earlier than the sign.
WallTime counts_since(const api::RepairTrigger& trigger, const api::MachineSign& sign) {
  return trigger.status ? std::max(sign.since, sign.status_since) : sign.since;
}

Matching match(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies, WallTime now,
               const std::vector<api::BlindGap>& gaps) {
  Matching out;
  bool acts_soon = false;
  for (const auto& policy : policies) {
    if (acts_soon && !is_acting(*policy)) continue;
    for (const auto& rule : policy->spec.rules) {
      auto one = match_rule(machine, policy, rule, now, gaps);
      if (one.match) return one;
      if (!one.again) continue;
      if (!out.again || *one.again < *out.again) out.again = one.again;
      acts_soon = acts_soon || (is_acting(*policy) && !is_catch_all(rule));
    }
  }
  return out;
}

Matching match_rule(const api::Machine& machine, const Ref<api::RepairPolicy>& policy, const api::RepairRule& rule, WallTime now,
                    const std::vector<api::BlindGap>& gaps) {
  if (rule.when.empty()) return {};
  Match found{.policy = policy, .rule = &rule, .signs = {}, .requested_by = {}};
  std::chrono::microseconds longest{0};
  for (const auto& trigger : rule.when) {
    const auto [sign, wait] = find_timed_sign(machine, trigger, now, gaps);
    if (!sign) return {};
    longest = std::max(longest, wait);
    found.signs.push_back(*sign);
  }
  if (longest.count() > 0) return {.match = {}, .again = longest};
  return {.match = std::move(found), .again = {}};
}

Text request_of(const api::Machine& machine) {
  if (!has_request(machine)) return {};
  const auto text = cut(machine.metadata.annotations.get(api::annotation::remediate_machine), max_request);
  return text.empty() ? Text("true") : Text(text);
}

std::optional<Match> requested(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies) {
  const auto request = request_of(machine);
  if (request.empty()) return std::nullopt;
  auto out = named_rule(request.view().substr(0, request.view().find('@')), policies);
  if (!out) out = fitting_rule(machine, policies);
  if (!out) return std::nullopt;
  out->requested_by = request;
  for (const auto* sign : faults_of(machine, policies)) out->signs.push_back(*sign);
  return out;
}

const api::RepairRule* present_rule(const std::vector<Ref<api::RepairPolicy>>& policies, const api::RepairSpec& repair) {
  for (const auto& policy : policies)
    if (repair.policy_ref && policy->metadata.name == repair.policy_ref->name) return find_rule(*policy, repair.rule);
  return nullptr;
}

bool has_any(const api::Machine& machine, const std::vector<api::MachineSign>& signs) {
  const auto& now = machine.status.signs;
  return std::any_of(signs.begin(), signs.end(), [&](const api::MachineSign& sign) {
    return std::any_of(now.begin(), now.end(), [&](const api::MachineSign& other) { return other.type == sign.type; });
  });
}

}  // namespace endstate::repair
