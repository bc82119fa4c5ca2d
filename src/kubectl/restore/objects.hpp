// Creates the objects of a saved state. No operator may run meanwhile. A second run continues.
#pragma once
#include "src/kubectl/client/session.hpp"
#include "src/kubectl/restore/saved_state.hpp"

namespace endstate::kubectl {

// `server` is the address of this meta cluster.
Result<void> create_saved_objects(const Session& session, const SavedState& state, const std::string& server);

}  // namespace endstate::kubectl
