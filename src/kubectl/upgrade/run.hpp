// The command `upgrade cluster`. Returns its exit code.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_upgrade_cluster(const Session& session, const UpgradeArgs& args);

}  // namespace endstate::kubectl
