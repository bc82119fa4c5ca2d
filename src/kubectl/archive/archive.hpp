// An archive is `tar | age | rclone rcat`, so that these programs open it without endstate. Both directions are streamed.
#pragma once
#include <string>
#include <vector>

#include "src/catalog/fields.hpp"
#include "src/kubectl/archive/bucket.hpp"
#include "src/kubectl/archive/index.hpp"

namespace endstate::kubectl {

// Its files, beside the snapshot of a cluster's. The first is one line of JSON, the second has one for each object.
inline constexpr const char *manifest_file = "manifest.json", *objects_file = "objects.jsonl";
inline constexpr const char* compressed_objects_file = "objects.jsonl.gz";  // instead of the second, in the state's; not in format 4

Result<std::string> public_key_of(const std::string& key_file);

// Stores these files of a folder, and then the index, which it returns with size and hash.
Result<BackupIndex> store_archive(const BackupBucket& bucket, BackupIndex index, const std::string& folder,
                                  const std::vector<std::string>& files, const std::vector<std::string>& recipients);

Result<std::vector<BackupIndex>> list_backups(const BackupBucket& bucket, const std::string& subject);  // "": of all subjects
// Each file is written once. So if one was deleted or overwritten in a bucket with versions, these and open_archive take its first version.
Result<BackupIndex> find_backup(const BackupBucket& bucket, const std::string& subject, const std::string& name);
Result<std::vector<std::string>> backup_names(const BackupBucket& bucket, const std::string& subject);  // the newest first
// Returns the newest one with this identity whose name isn't after `latest`, or nullopt.
Result<std::optional<BackupIndex>> newest_backup(const BackupBucket& bucket, const std::string& subject, const std::string& identity,
                                                 const std::string& latest = "9");

struct OpenedArchive {
  Json manifest;
  std::vector<std::string> objects;  // as JSON
};
// Reads and checks all of it. If `folder` isn't empty, its files are written there, and only the snapshot stays.
Result<OpenedArchive> open_archive(const BackupBucket& bucket, const BackupIndex& index, const std::string& key_file,
                                   const std::string& folder = {});

}  // namespace endstate::kubectl
