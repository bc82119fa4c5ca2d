// The command `kubeconfig`.
#pragma once
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_kubeconfig(const Session& session, const KubeconfigArgs& args);

}  // namespace endstate::kubectl
