// Enrols hosts, for `enrol` and as a phase of other commands. Returns the exit code.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_enrol(const Session& session, const EnrolArgs& args, const reconcile::Credentials& credentials);

}  // namespace endstate::kubectl
