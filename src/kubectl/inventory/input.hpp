// Reads an inventory that the user names.
#pragma once
#include <string>

#include "reconcile/base/result.hpp"
#include "src/kubectl/inventory/inventory.hpp"

namespace endstate::kubectl {

// Fails with Code::invalid, and a line for each problem.
reconcile::Result<std::vector<InventoryHost>> hosts_in_file(const std::string& path, const std::vector<std::string>& groups);

}  // namespace endstate::kubectl
