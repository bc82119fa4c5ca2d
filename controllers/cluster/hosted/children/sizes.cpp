#include "controllers/cluster/hosted/children/sizes.hpp"

#include <charconv>

#include "controllers/common/quantity.hpp"
#include "controllers/model/cluster_size.hpp"

namespace endstate::cluster {
namespace {

using sizing::gibibyte, sizing::mebibyte;

// These stop a program that runs away before it starves the other control planes of its node. A limit that a healthy cluster reaches would
// take it down, so they are generous: etcd maps its whole file, and an API server caches all objects, decoded.
std::int64_t usual_memory_limit(ControlPlanePart part, std::int64_t database) {
  switch (part) {
    case ControlPlanePart::api_server: return 2 * gibibyte + 3 * database;
    case ControlPlanePart::etcd:
    case ControlPlanePart::controller_manager: return gibibyte + database;
    case ControlPlanePart::scheduler: break;
  }
  return gibibyte + database / 2;
}

// More than any volume, and little enough that multiples of it don't overflow.
constexpr std::int64_t most_bytes = std::int64_t{1} << 56U;

}  // namespace

std::int64_t bytes_in(std::string_view quantity) {
  const auto parsed = parse_quantity(quantity);
  return parsed ? std::clamp<std::int64_t>(parsed->whole(), 0, most_bytes) : 0;
}
std::string in_gibibytes(std::int64_t bytes) { return std::to_string((bytes + gibibyte - 1) / gibibyte) + "Gi"; }
std::string in_mebibytes(std::int64_t bytes) { return std::to_string((bytes + mebibyte - 1) / mebibyte) + "Mi"; }

std::int64_t noted_size(const reconcile::ObjectMeta& meta) { return bytes_in(meta.annotations.get(sized_for_note)); }

std::int64_t former_etcd_quota(std::string_view volume) { return std::min(bytes_in(volume) / 5 * 4, sizing::largest_database); }
std::int64_t etcd_quota(const Site& site) { return site.sized_for > 0 ? site.sized_for : former_etcd_quota(site.storage_size); }

std::int64_t quota_in(const std::vector<reconcile::Text>& flags, std::int64_t otherwise) {
  constexpr std::string_view flag = "--quota-backend-bytes=";
  for (const auto& arg : flags)
    if (const auto text = arg.view(); text.starts_with(flag))
      std::from_chars(text.data() + flag.size(), text.data() + text.size(), otherwise);
  return std::min(otherwise, most_bytes);
}

v1alpha1::ComponentResources with_memory_limit(v1alpha1::ComponentResources given, const Site& site, ControlPlanePart part,
                                               std::string_view usual_request) {
  if (site.sized_for == 0 || given.limits.has("memory")) return given;
  if (!given.requests.has("memory")) given.requests.set("memory", usual_request);
  given.limits.set("memory", in_mebibytes(std::max(usual_memory_limit(part, site.sized_for), 2 * bytes_in(given.requests.get("memory")))));
  return given;
}

}  // namespace endstate::cluster
