// Whether the control plane, the sets, the hosts and the Nodes are as the Cluster and its class say.
#include "e2e/sim/members/team.hpp"
#include "e2e/sim/pools/judge.hpp"
#include "e2e/sim/pools/team.hpp"

namespace endstate::sim {

std::string PoolJudge::lack_of_plane() const {
  const auto number = written_spec(cluster()).kubernetes_version.str();
  if (truth_.runs.empty() || !truth_.plane_had.contains(number)) return "the control plane never had " + number;
  for (const auto& [name, has] : truth_.runs)
    if (name.starts_with(the_cluster) && has != number) return std::string(name).append(" runs ").append(has);
  const auto& addons = cluster().status.addons;
  const auto dns = std::ranges::find_if(addons, [](const auto& addon) { return addon.name == "dns"; });
  if (dns == addons.end() || !dns->rollout || dns->package_version != cluster().status.control_plane.package_version)
    return "the catalog's add-on isn't that of the control plane's package";
  const bool has_flag = templates_.at(std::string(the_cluster) + "-apiserver").dump().find(tuned_flag) != std::string::npos;
  return has_flag == (truth_.cluster_class == tuned_class) ? "" : "the API server's flags aren't those of its class";
}

std::string PoolJudge::lack_of_machine(const api::WorkerPool& pool, const api::Machine& machine) const {
  if (!machine.status.host_ref || machine.metadata.deleting() || !reconcile::is_true(machine.status.conditions, api::condition::ready))
    return "isn't in service";
  const auto host = machine.status.host_ref->name.str();
  const bool is_tuned = truth_.cluster_class == tuned_class;
  const auto pin = pins_.find(std::string(the_cluster));
  if (pin == pins_.end() || installed_on(stage_, host, "kubelet") != "kubelet-" + pin->second.package_version.substr(1))
    return "has another kubelet than its Cluster's number stands for";
  const auto* node = stage_.records.nodes.find(host);
  if (node == nullptr) return "has no Node";
  const auto& labels = node->metadata.labels;
  if (labels.get(api::label::node_pool) != pool.name.view() || labels.get(shift_label) != pool.labels.get(shift_label) ||
      labels.has(tuned_label) != is_tuned)
    return "has other labels than its pool and its class";
  const auto package = installed_on(stage_, host, "kubelet-settings");
  const auto settings = stage_.site.meta.get(reconcile::resource_of<api::MachinePackageVersion>, {}, package).value_or("");
  const auto has = [&](const std::string& text) { return settings.find(text) != std::string::npos; };
  const auto& pods = pool.kubelet.max_pods;
  const bool has_pods = pods ? has(R"(maxPods\":)" + std::to_string(*pods)) : !has("maxPods");
  return has("systemReserved") && has_pods && has("podPidsLimit") == is_tuned ? "" : "has other settings of the kubelet";
}

std::string PoolJudge::lack_of_pool(const api::WorkerPool& pool) const {
  const auto name = std::string(the_cluster) + "-" + pool.name.str();
  const auto* set = stage_.records.sets.find(name);
  if (set == nullptr || set->metadata.deleting()) return "there is no MachineSet " + name;
  if (pool.replicas && pool.replicas != set->spec.replicas) return name + " has another size than its pool";
  std::int64_t count = 0;
  for (const auto& [machine_name, machine] : stage_.records.machines.all) {
    if (!machine_name.starts_with(name)) continue;
    if (const auto lack = lack_of_machine(pool, machine); !lack.empty()) return std::string(machine_name).append(" ").append(lack);
    ++count;
  }
  return count == set->spec.replicas.value_or(1) ? "" : name + " has " + std::to_string(count) + " machines";
}

std::optional<Violation> PoolJudge::unfinished() const {
  const auto ends = [&](const std::string& text) { return Violation{"ends", text, stage_.time()}; };
  const auto& spec = written_spec(cluster());
  for (const auto& [name, c] : stage_.records.clusters.all) {
    const auto* stalled = reconcile::find_condition(c.status.conditions, api::condition::stalled);
    const auto* works = reconcile::find_condition(c.status.conditions, api::condition::reconciling);
    if (c.status.observed_generation != c.metadata.generation || stalled == nullptr || works == nullptr)
      return ends(name + " has no status");
    for (const auto* condition : {stalled, works})
      if (condition->status != api::ConditionStatus::false_)
        return ends(name + " is " + condition->type.str() + ": " + condition->message.str());
  }
  const auto pin = pins_.find(std::string(the_cluster));
  if (pin == pins_.end() || pin->second.number != spec.kubernetes_version.view()) return ends("the number stands for nothing");
  if (const auto lack = stage_.setup.hosted ? lack_of_plane() : ""; !lack.empty()) return ends(lack);
  for (const auto& pool : spec.workers)
    if (const auto lack = lack_of_pool(pool); !lack.empty()) return ends(lack);
  if (stage_.records.sets.all.size() != spec.workers.size()) return ends("the set of a dropped pool is left");
  return std::nullopt;
}

}  // namespace endstate::sim
