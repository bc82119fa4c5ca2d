// The command `create cluster`.
#pragma once
#include "src/kubectl/client/session.hpp"
#include "src/kubectl/create/request.hpp"
#include "src/kubectl/verify/run.hpp"

namespace endstate::kubectl {

int run_create_cluster(const Session& session, const CreateClusterArgs& args, MakeAddons make_addons, Interruption& interruption);
// Prints the objects for -o yaml where there is no kubeconfig. Nothing is checked that needs a meta cluster.
int print_cluster_unchecked(const CreateClusterArgs& args, MakeAddons make_addons, const std::string& name_space, std::ostream& out,
                            std::ostream& err);

}  // namespace endstate::kubectl
