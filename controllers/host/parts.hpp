// Compares the parts that a host has with those that it should have. Pure.
//
// Only a smaller number is a loss, so a disk that was replaced by another needs nobody's word.
#pragma once
#include <string>

#include "apis/v1alpha1/host_health.hpp"

namespace endstate::host {

// Returns what is missing, or "". What the agent doesn't know isn't missing.
std::string lost_parts(const v1alpha1::Parts& expected, const v1alpha1::Parts& found);

// Returns what is expected from now on. A host with pods gains no disks or links: in a virtual machine, pods bring and take their own.
v1alpha1::Parts next_expected(v1alpha1::Parts expected, const v1alpha1::Parts& found, bool has_pods);

}  // namespace endstate::host
