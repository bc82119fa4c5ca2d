#include "controllers/cluster/hosted/former_endpoint.hpp"

#include <algorithm>
#include <cstdlib>

#include "controllers/cluster/hosted/hosted_facts.hpp"

namespace endstate::cluster {
namespace {

constexpr std::size_t max_names = 64;

void add(std::vector<std::string>& wanted, const std::vector<std::string>& had) {
  wanted.insert(wanted.end(), had.begin(), had.end());
  std::sort(wanted.begin(), wanted.end());
  wanted.erase(std::unique(wanted.begin(), wanted.end()), wanted.end());
}

}  // namespace

void keep_names(std::vector<WantedLeaf>& wanted, const std::map<std::string, LeafState, std::less<>>& leaves, WallTime now) {
  for (auto& leaf : wanted) {
    const auto found = leaf.spec.name == "apiserver" || leaf.spec.name == tunnel_leaf ? leaves.find(leaf.spec.name) : leaves.end();
    if (found == leaves.end() || !found->second.certificate) continue;
    const auto& had = *found->second.certificate;
    if (now >= renewal_of_leaf(had) || had.dns_names.size() + had.addresses.size() > max_names) continue;
    add(leaf.spec.dns_names, had.dns_names);
    add(leaf.spec.addresses, had.addresses);
  }
}

void keep_served(const HostedFacts& facts, Site& site) {
  const auto* there = find_workload(facts, site, ControlPlanePart::api_server);
  const auto port = there ? flag_of(*there, "--secure-port") : std::nullopt;
  if (!port) return;
  site.former_served = {.address = flag_of(*there, "--advertise-address").value_or(""), .port = std::atoi(port->c_str())};
}

}  // namespace endstate::cluster
