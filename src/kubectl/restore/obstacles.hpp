// What must hold before a meta cluster is rebuilt. Nothing is changed here.
#pragma once
#include "src/kubectl/archive/saved_state.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// Fails unless this cluster has an operator that can restore the state, and none of the state's objects. Returns the operator's replicas.
Result<std::int64_t> check_new_meta(Client& client, const SavedState& state);
// Fails if the old meta cluster, or one of its Hosted clusters, answers with its own CA. `own_ca` is that of the new one.
Result<void> check_old_meta(const SavedState& state, const std::string& own_ca);

std::string endpoint_url(const Json& cluster);  // that its hosts know; empty: none

bool answers_with_ca(const std::string& server, const std::string& ca);  // whether an API server with that CA runs there

}  // namespace endstate::kubectl
