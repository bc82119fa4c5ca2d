// The objects with which the Jobs of a BackupTarget reach its bucket, and open its backups. Pure.
#pragma once
#include "src/catalog/fields.hpp"
#include "src/kubectl/archive/bucket.hpp"

namespace endstate::kubectl {

// Returns the Secret with the credentials, and the ConfigMap with the CAs if there are any. `place` then refers to them.
std::vector<Json> access_objects_of(const std::string& target, const BucketAccess& access, v1alpha1::S3Bucket& place);
Json drill_key_secret(const std::string& name, const std::string& key);

}  // namespace endstate::kubectl
