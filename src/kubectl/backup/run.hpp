// The command `backup`.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_backup(const Session& session, const BackupArgs& args, const reconcile::Credentials& credentials);
// Leaves its result as the container's termination message.
int run_backup_step(const BackupStepArgs& args, const Common& flags, std::ostream& err);

// Prints the error. Unlike those of the API server, one of a bucket or of the input means that the work has failed.
inline int fail_backup_work(const Session& s, const reconcile::Error& error) {
  return error.http_status != 0 ? s.fail(error) : s.fail(error.message, exit_code::no);
}

}  // namespace endstate::kubectl
