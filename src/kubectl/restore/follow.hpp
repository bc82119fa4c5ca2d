// Creates ClusterRestores, and prints a line for each change of them.
#pragma once
#include <map>
#include <vector>

#include "apis/v1alpha1/restore.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Returns its name.
Result<std::string> create_restore(Client& client, const std::string& name_space, const v1alpha1::ClusterRestoreSpec& spec,
                                   Json metadata = Json::object());

// Returns the exit code for each: whether it has succeeded, has failed, or wasn't over at `end`.
std::map<reconcile::Key, int> follow_restores(const Session& session, const std::vector<reconcile::Key>& restores, reconcile::MonoTime end);

}  // namespace endstate::kubectl
