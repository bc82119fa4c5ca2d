#include "controllers/hosted/former_endpoint.hpp"

#include <algorithm>
#include <cstdlib>

#include "controllers/hosted/hosted_facts.hpp"
#include "reconcile/tls/server_info.hpp"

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
    const auto found = leaf.spec.name == "apiserver" ? leaves.find(leaf.spec.name) : leaves.end();
    if (found == leaves.end() || !found->second.certificate) continue;
    const auto& had = *found->second.certificate;
    if (now >= renewal_of_leaf(had) || had.dns_names.size() + had.addresses.size() > max_names) continue;
    add(leaf.spec.dns_names, had.dns_names);
    add(leaf.spec.addresses, had.addresses);
  }
}

void keep_served(const HostedFacts& facts, const reconcile::ConnectionState& connection, Site& site) {
  const auto there = facts.workloads.find(site.child(suffix(ControlPlanePart::api_server)));
  if (there == facts.workloads.end()) return;
  if (connection.server && connection.server->server == site.server_url(site.client_endpoint())) return;
  const auto port = flag_of(there->second, "--secure-port");
  if (!port) return;
  site.former_served = {.address = flag_of(there->second, "--advertise-address").value_or(""), .port = std::atoi(port->c_str())};
}

}  // namespace endstate::cluster
