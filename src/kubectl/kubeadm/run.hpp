// The commands `adopt` and `restore cluster --ssh`. All return the exit code.
#pragma once
#include <istream>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// `meta` are the credentials of the session.
int run_adopt(const Session& s, const AdoptArgs& args, const reconcile::Credentials& meta);
int run_give_back(const Session& s, const AdoptArgs& args);
int run_restore_members(const Session& s, const RestoreClusterArgs& args, const reconcile::Credentials& meta, std::istream& answers);

}  // namespace endstate::kubectl
