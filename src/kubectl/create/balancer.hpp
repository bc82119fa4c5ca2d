// Checks the IPv4 addresses that a cluster's load balancers get: FIRST-LAST, or a range in CIDR notation.
#pragma once
#include "src/kubectl/client/client.hpp"
#include "src/kubectl/create/ranges.hpp"

namespace endstate::kubectl {

// These return "" if all is well.
std::string balancer_range_fault(const std::string& range);
std::string balancer_conflict(const std::string& range, const std::vector<UsedRange>& used);

// Returns those of all other Clusters; without the right to list these, of those in the namespace.
Result<std::vector<UsedRange>> ranges_of_balancers(Client& client, const std::string& name_space, const std::string& cluster);

}  // namespace endstate::kubectl
