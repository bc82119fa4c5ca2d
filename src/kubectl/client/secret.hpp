// Reads a kubeconfig from its Secret (in Cluster API's format), and writes it to a file that only its owner can read.
#pragma once
#include <string>
#include <string_view>

#include "apis/v1alpha1/cluster.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

// Returns the name of the Secret with the cluster's kubeconfig, or an error that explains why there is none.
reconcile::Result<std::string> kubeconfig_secret(const v1alpha1::Cluster& cluster);
// Returns a message that explains why a Hosted cluster has no kubeconfig yet.
std::string why_no_kubeconfig(const v1alpha1::Cluster& cluster);
// Extracts the kubeconfig from the Secret's JSON. Error messages don't contain any of its data.
reconcile::Result<std::string> kubeconfig_of(std::string_view secret);
// Creates the file with mode 0600 before writing to it, and replaces an existing file atomically. A device is written to.
reconcile::Result<void> write_private(const std::string& file, std::string_view text);

}  // namespace endstate::kubectl
