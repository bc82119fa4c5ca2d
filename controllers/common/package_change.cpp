#include "controllers/common/package_change.hpp"

#include <algorithm>

#include "controllers/common/minor.hpp"

namespace endstate {

v1alpha1::Disruption minor_change_disruption(const v1alpha1::MachinePackageVersionSpec& from,
                                             const v1alpha1::MachinePackageVersionSpec& to) {
  constexpr auto none = v1alpha1::Disruption::none;
  const auto minor = cluster::minor_of(from.version);
  if (from.version == to.version || (minor && minor == cluster::minor_of(to.version))) return none;
  return std::max(from.minor_change_disruption.value_or(none), to.minor_change_disruption.value_or(none));
}

}  // namespace endstate
