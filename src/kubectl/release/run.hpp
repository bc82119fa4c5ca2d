// The commands `release` and `fleet`. Each returns its exit code.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_release(const Session& session, const ReleaseArgs& args);
// `everywhere`: in all namespaces, or in the session's if the user has rights only there.
int run_fleet(const Session& session, const FleetArgs& args, bool everywhere);

}  // namespace endstate::kubectl
