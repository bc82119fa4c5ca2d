#include "src/kubectl/create/size.hpp"

#include <algorithm>

#include "controllers/cluster/hosted/children/sizes.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/cluster_size.hpp"
#include "src/kubectl/create/request.hpp"

namespace endstate::kubectl {
namespace {

Json sized_components(std::int64_t nodes) {
  Json out;
  for (const auto& need : sizing::component_needs) {
    out[need.name]["resources"]["requests"] = {{"cpu", std::to_string(need.millicores.of(nodes)) + "m"},
                                               {"memory", std::to_string(need.mebibytes.of(nodes)) + "Mi"}};
  }
  if (nodes < 1000) return out;
  const int writes = nodes < 3000 ? 500 : 1000;
  out["kubeAPIServer"]["args"] =
      Json::array({"--max-requests-inflight=" + std::to_string(3 * writes), "--max-mutating-requests-inflight=" + std::to_string(writes)});
  out["kubeControllerManager"]["args"] = Json::array({"--kube-api-qps=100", "--kube-api-burst=100"});
  return out;
}

}  // namespace

void size_cluster(Json& spec, std::int64_t nodes, const Json& package, const Json& stored) {
  const auto planned = sizing::with_room(nodes);
  if (planned <= sizing::nodes_by_default) return;
  spec["controlPlane"]["components"] = sized_components(planned);
  if (constexpr std::int64_t nodes_in_usual_volume = 500; planned > nodes_in_usual_volume)
    spec["controlPlane"]["etcd"]["storage"]["size"] = cluster::in_gibibytes(sizing::member_volume(sizing::largest_database));
  const auto set = [&](const char* addon, const char* key, std::string value) {
    const auto* declared = element_named(dig_items(package, "spec.addons"), addon);
    if (declared == nullptr || element_named(dig_items(*declared, "values"), key) == nullptr) return;  // of an older catalog
    if (!stored.is_null()) {
      const auto* had = element_named(dig_items(stored, "addons"), addon);
      value = had == nullptr ? "" : dig_text(dig(*had, "values"), key);
    }
    if (value.empty() || is_switched_off(dig(spec, "addons"), addon)) return;
    auto& entries = spec["addons"];
    const auto entry = std::find_if(entries.begin(), entries.end(), [&](const Json& one) { return dig_text(one, "name") == addon; });
    if (entry == entries.end())
      entries.push_back({{"name", addon}, {"values", {{key, value}}}});
    else
      (*entry)["values"].emplace(key, value);
  };
  set("coredns", "replicas", std::to_string(sizing::dns_replicas.of(planned)));
  set("coredns", "memory", std::to_string(sizing::dns_mebibytes.of(planned)) + "Mi");
  set(addons::network_addon, addons::reflectors_value, "3");
}

}  // namespace endstate::kubectl
