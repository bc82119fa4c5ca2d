// Puts a new token into the Secret of a kubeconfig (controllers/pki/operator_token.hpp).
#pragma once
#include <string>
#include <string_view>

#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"

namespace endstate::cluster {

// Returns a merge patch of the Secret. `answer` is that of a TokenRequest. Errors never contain a token.
reconcile::Result<std::string> token_patch(std::string_view secret, std::string_view answer, reconcile::WallTime now);

}  // namespace endstate::cluster
