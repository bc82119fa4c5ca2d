// The command `adopt`. Both functions return the exit code.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// `meta` are the credentials of the session.
int run_adopt(const Session& s, const AdoptArgs& args, const reconcile::Credentials& meta);
int run_give_back(const Session& s, const AdoptArgs& args);

}  // namespace endstate::kubectl
