// Says what the operator would do now if a repair was asked for, or if RepairPolicies were as in files. It reads what the API shows, with
// the user's own rights, and repair.hpp decides. It writes nothing.
#pragma once
#include <string>
#include <vector>

#include "src/kubectl/client/world.hpp"
#include "src/kubectl/previews/repair.hpp"

namespace endstate::kubectl {

// Both add to `notes` what could not be read, and how that affects the answer.

// `rule` is as in the annotation endstate.dev/remediate-machine.
Result<WhatIf> what_if_started(Client& client, const std::string& name_space, const std::string& machine, const std::string& rule,
                               std::vector<std::string>& notes);

// Returns one entry for each Machine for which the plan would do something else with all RepairPolicies in the files than without them; by
// name. The other objects in the files count in both cases.
Result<std::vector<WhatIf>> what_if_policies(Client& client, const std::string& name_space, const Overrides& files,
                                             std::vector<std::string>& notes);

}  // namespace endstate::kubectl
