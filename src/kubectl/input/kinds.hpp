// Finds endstate's kinds by apiVersion and kind of a manifest.
#pragma once
#include <string>
#include <string_view>

#include "reconcile/kube/kind.hpp"

namespace endstate::kubectl {

// Returns null if it is not one of the kinds of endstate that users write.
const reconcile::Kind* kind_named(std::string_view api_version, std::string_view kind);

// Returns what is wrong and what was probably meant, if the two seem to be meant for endstate but name none of its kinds. Otherwise "":
// other groups may have a Cluster or a MachineSet, too.
std::string mistyped_kind(const std::string& api_version, const std::string& kind);

}  // namespace endstate::kubectl
