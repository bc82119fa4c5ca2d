// `backup setup`: makes the key file, and the objects of a BackupTarget. It can be run again, also to replace the credentials.
#pragma once
#include "src/catalog/fields.hpp"
#include "src/kubectl/backup/bucket.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Nothing is stored unless the bucket takes a file. `server` is the meta cluster's address.
Result<void> set_up_target(const Session& session, const BackupArgs& args, const std::string& server);

// Returns the Secret with the credentials, and the ConfigMap with the CAs if there are any. `place` then refers to them.
std::vector<Json> access_objects_of(const std::string& target, const BucketAccess& access, v1alpha1::S3Bucket& place);
Json drill_key_secret(const std::string& name, const std::string& key);

}  // namespace endstate::kubectl
