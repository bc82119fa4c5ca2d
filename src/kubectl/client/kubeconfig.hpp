// Finds the user's credentials as kubectl does: in --kubeconfig, else in the files of $KUBECONFIG (merged), else in ~/.kube/config, else in
// the pod in which the program runs (clientcmd's loader.go and client_config.go of k8s.io/client-go). A credential plugin (user.exec) is
// run immediately, so that its messages come before any other output, and again when its credentials have expired.
#pragma once
#include "reconcile/tls/credentials.hpp"
#include "src/kubectl/args/global_flags.hpp"

namespace endstate::kubectl {

// The flags take precedence. With --server, no kubeconfig is needed.
reconcile::Result<reconcile::Credentials> user_credentials(const Common& flags, const reconcile::EnvironmentLookup& environment,
                                                           bool run_plugins = true);

}  // namespace endstate::kubectl
