// Reads what a backup needs from the meta cluster: its target, and the objects that go into an archive.
#pragma once
#include <ostream>
#include <string>

#include "src/kubectl/archive/bucket.hpp"
#include "src/kubectl/archive/state.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

Result<std::string> meta_uid(Client& client);
Result<Ref<v1alpha1::BackupTarget>> named_target(Client& client, const std::string& name);  // "": the only one
Result<BucketAccess> access_of(Client& client, const v1alpha1::BackupTarget& target);
// Fails if an older BackupTarget has the same folder. One that doesn't exist yet is the youngest.
Result<void> check_folder_is_free(Client& client, const v1alpha1::BackupTarget& target);

// A target's bucket, with the key that opens its backups.
struct OpenedTarget {
  Ref<v1alpha1::BackupTarget> target;
  BackupBucket bucket;
  OpenFile key;
};
Result<OpenedTarget> open_target(Client& client, const std::string& name);  // "": the only one

// Fails if the Secret or its key is missing.
Result<std::string> read_secret_key(Client& client, const std::string& name_space, const std::string& name, const std::string& key);
Result<Json> existing_object(Client& client, const StateReference& which);  // fails if there is none
Result<Json> member_keys_secret(Client& client, const Json& cluster);       // of a control plane on machines

// Both write one line for each object, and return the fields for the manifest.
Result<Json> export_state(Client& client, const std::vector<std::string>& pull_secrets, std::ostream& out);
Result<Json> export_keys(Client& client, const Json& cluster, std::ostream& out);

// Prints the error. Unlike those of the API server, one of a bucket or of the input means that the work has failed.
inline int fail_backup_work(const Session& s, const reconcile::Error& error) {
  return error.http_status != 0 ? s.fail(error) : s.fail(error.message, exit_code::no);
}

}  // namespace endstate::kubectl
