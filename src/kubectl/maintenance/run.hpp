// The commands `maintenance start` and `maintenance end`.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_maintenance(const Session& s, const MaintenanceArgs& args);

}  // namespace endstate::kubectl
