// Finds the objects that a command line selects by names, -A and -l.
#pragma once
#include <string>
#include <vector>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

struct ScopedObject {
  std::string kind, name_space, name;  // name_space: that of the session if the kind has none
};
// Objects that are named aren't read, so this needs no right to list them.
Result<std::vector<ScopedObject>> objects_in(const Session& session, const std::vector<ObjectArg>& targets, const ListScope& scope);

// Returns " with the labels a=b in the namespace prod", or a part of it, for the message that nothing was found.
std::string scope_text(const Session& session, const ListScope& scope, bool namespaced = true);
// Prints why a list has failed. A selector that the API server can't read is a wrong command line.
int fail_to_list(const Session& session, const ListScope& scope, const reconcile::Error& error);

}  // namespace endstate::kubectl
