#include "controllers/backup/report.hpp"

#include <nlohmann/json.hpp>

#include "controllers/common/cut.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::backup {

std::string backup_name(reconcile::WallTime time) {
  auto text = reconcile::format_rfc3339(time);
  std::erase_if(text, [](char c) { return c == '-' || c == ':' || c == 'Z'; });
  return text.replace(8, 1, "-");
}

std::optional<reconcile::WallTime> backup_time(std::string_view name) {
  if (name.size() != 15 || name[8] != '-') return std::nullopt;
  const auto part = [&](std::size_t at, std::size_t size, const char* after) { return std::string(name.substr(at, size)) + after; };
  return reconcile::parse_rfc3339(part(0, 4, "-") + part(4, 2, "-") + part(6, 2, "T") + part(9, 2, ":") + part(11, 2, ":") +
                                  part(13, 2, "Z"));
}

// Kubernetes cuts the messages of a pod's containers to their share of 12 KiB.
std::string report_text(const StepReport& r) {
  return nlohmann::json{{"error", cut(r.error, 600)},      {"reason", r.reason},       {"bytes", r.bytes},      {"oldest", r.oldest},
                        {"version", r.kubernetes_version}, {"note", cut(r.note, 300)}, {"revision", r.revision}}
      .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::optional<StepReport> parse_report(std::string_view text) {
  using reconcile::text_at;
  const auto read = reconcile::parse_untrusted(text, 2);
  if (!read.is_object() || !read.contains("bytes") || !read["bytes"].is_number_integer()) return std::nullopt;
  return StepReport{
      .error = text_at(read, "error"),
      .reason = text_at(read, "reason"),
      .bytes = read["bytes"].get<std::int64_t>(),
      .oldest = text_at(read, "oldest"),
      .kubernetes_version = text_at(read, "version"),
      .note = text_at(read, "note"),
      .revision = read.contains("revision") && read["revision"].is_number_integer() ? read["revision"].get<std::int64_t>() : 0};
}

}  // namespace endstate::backup
