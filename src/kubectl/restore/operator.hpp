// Stops and starts the operator of the new meta cluster.
#pragma once
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

Result<void> stop_operator(Client& client);  // waits until its pods are gone
// `restoring`: it manages only control planes, because Machines and Hosts are still missing.
Result<void> start_operator(Client& client, std::int64_t replicas, bool restoring);

}  // namespace endstate::kubectl
