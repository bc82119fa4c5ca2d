// The resources, flags and values of add-ons that a large cluster needs (docs/sizes.md).
#include <algorithm>

#include "controllers/model/addons.hpp"
#include "controllers/model/cluster_size.hpp"
#include "controllers/topology/pass.hpp"

namespace endstate::topology {
namespace {

api::ClusterComponents sized_components(std::int64_t nodes) {
  api::ClusterComponents out;
  for (const auto& need : sizing::component_needs)
    (out.*need.own).resources.requests = {{"cpu", std::to_string(need.millicores.of(nodes)) + "m"},
                                          {"memory", std::to_string(need.mebibytes.of(nodes)) + "Mi"}};
  if (nodes < 1000) return out;
  const int writes = nodes < 3000 ? 500 : 1000;
  out.kube_api_server.args = {"--max-requests-inflight=" + std::to_string(3 * writes),
                              "--max-mutating-requests-inflight=" + std::to_string(writes)};
  out.kube_controller_manager.args = {"--kube-api-qps=100", "--kube-api-burst=100"};
  return out;
}

}  // namespace

void choose_sizes(std::int64_t nodes, const api::ClusterPackageVersion* version, api::ChosenValues& chosen) {
  chosen.components.reset();
  chosen.addons.clear();
  const auto planned = sizing::with_room(nodes);
  if (planned <= sizing::nodes_by_default) return;
  chosen.components = sized_components(planned);
  const auto set = [&](std::string_view addon, std::string_view key, const std::string& value) {
    const auto* declared = version != nullptr ? addons::entry_named(version->spec.addons, addon) : nullptr;
    if (declared == nullptr || addons::entry_named(declared->values, key) == nullptr) return;
    if (addons::entry_named(chosen.addons, addon) == nullptr) chosen.addons.push_back({.name = addon, .enabled = {}, .values = {}});
    chosen.addons.back().values.set(key, value);
  };
  set("coredns", "replicas", std::to_string(sizing::dns_replicas.of(planned)));
  set("coredns", "memory", std::to_string(sizing::dns_mebibytes.of(planned)) + "Mi");
  set(addons::network_addon, addons::reflectors_value, "3");
}

}  // namespace endstate::topology
