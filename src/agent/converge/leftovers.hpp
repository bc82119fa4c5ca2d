// What keeps a released host from being wiped although its packages are removed. Pure.
#pragma once
#include "src/agent/converge/input.hpp"

namespace endstate::agent {

// Returns it as packages that have failed, because a host that reports none counts as wiped. Empty while other packages than the agent's
// own are installed, and unless the order says Released.
std::vector<api::PackageReport> leftovers_of(const ConvergeInput& in);

}  // namespace endstate::agent
