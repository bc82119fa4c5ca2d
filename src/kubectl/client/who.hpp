// Asks the API server who the client is, like `kubectl auth whoami`.
#pragma once
#include <string>

#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

Result<std::string> own_user_name(Client& client);

}  // namespace endstate::kubectl
