// When Kubernetes stops patching a minor version, as kubernetes.io/releases announces it. Pure.
#pragma once
#include <array>
#include <string_view>

#include "controllers/common/minor.hpp"
#include "reconcile/base/time.hpp"

namespace endstate {

struct SupportEnd {
  cluster::Minor minor;
  std::string_view day;
  reconcile::WallTime time() const { return reconcile::parse_rfc3339(std::string(day) + "T00:00:00Z").value_or(reconcile::WallTime()); }
};
inline constexpr std::array<SupportEnd, 5> support_ends{
    {{{1, 33}, "2026-06-28"}, {{1, 34}, "2026-10-27"}, {{1, 35}, "2027-02-28"}, {{1, 36}, "2027-06-28"}, {{1, 37}, "2027-10-28"}}};
inline constexpr std::chrono::days support_notice{60};  // as in the alert EndstateKubernetesSupportEnding

// Returns null for a version after the last one. One before the first had ended by that day, too.
inline const SupportEnd* support_end_of(std::string_view version) {
  if (const auto minor = cluster::minor_of(version))
    for (const auto& end : support_ends)
      if (*minor <= end.minor) return &end;
  return nullptr;
}

}  // namespace endstate
