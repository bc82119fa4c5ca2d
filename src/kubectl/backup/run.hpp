// The command `backup`.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_backup(const Session& session, const BackupArgs& args, const reconcile::Credentials& credentials);
}  // namespace endstate::kubectl
