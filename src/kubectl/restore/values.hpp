// Gives a new meta cluster the values of the chart that the old one had.
#pragma once
#include "src/kubectl/archive/saved_state.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// Only if `bootstrap` has made both: other clusters differ in more, and their releases may belong to a GitOps tool. Values that the new
// one was given stay.
Result<void> restore_values(Client& client, const reconcile::Credentials& credentials, const SavedState& state);
// Returns what the user must do about the saved values that the installation lacks, or "".
std::string values_left(Client& client, const SavedState& state);

}  // namespace endstate::kubectl
