// Finds the parts of the host, in figures that another kernel or another order of probing doesn't change.
#pragma once
#include "apis/v1alpha1/host_health.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

v1alpha1::Parts find_parts(HostSystem& host);

}  // namespace endstate::agent
