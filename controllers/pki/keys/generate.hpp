// Generates the keys and certificates that a plan's actions request (controllers/pki/key_request.hpp). A request contains no key. The actor
// calls generate() as ActorOptions::make.
#pragma once
#include <string>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/json/value.hpp"

namespace endstate::cluster {

// Returns the body of the write: a complete Secret if it is created, or a merge patch if it exists. `secrets` contains the Secret of the CA
// that signs, or of the CA or signing keys that are replaced, as JSON; it is empty for a new CA and for new signing keys. Returns
// Code::invalid if `wanted` is no known request, or if the Secret is invalid. Errors never contain a key.
reconcile::Result<std::string> generate(const reconcile::Value& wanted, const std::vector<std::string>& secrets, reconcile::WallTime now);

}  // namespace endstate::cluster
