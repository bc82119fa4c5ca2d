// Reads the ConfigMaps and Secrets with the files of a Hosted cluster's API server, so that no plan sees a key or a token.
#pragma once
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

void read_settings_sources(const reconcile::Memory& memory, HostedFacts& out);
std::optional<EncryptionState> read_encryption(const reconcile::Secret& secret);  // nullopt if it can't be read

}  // namespace endstate::cluster
