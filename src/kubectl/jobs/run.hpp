// The program of the Jobs that the operator starts for backups, drills, rehearsals and restores. Users don't call it.
#pragma once
#include <ostream>

#include "src/kubectl/args/args.hpp"

namespace endstate::kubectl {

// Leaves its result as the container's termination message.
int run_backup_step(const BackupStepArgs& args, const Common& flags, std::ostream& err);

}  // namespace endstate::kubectl
