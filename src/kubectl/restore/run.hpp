// The command `restore`.
#pragma once
#include <istream>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_restore_cluster(const Session& session, const RestoreClusterArgs& args, std::istream& answers);
int run_restore_meta(const Session& session, const RestoreMetaArgs& args, const reconcile::Credentials& credentials);

}  // namespace endstate::kubectl
