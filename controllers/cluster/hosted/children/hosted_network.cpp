#include "controllers/cluster/hosted/children/hosted_network.hpp"

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "controllers/common/network.hpp"

namespace endstate::cluster {
namespace {

int bits_of(const std::string& range) { return std::atoi(range.c_str() + range.find('/') + 1); }

std::string refusal_of_range(const std::string& text) {
  const auto [cidr, exceptions] = split_range(text);
  if (!is_range(cidr)) return cidr + " is no range of addresses";
  for (const auto& inner : exceptions) {
    if (!is_range(inner)) return inner + " is no range of addresses";
    if (!overlap(cidr, inner) || bits_of(inner) <= bits_of(cidr)) return std::string(inner).append(" isn't a part of ").append(cidr);
  }
  return {};
}

// The API server would refuse a peer that selects nothing, but only later, and for each Cluster.
bool is_peer(const nlohmann::ordered_json& peer) {
  if (!peer.is_object() || peer.empty()) return false;
  for (const auto& [name, value] : peer.items())
    if (!value.is_object() || (name != "podSelector" && name != "namespaceSelector" && name != "ipBlock")) return false;
  return true;
}

}  // namespace

RangeParts split_range(const std::string& range) {
  RangeParts out{.cidr = range.substr(0, range.find(',')), .except = {}};
  auto rest = range.substr(std::min(range.find(','), range.size()));
  while (!rest.empty()) {
    rest.erase(0, 1);
    out.except.push_back(rest.substr(0, rest.find(',')));
    rest.erase(0, rest.find(','));
  }
  return out;
}

bool allows_annotation(const HostedNetwork& network, std::string_view key) {
  return std::any_of(network.exposure_annotations.begin(), network.exposure_annotations.end(), [&](std::string_view allowed) {
    if (allowed.ends_with('*')) return key.starts_with(allowed.substr(0, allowed.size() - 1));
    return allowed.ends_with('/') ? key.starts_with(allowed) : key == allowed;
  });
}

std::string refusal(const HostedNetwork& network) {
  for (const auto& type : network.exposure_types)
    if (type != "LoadBalancer" && type != "NodePort" && type != "None")
      return "'" + type + "' is no type of exposure: write LoadBalancer, NodePort, or None";
  for (const auto& key : network.exposure_annotations)
    if (key.empty() || key.find('*') < key.size() - 1)
      return "'" + key + "' is no key of an annotation, and no prefix of keys: a prefix ends with * or /";
  for (const auto* list : {&network.egress, &network.hosts})
    for (const auto& range : *list)
      if (auto why = refusal_of_range(range); !why.empty()) return why;
  if (network.metrics_from.empty()) return {};
  const auto peers = nlohmann::ordered_json::parse(network.metrics_from, nullptr, false);
  if (!peers.is_array() || peers.empty() || !std::all_of(peers.begin(), peers.end(), is_peer))
    return network.metrics_from + " is no JSON list of NetworkPolicy peers";
  return {};
}

}  // namespace endstate::cluster
