// The token with which the operator reaches an adopted cluster. `adopt` requests the first one, and the operator all later ones. Pure.
#pragma once
#include <chrono>
#include <string>
#include <string_view>

#include "reconcile/base/describe.hpp"

namespace endstate::cluster {

inline constexpr std::string_view adopted_cluster = "endstate.dev/adopted-cluster";  // annotation of a Cluster: the uid of its kube-system
inline constexpr std::string_view token_renew_time = "endstate.dev/renew-time";      // annotation of the kubeconfig's Secret
inline constexpr std::string_view operator_account = "endstate-operator";
// It is renewed after a tenth of its life, so the token in a backup works for the other nine.
inline constexpr std::chrono::seconds operator_token_life = std::chrono::days(90);

// With the Secret of the kubeconfig, and the answer to a TokenRequest.
struct TokenRenewal {
  std::string secret{};
};
consteval auto describe(const TokenRenewal*) {
  return reconcile::object("A request for a kubeconfig with a new token.", reconcile::field<&TokenRenewal::secret>("secret", ""));
}

}  // namespace endstate::cluster
