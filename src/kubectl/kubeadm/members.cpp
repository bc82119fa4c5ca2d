#include "src/kubectl/kubeadm/members.hpp"

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/catalog/kubeadm_packages.hpp"
#include "src/kubectl/objects/cluster_templates.hpp"

namespace endstate::kubectl {

GroundObjects ground_objects(const std::string& name, const std::string& name_space, const Json& config) {
  auto all = cluster_templates(name, name_space);
  all.budget["spec"]["limits"].push_back({{"name", "adoptions"}, {"operations", {"MachineCreate"}}, {"maxConcurrent", "20%"}});
  auto& spec = all.cluster["spec"];
  spec["controlPlane"]["type"] = "External";
  for (const auto& [ours, theirs] : {std::pair{"pods", "networking.podSubnet"}, {"services", "networking.serviceSubnet"}})
    for (const auto& range : split_at(dig_text(config, theirs), ',')) spec["clusterNetwork"][ours]["cidrBlocks"].push_back(range);
  if (const auto domain = dig_text(config, "networking.dnsDomain"); !domain.empty()) spec["clusterNetwork"]["serviceDomain"] = domain;
  return {all.budget, all.cluster, all.policy};
}

Json ground_set(const Json& cluster, const std::string& name, const std::vector<Json>& packages, bool of_members) {
  auto set = cluster_templates(dig_text(cluster, "metadata.name"), dig_text(cluster, "metadata.namespace")).set;
  set["metadata"]["name"] = name;
  auto& spec = set["spec"];
  spec["replicas"] = 1;
  spec["selector"]["matchLabels"]["pool"] = spec["template"]["metadata"]["labels"]["pool"] = name;
  auto& machine = spec["template"]["spec"];
  machine["packages"] = slots_of(packages);
  machine["hostSelector"]["matchLabels"][std::string(v1alpha1::kubeadm::reserved)] = name;
  if (of_members) spec["rollout"]["maxUnavailable"] = 1;
  return set;
}

Json keys_secret(const Json& cluster, const std::string& keys) {
  Json out{{"apiVersion", "v1"}, {"kind", "Secret"}, {"immutable", true}, {"data", {{"keys", reconcile::to_base64(keys)}}}};
  out["metadata"] = {{"name", dig_text(cluster, "metadata.name") + "-keys-" + reconcile::hash_of(keys)},
                     {"namespace", dig_text(cluster, "metadata.namespace")},
                     {"labels", {{v1alpha1::secret_files::label, "true"}}}};
  return out;
}

Json reserving(const std::string& set, const Json& node) {
  Json out;
  out["metadata"]["labels"][std::string(v1alpha1::kubeadm::reserved)] = set;
  if (!node.is_null()) out["metadata"]["annotations"][std::string(v1alpha1::annotation::adopt_node)] = dig_text(node, "metadata.uid");
  return out;
}

Json naming_members(const std::string& set) {
  Json out;
  out["spec"]["controlPlane"] = {{"type", set.empty() ? "External" : "Machines"},
                                 {"machineSetRef", set.empty() ? Json() : Json{{"name", set}}}};
  if (set.empty())
    for (const char* of_members : {"components", "authentication", "audit", "encryption"})
      out["spec"]["controlPlane"][of_members] = nullptr;
  return out;
}

}  // namespace endstate::kubectl
