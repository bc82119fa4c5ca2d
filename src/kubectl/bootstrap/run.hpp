// The command `bootstrap`. It needs no kubeconfig, and returns the exit code.
#pragma once
#include <ostream>

#include "src/kubectl/args/args.hpp"

namespace endstate::kubectl {

int run_bootstrap(const BootstrapArgs& args, const Common& common, std::ostream& out, std::ostream& err);

}  // namespace endstate::kubectl
