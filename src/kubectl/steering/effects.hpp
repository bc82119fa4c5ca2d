// Tells whether the operator has taken the request of a verb. Pure. `asked` is the object as it was right after the write.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "src/kubectl/client/effect.hpp"

namespace endstate::kubectl {

// `cluster` is null if it can't be read.
RequestEffect effect_of(RolloutVerb verb, const v1alpha1::MachineSet& asked, const v1alpha1::MachineSet& now,
                        const v1alpha1::Cluster* cluster);
RequestEffect effect_of(RolloutVerb verb, const v1alpha1::Cluster& asked, const v1alpha1::Cluster& now);

// Returns what is still running after a pause, such as "Update of workers-5prt2", or "". `cluster` is null for the pause of a set.
std::string still_running(const std::vector<Ref<v1alpha1::Machine>>& machines, const v1alpha1::Cluster* cluster);
RequestEffect effect_of(RolloutVerb verb, const v1alpha1::ReleaseChannel& asked, const v1alpha1::ReleaseChannel& now);

}  // namespace endstate::kubectl
