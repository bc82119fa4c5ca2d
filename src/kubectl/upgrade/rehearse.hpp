// `upgrade cluster --rehearse`: asks the operator for a rehearsal, and waits for its result.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// `version` is as in status.controlPlane.rehearsal.version. Returns the exit code.
int rehearse_upgrade(const Session& session, const UpgradeArgs& args, const std::string& version);

}  // namespace endstate::kubectl
