#include "controllers/common/minor.hpp"

#include <charconv>

namespace endstate::cluster {

std::string text(const Minor& m) { return std::to_string(m.major) + "." + std::to_string(m.minor); }

std::optional<Minor> minor_of(std::string_view version) {
  if (const auto epoch = version.find(':'); epoch != std::string_view::npos) version.remove_prefix(epoch + 1);
  if (version.starts_with('v')) version.remove_prefix(1);
  Minor out;
  const auto* const end = version.data() + version.size();
  const auto major = std::from_chars(version.data(), end, out.major);
  if (major.ec != std::errc() || major.ptr == end || *major.ptr != '.') return std::nullopt;
  if (std::from_chars(major.ptr + 1, end, out.minor).ec != std::errc() || out.major < 0 || out.minor < 0) return std::nullopt;
  return out;
}

}  // namespace endstate::cluster
