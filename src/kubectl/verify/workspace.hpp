// The namespace of a run of `verify`. It says which process has made it, and until when that needs it, so a later run can remove what a
// killed one has left, and spares one that is still going on.
#pragma once
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// Returns the new Namespace.
Result<Json> create_workspace(Client& client, std::chrono::seconds needed_for);
// Deletes the namespace and its webhook. It doesn't wait until the namespace is gone.
Result<void> remove_workspace(Client& client, const std::string& name);
// Removes those of runs whose time is over, or whose process on this machine has ended.
void remove_dead_workspaces(Client& client);

}  // namespace endstate::kubectl
