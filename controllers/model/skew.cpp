#include "controllers/model/skew.hpp"

namespace endstate::cluster {
namespace {

constexpr std::size_t max_machine_names = 5;

void add(Kubelets::Group& all, const Kubelets::Group& group) {
  all.count += group.count;
  for (const auto& name : group.names)
    if (all.names.size() < max_machine_names) all.names.push_back(name);
}
std::string machines_text(const Kubelets::Group& group) {
  std::string names;
  for (const auto& name : group.names) names += (names.empty() ? "" : ", ") + name;
  return std::to_string(group.count) + (group.count == 1 ? " machine has one (" : " machines have one (") + names +
         (group.count > group.names.size() ? ", ..." : "") + ")";
}

}  // namespace

Kubelets kubelets_of(const std::vector<std::shared_ptr<const reconcile::Node>>& nodes) {
  Kubelets out;
  for (const auto& node : nodes)
    if (const auto minor = minor_of(node->status.node_info.kubelet_version)) add(out.by_minor[*minor], {1, {node->metadata.name.str()}});
  return out;
}

Minor oldest_kubelet(const VersionFacts& api_server) {
  const auto& own = *api_server.kubernetes;
  return {own.major, own.minor - (own.minor < 28 ? 2 : 3)};
}

Skew skew_of(Minor kubelet, const VersionFacts& api_server) {
  if (kubelet > *behaves_as(api_server)) return Skew::newer;
  return kubelet < oldest_kubelet(api_server) ? Skew::too_old : Skew::fits;
}

bool has_skew_policy(const v1alpha1::MachinePackageVersion& package) {
  return package.spec.package_name == "kubelet" || package.spec.package_name == "kube-proxy";
}

std::string why_no_step(std::string_view oldest, std::string_view newest, Minor to) {
  const auto low = minor_of(oldest), high = minor_of(newest);
  if (!low || !high) return {};
  if (to < *high) return "a control plane can't go down from Kubernetes " + text(*high) + " to " + text(to);
  const Minor next{low->major, low->minor + 1};
  return next < to ? "Kubernetes goes up one minor version at a time: upgrade to " + text(next) + " first" : "";
}

std::string skew_of(const Kubelets& kubelets, const VersionFacts& to) {
  const auto behaves = behaves_as(to);
  if (!behaves) return {};
  const auto oldest = oldest_kubelet(to);
  Kubelets::Group old, young;
  for (const auto& [minor, group] : kubelets.by_minor) {
    if (const auto skew = skew_of(minor, to); skew != Skew::fits) add(skew == Skew::newer ? young : old, group);
  }
  if (old.count > 0)
    return "Kubernetes " + text(*to.kubernetes) + " works with kubelets of " + text(oldest) + " or newer, and " + machines_text(old) +
           " that is older: update them first";
  if (young.count > 0)
    return "no kubelet may be newer than the API server, which would be " + text(*behaves) + ", and " + machines_text(young) +
           " that is newer: roll them back first";
  return {};
}

}  // namespace endstate::cluster
