// Single sign-on: the API server's configuration for one issuer, and the kubeconfig of its users. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

struct OidcIssuer {
  std::string url, client_id;
  std::string ca{};                   // PEM; empty: a public one
  std::vector<std::string> scopes{};  // besides openid
};

// Returns an AuthenticationConfiguration in YAML. Users are "oidc:<sub>", and groups "oidc:<group>", so that no token can name one of
// Kubernetes' own.
std::string authentication_config(const OidcIssuer& issuer);
// Returns the first issuer in the ConfigMap (JSON) of a Cluster's authentication, with the standard scopes of the claims that it maps.
reconcile::Result<OidcIssuer> first_issuer(std::string_view config_map);
// Returns the administrator's kubeconfig with kubelogin (github.com/int128/kubelogin) in the place of its credentials.
reconcile::Result<std::string> oidc_kubeconfig(std::string_view administrators, const OidcIssuer& issuer);

}  // namespace endstate::kubectl
