#include "controllers/topology/pool_set.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::topology {
namespace {

using v1alpha1::TemplateSlot;

void put_slot(std::vector<TemplateSlot>& slots, const TemplateSlot& slot) {
  const auto same = std::ranges::find(slots, slot.name, &TemplateSlot::name);
  if (slot.name == "endstate-agent" && (same == slots.end() || *same != slot)) {  // the other packages may need the new one
    if (same != slots.end()) slots.erase(same);
    slots.insert(slots.begin(), slot);
  } else if (same != slots.end()) {
    *same = slot;
  } else {
    slots.insert(std::ranges::find(slots, reconcile::Text("kubelet"), &TemplateSlot::name), slot);
  }
}

}  // namespace

v1alpha1::PoolSettings usual_pool_settings() {
  v1alpha1::PoolSettings out;
  out.kubelet.system_reserved = out.kubelet.kube_reserved = {{"cpu", "100m"}, {"memory", "256Mi"}};
  out.rollout.max_unavailable = {20, true};
  return out;
}

v1alpha1::MachinePackageVersion kubelet_settings_package(const v1alpha1::KubeletSettings& settings) {
  const auto content =
      R"({"apiVersion":"kubelet.config.k8s.io/v1beta1","kind":"KubeletConfiguration",)" + reconcile::encode(settings).substr(1) + "\n";
  v1alpha1::MachinePackageVersion out;
  out.metadata.name = std::string(kubelet_settings_slot) + "-" + reconcile::hash_of(content);
  out.spec.package_name = kubelet_settings_slot;
  out.spec.version = "1";
  out.spec.files.push_back({.path = "/etc/kubernetes/kubelet.conf.d/00-pool.conf", .content = content, .mode = {}});
  out.spec.restarts = {"kubelet"};
  return out;
}

bool is_made_for_pool(const v1alpha1::MachineSet& set) { return set.spec.template_.metadata.labels.has(v1alpha1::label::node_pool); }

reconcile::OwnerReference owner_of_pools(const v1alpha1::Cluster& cluster) {
  const auto& kind = reconcile::resource_of<v1alpha1::Cluster>;
  return {reconcile::api_version(kind), kind.kind, cluster.metadata.name, cluster.metadata.uid, true, {}};
}

v1alpha1::MachineSet new_set_of(const v1alpha1::Cluster& cluster, const v1alpha1::WorkerPool& pool) {
  v1alpha1::MachineSet out;
  out.metadata.name = set_name_of(cluster, pool);
  out.metadata.name_space = cluster.metadata.name_space;
  out.metadata.labels.set(v1alpha1::label::pool, pool.name);
  out.metadata.owner_references = {owner_of_pools(cluster)};
  out.spec.cluster_name = cluster.metadata.name;
  out.spec.selector.match_labels.set("pool", out.metadata.name);
  out.spec.template_.metadata.labels = out.spec.selector.match_labels;
  out.spec.template_.metadata.labels.set(v1alpha1::label::node_pool, pool.name);
  return out;
}

v1alpha1::MachineSetSpec set_spec_of(const v1alpha1::WorkerPool& pool, std::vector<TemplateSlot> slots, v1alpha1::MachineSetSpec present) {
  for (const auto& slot : pool.packages) put_slot(slots, slot);
  if (!(pool.kubelet == v1alpha1::KubeletSettings()))
    put_slot(slots, {kubelet_settings_slot, {kubelet_settings_package(pool.kubelet).metadata.name}});
  auto& machine = present.template_.spec;
  std::erase_if(machine.packages, [&](const auto& slot) { return std::ranges::count(slots, slot.name, &TemplateSlot::name) == 0; });
  if (machine.packages.empty()) machine.packages = slots;
  for (const auto& slot : slots) put_slot(machine.packages, slot);
  machine.labels = pool.labels;
  machine.labels.set(v1alpha1::label::node_pool, pool.name);
  machine.taints = pool.taints;
  machine.readiness_gates = pool.readiness_gates;
  machine.deletion = pool.deletion;
  machine.host_selector = pool.host_selector;
  present.rollout = pool.rollout;
  present.validation = pool.validation;
  if (pool.replicas) present.replicas = pool.replicas;
  return present;
}

std::string change_of_machines(const v1alpha1::MachineTemplateSpec& from, const v1alpha1::MachineTemplateSpec& to) {
  if (from.packages != to.packages) return "packages";
  if (from.readiness_gates != to.readiness_gates) return "readinessGates";
  if (from.taints != to.taints) return "taints";
  if (from.host_selector != to.host_selector) return "hostSelector";
  return to.labels.contains(from.labels) ? "" : "labels";
}

}  // namespace endstate::topology
