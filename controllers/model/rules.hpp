// Which RepairPolicy and which of its rules apply to a Machine. Pure.
#pragma once
#include <algorithm>
#include <chrono>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/common/elapsed.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::repair {

using reconcile::Ref, reconcile::Text, reconcile::WallTime;
namespace api = endstate::v1alpha1;

// Returns whether the Machine has a sign that isn't a user's request. It is a quick look: whether the Machine counts as ill also depends on
// the rules (faults_of).
inline bool is_ill(const api::Machine& m) {
  return std::any_of(m.status.signs.begin(), m.status.signs.end(),
                     [](const api::MachineSign& sign) { return sign.source != api::SignSource::user; });
}

// Returns the signs by which the Machine counts as ill, in their order: a readiness gate that isn't True, and all signs of a rule, however
// long they have been there. Other signs are only reported. A disk may be almost full for months, and a condition of another component may
// always be True: neither may hold repairs, or make it seem that Machines broke together. The readiness gates of packages count only if a
// rule names them. `policies` may be all of the namespace: those that don't select the Machine don't count.
std::vector<const api::MachineSign*> faults_of(const api::Machine& machine, std::span<const Ref<api::RepairPolicy>> policies);

// Returns whether one of these signs of the Machine is a readiness gate that isn't True.
bool has_failing_gate(const api::Machine& machine, const std::vector<api::MachineSign>& signs);

// Returns whether the Machine has never been in service, and the last attempt to create it has ended badly.
bool has_failed_creation(const api::Machine& machine);
// Returns whether the Machine can have signs and a Repair. While it is being created, its gates aren't True yet, and that is no fault.
bool is_repairable(const api::Machine& machine);

inline bool is_acting(const api::RepairPolicy& policy) { return api::mode(policy.spec) == api::RepairMode::act; }
// Returns whether the rule names AnySign. It makes no Machine count as ill.
bool is_catch_all(const api::RepairRule& rule);

// Returns the policies that select the Machine: those with the highest priority first, then those in the mode Act, then the oldest, then by
// name. So a policy that acts on a few Machines isn't hidden by one that observes all of them. If there is none, it returns the default
// one.
std::vector<Ref<api::RepairPolicy>> policies_for(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& all);

struct Match {
  Ref<api::RepairPolicy> policy;
  const api::RepairRule* rule = nullptr;  // of that policy
  std::vector<api::MachineSign> signs;    // those that the rule names; for a request of a user, all that make the Machine ill
  Text requested_by;                      // what the user wrote (request_of); empty: the rule applies by itself
};
struct Matching {
  std::optional<Match> match;                        // of the first policy with a rule that applies now
  std::optional<std::chrono::microseconds> again{};  // without a match: when a rule can apply, if the signs stay
};
// Returns the time from which the sign counts for the trigger. If that asks for a status, the time in another status doesn't count: a Node
// that was NotReady for minutes has only now become Unknown.
WallTime counts_since(const api::RepairTrigger& trigger, const api::MachineSign& sign);

// A rule applies when the Machine has had all of its signs for as long as it asks for. The times without sight don't count. A policy that
// only observes waits for the rules of those before it that act, because a Machine has only one open Repair. `policies` are those of
// policies_for().
Matching match(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies, WallTime now,
               const std::vector<api::BlindGap>& gaps);

// The same for one rule of that policy.
Matching match_rule(const api::Machine& machine, const Ref<api::RepairPolicy>& policy, const api::RepairRule& rule, WallTime now,
                    const std::vector<api::BlindGap>& gaps);

// A user asks for a repair by the annotation endstate.dev/remediate-machine: "<rule>" or "<policy>/<rule>". Any other text asks for the
// first rule whose signs the Machine has, however short a time, or else for the only rule that there is. No other one is guessed: it might
// reboot the host under its pods. Each text is carried out once, and is taken off the Machine when its Repair has ended (plan.cpp). To
// repeat a request, append @ and any text, as with a MachineSet's annotations.
// Returns nullopt without the annotation, or if there is no such rule.
std::optional<Match> requested(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies);

// Returns the rule that led to the Repair as its policy has it now, or null if it is gone.
const api::RepairRule* present_rule(const std::vector<Ref<api::RepairPolicy>>& policies, const api::RepairSpec& repair);

// Returns the text of that annotation as RepairSpec.requestedBy has it, or "" without the annotation.
Text request_of(const api::Machine& machine);
inline bool has_request(const api::Machine& machine) {
  const auto& annotations = machine.metadata.annotations;
  return !annotations.empty() && annotations.has(api::annotation::remediate_machine);
}

// Returns whether the Machine still has a sign of one of these types. An open Repair ends when it has had none for long enough.
bool has_any(const api::Machine& machine, const std::vector<api::MachineSign>& signs);

}  // namespace endstate::repair
