#include "controllers/model/cluster_size.hpp"

#include <charconv>

#include "controllers/common/quantity.hpp"
#include "controllers/model/addons.hpp"

namespace endstate::sizing {
namespace {

std::int64_t number_or(std::string_view text, std::int64_t otherwise) {
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

// Returns 0 if the cluster gives its nodes no IPv4 ranges.
std::int64_t nodes_in_pod_range(const v1alpha1::Cluster& cluster, const v1alpha1::ClusterComponents& own,
                                const v1alpha1::Components& of_package) {
  if (!cluster.spec.cluster_network) return 0;
  const auto& blocks = cluster.spec.cluster_network->pods.cidr_blocks;
  const auto range = blocks.empty() ? std::string_view() : blocks.front().view();
  if (range.find('.') == std::string_view::npos) return 0;
  std::int64_t prefix = node_prefix;
  for (const auto* args : {&of_package.kube_controller_manager.args, &own.kube_controller_manager.args})
    for (const auto& arg : *args)
      for (const std::string_view flag : {"--node-cidr-mask-size=", "--node-cidr-mask-size-ipv4="})
        if (arg.view().starts_with(flag)) prefix = number_or(arg.view().substr(flag.size()), prefix);
  return std::int64_t{1} << std::clamp<std::int64_t>(prefix - number_or(range.substr(range.find('/') + 1), 0), 0, 32);
}

std::int64_t requested_mebibytes(const v1alpha1::ComponentResources& own, const v1alpha1::ComponentResources& of_package) {
  for (const auto* amounts : {&own.requests, &of_package.requests, &own.limits, &of_package.limits})
    if (const auto memory = parse_quantity(amounts->get("memory"))) return memory->whole() >> 20;
  return 0;
}

}  // namespace

std::vector<std::string> outgrown(const v1alpha1::Cluster& cluster, const v1alpha1::ClusterPackageVersion* package, std::int64_t nodes) {
  if (package == nullptr) return {};
  const auto planned = with_room(nodes);
  const auto own = cluster.spec.control_plane.components.value_or(v1alpha1::ClusterComponents());
  std::vector<std::string> out;
  if (const auto room = nodes_in_pod_range(cluster, own, package->spec.components); room > 0 && planned > room)
    out.push_back("the range of pods has room for " + std::to_string(room) + " nodes, and can't be changed");
  if (planned <= nodes_by_default) return out;
  for (const auto& need : component_needs) {
    if (const auto wanted = need.mebibytes.of(planned);
        requested_mebibytes((own.*need.own).resources, (package->spec.components.*need.of_package).resources) < wanted)
      out.push_back(std::string(need.name) + " should request " + std::to_string(wanted) + "Mi of memory");
  }
  if (addons::has_workload(cluster, addons::network_addon, "kube-router") && addons::wanted_reflectors(cluster) == 0)
    out.emplace_back("the add-on network should have reflectors instead of a full mesh");
  if (addons::has_workload(cluster, "coredns", "coredns")) {
    const auto* dns = addons::in_force(cluster, "coredns");
    const auto wanted = dns_replicas.of(planned);
    if (number_or(dns != nullptr ? dns->values.get("replicas") : "", dns_replicas.base) < wanted)
      out.push_back("the add-on coredns should have " + std::to_string(wanted) + " replicas");
  }
  return out;
}

}  // namespace endstate::sizing
