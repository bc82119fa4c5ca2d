// Commands that control a rollout by a single write. Pure: each one converts the current object to a patch, or to a reason not to write.
//
// `pause` sets the annotation endstate.dev/paused, not spec.paused: a GitOps tool that applies the spec every few seconds would undo
// spec.paused at once, but leaves an annotation alone that its files don't contain. `resume` removes both.
#pragma once
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/client/recorded.hpp"
#include "src/kubectl/steering/owners.hpp"

namespace endstate::kubectl {

// Returns why the set's Cluster keeps it paused, or "". `cluster` is null if it can't be read: then the set's own status must say it.
std::string paused_by_cluster(const v1alpha1::MachineSet& set, const v1alpha1::Cluster* cluster);
// Returns whether the status tells of the revision of the present template. Promote, retry and abort name that revision.
bool is_template_seen(const v1alpha1::MachineSet& set, const std::vector<Recorded>& revisions);

// The patch contains the uid and the resourceVersion.
WriteDecision decide(const RolloutArgs& args, const v1alpha1::MachineSet& set, const std::vector<Recorded>& revisions,
                     const v1alpha1::Cluster* cluster = nullptr, const FieldOwners& owners = {});
// Pause, resume and abort of a Cluster.
WriteDecision decide(RolloutVerb verb, const v1alpha1::Cluster& cluster, const FieldOwners& owners = {});
// Pause and resume of a ReleaseChannel.
WriteDecision decide(RolloutVerb verb, const v1alpha1::ReleaseChannel& channel, const FieldOwners& owners = {});

}  // namespace endstate::kubectl
