// How much the change from one version of a package to another disturbs a machine. Pure.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "apis/v1alpha1/packages.hpp"

namespace endstate {

// Returns the larger minorChangeDisruption of both if their major or minor numbers differ, and else None. So it is the same for an upgrade
// and its rollback. Two versions that don't begin with two numbers count as different, unless they are the same text.
v1alpha1::Disruption minor_change_disruption(const v1alpha1::MachinePackageVersionSpec& from,
                                             const v1alpha1::MachinePackageVersionSpec& to);

}  // namespace endstate
