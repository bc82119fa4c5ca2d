// Reads the values that a Cluster has for a chart, so that they outlive an upgrade.
#pragma once
#include "src/kubectl/addon/chart.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// `cluster` has its effective spec. After a rollback these are the last good values, as with `helm upgrade --reuse-values`.
Result<PresentValues> present_values(const Session& s, const AddonArgs& args, const Json& cluster);

}  // namespace endstate::kubectl
