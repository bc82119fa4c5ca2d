// Renews the token with which the operator reaches an adopted cluster. A kubeconfig that `adopt` hasn't made is left alone. Pure.
#pragma once
#include "controllers/cluster/snapshot.hpp"

namespace endstate::cluster {

inline constexpr std::string_view credentials_question = "credentials";

void plan_credentials(const ClusterSnapshot& snapshot, reconcile::Plan& plan);

}  // namespace endstate::cluster
