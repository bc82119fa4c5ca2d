// Reads what a backup needs from the meta cluster: its target, and the objects that go into an archive.
#pragma once
#include <ostream>
#include <string>

#include "src/kubectl/backup/bucket.hpp"
#include "src/kubectl/backup/state.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

Result<std::string> meta_uid(Client& client);
Result<Ref<v1alpha1::BackupTarget>> named_target(Client& client, const std::string& name);  // "": the only one
Result<BucketAccess> access_of(Client& client, const v1alpha1::BackupTarget& target);
// Fails if the Secret or its key is missing.
Result<std::string> read_secret_key(Client& client, const std::string& name_space, const std::string& name, const std::string& key);
Result<Json> existing_object(Client& client, const StateReference& which);  // fails if there is none
Result<Json> member_keys_secret(Client& client, const Json& cluster);       // of a control plane on machines

// Both write one line for each object, and return the fields for the manifest.
Result<Json> export_state(Client& client, std::ostream& out);
Result<Json> export_keys(Client& client, const Json& cluster, std::ostream& out);

}  // namespace endstate::kubectl
