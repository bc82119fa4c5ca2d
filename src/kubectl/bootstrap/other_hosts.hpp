// Compares the servers of a bootstrap with the Hosts that the meta cluster has, so that no server gets a second one.
#pragma once
#include <ostream>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/view.hpp"
#include "src/kubectl/bootstrap/meta_plan.hpp"

namespace endstate::kubectl {

// Takes the servers that are Hosts elsewhere out of those for `name_space`, with a note. Fails if a member or a spare is one.
reconcile::Result<void> keep_to_one_host_each(MetaRequest& request, const std::string& name_space,
                                              const std::vector<reconcile::Ref<v1alpha1::Host>>& existing, std::ostream& notes);

}  // namespace endstate::kubectl
