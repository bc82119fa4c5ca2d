// The command `restore`.
#pragma once
#include <istream>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Says what a return to that time loses, and asks.
bool is_restore_confirmed(const Session& session, const RestoreClusterArgs& args, reconcile::WallTime time, std::istream& answers);
int run_restore_cluster(const Session& session, const RestoreClusterArgs& args, std::istream& answers);
int run_restore_members(const Session& s, const RestoreClusterArgs& args, const reconcile::Credentials& meta, std::istream& answers);
int run_restore_keys(const Session& session, const RestoreClusterArgs& args);
int run_restore_meta(const Session& session, const RestoreMetaArgs& args, const reconcile::Credentials& credentials);

}  // namespace endstate::kubectl
