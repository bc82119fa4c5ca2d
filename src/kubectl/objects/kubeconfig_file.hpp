// The file in which `bootstrap` leaves the meta cluster's kubeconfig. A file that kubectl reads is replaced or removed only if it is that.
#pragma once
#include <string>
#include <vector>

#include "reconcile/base/result.hpp"
#include "src/kubectl/args/global_flags.hpp"

namespace endstate::kubectl {

// `wanted` is --kubeconfig-out. Returns a sentence about how to use it.
reconcile::Result<std::string> save_kubeconfig(const std::string& text, const std::string& wanted, const Common& common);
// Returns the paths of the files in the usual places that have this kubeconfig, perhaps with older credentials.
std::vector<std::string> saved_kubeconfigs(const std::string& text, const Common& common);

}  // namespace endstate::kubectl
