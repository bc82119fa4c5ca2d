// Signs short-lived client certificates with a cluster's CA, whose key the caller must be allowed to read.
#pragma once
#include "apis/v1alpha1/cluster.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

inline constexpr std::size_t longest_subject = 64;  // of a user or a group (RFC 5280, ub-common-name)

struct ClusterSigner {
  cluster::KeyPair ca;
  std::string administrators;  // the group that may do everything there
};
// `kubeconfig` is the one in the Cluster's Secret. Fails with Code::not_found if the namespace has no key of its CA.
reconcile::Result<ClusterSigner> signer_of(const Session& s, const v1alpha1::Cluster& of, const std::string& kubeconfig);

struct Bearer {
  std::string user;
  std::vector<std::string> groups;
  std::chrono::seconds life{};
};
// Returns the kubeconfig with a new certificate in place of all its credentials.
reconcile::Result<std::string> signed_kubeconfig(const std::string& kubeconfig, const cluster::KeyPair& ca, const Bearer& bearer,
                                                 reconcile::WallTime now);

}  // namespace endstate::kubectl
