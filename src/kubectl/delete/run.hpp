// The command `delete cluster`. Each of its steps can be repeated.
#pragma once
#include <istream>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_delete_cluster(const Session& s, const DeleteArgs& args, std::istream& answers);

}  // namespace endstate::kubectl
