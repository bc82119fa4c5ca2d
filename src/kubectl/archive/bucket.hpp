// BackupBucket reads and writes the folder of a BackupTarget, with rclone. docs/backups.md has its layout.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/backup.hpp"
#include "src/common/programs.hpp"
#include "src/kubectl/args/backup_args.hpp"

namespace endstate::kubectl {

inline constexpr const char *access_key_name = "AWS_ACCESS_KEY_ID", *secret_key_name = "AWS_SECRET_ACCESS_KEY";

struct BucketAccess {
  v1alpha1::S3Bucket place;
  std::string access_key{}, secret_key{}, session_token{}, ca{};
  bool uses_proxy = false;  // that of `place`, which is for Jobs
};
// Takes the credentials from the environment.
Result<BucketAccess> access_from(const BucketArgs& args);

// The meta cluster that may write there, by the uid of its namespace kube-system, and those from which it has taken the folder over.
struct BucketOwner {
  std::string meta;
  std::vector<std::string> former{};
};

class BackupBucket {
 public:
  explicit BackupBucket(BucketAccess access) : access_(std::move(access)), ca_(OpenFile::in_memory(access_.ca)) {}

  std::string url() const;  // s3://BUCKET/PREFIX
  // Returns the files below a folder that match rclone's pattern, one after the other.
  Result<std::string> read(const std::string& folder, const std::string& pattern) const;
  Result<std::vector<std::string>> names(const std::string& folder) const;
  // Those of the earlier versions of files that were deleted or overwritten, like "NAME-v2026-01-31-235900-000.json", the oldest of each
  // first. They can be read by these names. It is empty if the bucket keeps no versions, or the credentials don't permit listing them.
  Result<std::vector<std::string>> earlier_names(const std::string& folder, const std::string& pattern) const;
  Result<void> write(const std::string& path, std::string_view text) const;
  Result<void> remove(const std::string& path) const;

  Result<std::optional<BucketOwner>> owner() const;
  // Succeeds if the folder is this meta cluster's, also by taking it from nobody or from `predecessor`. Error::reason says whether it was
  // taken from this one.
  Result<void> claim(const std::string& meta, const std::string& predecessor) const;

  ProgramCall rclone(const std::string& verb, const std::string& path) const;
  ProgramCall reading(const std::string& folder, const std::string& pattern) const;  // what read() runs
  reconcile::Error explained(const reconcile::Error& of_rclone) const;

 private:
  Result<std::string> run(ProgramCall call, std::string_view input = {}) const;

  BucketAccess access_;
  OpenFile ca_;
};

}  // namespace endstate::kubectl
