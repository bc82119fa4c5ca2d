// What `release approve`, `reject` and `undo` send, and whether the operator has taken it. Pure.
#pragma once
#include <optional>
#include <string>

#include "apis/v1alpha1/release_channel.hpp"
#include "src/kubectl/client/effect.hpp"
#include "src/kubectl/rollout/owners.hpp"

namespace endstate::kubectl {

bool is_spec_seen(const v1alpha1::ReleaseChannel& channel);

struct GateDecision {
  WriteDecision write;  // its body is the Approval
  v1alpha1::ApprovalSpec spec{};
};
// `user` is the name by which the API server knows the caller.
GateDecision decide_gate(const ReleaseArgs& args, const v1alpha1::ReleaseChannel& channel, const std::string& user);
RequestEffect effect_of_decision(const v1alpha1::ApprovalSpec& spec, const v1alpha1::ReleaseChannel& now);

// The patch holds only for this generation of the channel.
WriteDecision decide_undo(const ReleaseArgs& args, const v1alpha1::ReleaseChannel& channel, const std::string& user,
                          const FieldOwners& owners);
RequestEffect effect_of_undo(const v1alpha1::ReleaseChannel& asked, const v1alpha1::ReleaseChannel& now);

}  // namespace endstate::kubectl
