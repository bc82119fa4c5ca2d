#include "src/kubectl/archive/index.hpp"

#include <algorithm>
#include <set>

#include "controllers/backup/report.hpp"
#include "reconcile/json/bounds.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

std::string index_text(const BackupIndex& i) {
  return Json{{"format", archive_format},
              {"subject", i.subject},
              {"name", i.name},
              {"identity", i.identity},
              {"kubernetesVersion", i.kubernetes_version},
              {"bytes", i.bytes},
              {"sha256", i.sha256},
              {"target", i.target}}
             .dump() +
         "\n";
}

std::vector<BackupIndex> parse_indexes(std::string_view lines) {
  std::vector<BackupIndex> out;
  for (const auto& line : split_at(lines, '\n')) {
    const auto read = reconcile::parse_untrusted(line, 3);
    if (!dig(read, "bytes").is_number_integer()) continue;
    BackupIndex index{.subject = dig_text(read, "subject"),
                      .name = dig_text(read, "name"),
                      .identity = dig_text(read, "identity"),
                      .kubernetes_version = dig_text(read, "kubernetesVersion"),
                      .bytes = dig(read, "bytes").get<std::int64_t>(),
                      .sha256 = dig_text(read, "sha256"),
                      .target = dig_text(read, "target")};
    // Both become parts of a path.
    const bool is_subject = reconcile::matches_pattern("^(state|[a-z0-9][-a-z0-9]*/[a-z0-9][-a-z0-9.]*)$", index.subject.substr(0, 320));
    if (is_subject && index.subject.size() < 320 && backup::backup_time(index.name)) out.push_back(std::move(index));
  }
  std::ranges::sort(out, {}, [](const BackupIndex& i) { return std::tie(i.subject, i.name); });
  return out;
}

std::string folder_of(std::string_view subject) {
  return std::string(subject == v1alpha1::state_subject ? "" : "clusters/").append(subject);
}
std::string path_of(const BackupIndex& index, std::string_view suffix) {
  return (folder_of(index.subject) + "/" + index.name).append(suffix);
}

std::vector<std::string> expired_backups(const std::vector<BackupIndex>& all, const v1alpha1::BackupRetention& keep,
                                         const std::string& proven) {
  std::set<std::string, std::greater<>> names;
  for (const auto& index : all) names.insert(index.name);
  if (!names.contains(proven)) return {};
  std::vector<std::string> out;
  std::set<std::int64_t> days, weeks;
  std::int64_t newer = 0;
  for (const auto& name : names) {
    const auto day = std::chrono::floor<std::chrono::days>(backup::backup_time(name).value()).time_since_epoch().count();
    const auto week = (day + 3) / 7;  // from Monday on; day 0 was a Thursday
    const bool ends_day = std::ssize(days) < daily(keep) && days.insert(day).second;
    const bool ends_week = std::ssize(weeks) < weekly(keep) && weeks.insert(week).second;
    if (newer++ >= latest(keep) && !ends_day && !ends_week && name < proven) out.push_back(name);
  }
  return out;
}

}  // namespace endstate::kubectl
