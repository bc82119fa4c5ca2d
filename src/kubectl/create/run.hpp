// The command `create cluster`.
#pragma once
#include <functional>

#include "src/kubectl/client/session.hpp"
#include "src/kubectl/create/request.hpp"

namespace endstate::kubectl {

// What other commands do for it.
struct CreationSteps {
  MakeAddons make_addons;
  std::function<int(const KubeconfigArgs&)> write_kubeconfig;
  std::function<int(const VerifyArgs&)> verify;
};

int run_create_cluster(const Session& session, const CreateClusterArgs& args, const CreationSteps& steps);
// Prints the objects for -o yaml where there is no kubeconfig. Nothing is checked that needs a meta cluster.
int print_cluster_unchecked(const CreateClusterArgs& args, MakeAddons make_addons, const std::string& name_space, std::ostream& out,
                            std::ostream& err);

}  // namespace endstate::kubectl
