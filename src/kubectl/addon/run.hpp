// The command addon.
#pragma once
#include <istream>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// `addon rights` and `addon add -o yaml` ask no cluster.
bool needs_cluster(const AddonArgs& args, const Common& common);
int print_addon(const AddonArgs& args, std::ostream& out, std::ostream& err);
int run_addon(const Session& s, const AddonArgs& args, std::istream& answers);

}  // namespace endstate::kubectl
