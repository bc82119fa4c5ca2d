// What `release approve`, `reject` and `undo` send, and whether the operator has taken it. Pure.
#pragma once
#include <optional>
#include <string>

#include "apis/v1alpha1/release_channel.hpp"
#include "src/kubectl/client/effect.hpp"
#include "src/kubectl/steering/owners.hpp"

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

// Returns the complete release with that id or, without an id, the last one with other versions than the spec has. Null: there is none.
const v1alpha1::ReleaseRecord* completion_to_restore(const v1alpha1::ReleaseChannel& channel, const std::string& id);
// Returns the spec.release that goes back to it.
v1alpha1::ChannelRelease restoring_release(const v1alpha1::ReleaseChannel& channel, const v1alpha1::ReleaseRecord& to,
                                           const std::string& user);

}  // namespace endstate::kubectl
