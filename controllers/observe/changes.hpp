// The lines of the change log: one JSON object when a change of a channel, a set or a control plane begins or gets a result, and when a
// Cluster's turn does. They are read from the histories in the statuses, so a line says nothing that isn't stored. Pure.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/release_channel.hpp"

namespace endstate::observe {

// Each returns the lines for what `after` has and `before` hasn't. If `before` is null, those are all that happened after `since`.
std::vector<std::string> change_lines(const v1alpha1::ReleaseChannel* before, const v1alpha1::ReleaseChannel& after,
                                      reconcile::WallTime since);
std::vector<std::string> change_lines(const v1alpha1::MachineSet* before, const v1alpha1::MachineSet& after, reconcile::WallTime since);
std::vector<std::string> change_lines(const v1alpha1::Cluster* before, const v1alpha1::Cluster& after, reconcile::WallTime since);

}  // namespace endstate::observe
