// Edits a Cluster's spec.addons, and follows the operator's work.
#pragma once
#include <istream>

#include "src/catalog/fields.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int report_addon_error(const Session& s, const reconcile::Error& error);  // returns the exit code

// Each entry is merged into the one with its name.
int set_addons(const Session& s, const AddonArgs& args, const std::vector<Json>& entries, std::istream& answers);
int remove_addon(const Session& s, const AddonArgs& args, std::istream& answers);

}  // namespace endstate::kubectl
