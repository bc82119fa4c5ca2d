// Reads the ConfigMaps and Secrets with the files of an API server, so that no plan sees a key or a token.
#pragma once
#include "controllers/cluster/hosted/server/sources.hpp"

namespace endstate::cluster {

SettingsSources read_settings_sources(const reconcile::Memory& memory, bool is_for_hosts);
std::optional<EncryptionState> read_encryption(const reconcile::Secret& secret);  // nullopt if it can't be read

}  // namespace endstate::cluster
