// A backup exists only with its index, which is written last: age and rclone both succeed if tar dies. And which backups go. Pure.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/backup.hpp"

namespace endstate::kubectl {

inline constexpr std::int64_t archive_format = 1;
inline constexpr std::string_view index_suffix = ".json", archive_suffix = ".tar.age";

struct BackupIndex {
  std::string subject, name;
  std::string identity{}, kubernetes_version{};  // of a cluster
  std::int64_t bytes = 0;                        // of the encrypted archive, like its hash
  std::string sha256{};
  std::string target{};           // the BackupTarget that has written it; empty in format 4
  std::string earlier_archive{};  // not stored: the name of the archive's first version, if that is read instead of the present one
  friend bool operator==(const BackupIndex&, const BackupIndex&) = default;
};
std::string index_text(const BackupIndex& index);  // one line
// Returns those of the lines that are indexes, by subject, and the oldest first.
std::vector<BackupIndex> parse_indexes(std::string_view lines);

std::string folder_of(std::string_view subject);  // "state", "clusters/<namespace>/<name>"
std::string path_of(const BackupIndex& index, std::string_view suffix);

// Returns the names of the backups that retention deletes, of those of one subject and identity. Only those go that are older than
// `proven`, and none if that isn't among them.
std::vector<std::string> expired_backups(const std::vector<BackupIndex>& all, const v1alpha1::BackupRetention& keep,
                                         const std::string& proven);

}  // namespace endstate::kubectl
