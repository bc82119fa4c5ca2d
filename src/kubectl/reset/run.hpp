// The command `reset`.
#pragma once
#include <istream>
#include <ostream>

#include "src/kubectl/args/args.hpp"

namespace endstate::kubectl {

// It needs a kubeconfig only if none of the hosts is a member of the meta cluster. Returns the exit code.
int run_reset(const ResetArgs& args, const Common& common, std::istream& answers, std::ostream& out, std::ostream& err);

}  // namespace endstate::kubectl
