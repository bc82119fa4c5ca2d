#include "src/kubectl/delete/farewell.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/guard/default_budget.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/members.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
constexpr std::size_t most_hosts_named = 20;

template <class T>
std::string protection_of(const T& object) {
  if (object.metadata.annotations.get(api::annotation::delete_protection) != api::protection::always) return {};
  return std::string(reconcile::resource_of<T>.kind) + " " + object.metadata.name.str() +
         " has the annotation endstate.dev/delete-protection: Always: remove that first";
}

void add_hosts(const Farewell& f, TextTree& goes, TextTree& stays) {
  std::vector<reconcile::Text> wiped, given_back;
  for (const auto& set : f.sets) goes.add("MachineSet " + set->metadata.name.str());
  for (const auto& m : f.machines)
    if (m->status.host_ref)
      (is_given_back(*m, member_set_of(f.cluster->spec.control_plane), true) ? given_back : wiped).push_back(m->status.host_ref->name);
  if (!f.machines.empty()) goes.add(counted(std::ssize(f.machines), "machine"));
  if (!wiped.empty()) {
    goes.add("the pods and the nodes' data on " + counted(std::ssize(wiped), "host") +
             ", which are drained and wiped: " + some_of(wiped, most_hosts_named));
    stays.add("the Hosts, which are then free for other clusters, unless they have the data of a claim on their own disks");
  }
  if (!given_back.empty()) stays.add("the nodes that are given back, and go on running: " + some_of(given_back, most_hosts_named));
}

void add_control_plane(const api::Cluster& cluster, TextTree& goes, TextTree& stays) {
  const auto& plane = cluster.spec.control_plane;
  if (plane.type != api::ControlPlaneType::hosted) {
    stays.add("its control plane, which endstate no longer manages, and the Secret with its kubeconfig");
    return;
  }
  goes.add("its control plane");
  if (api::deletion_policy(plane.etcd.value_or(api::Etcd()).storage) == api::DeletionPolicy::retain)
    stays.add(
        "etcd's volumes and the keys (deletionPolicy: Retain): a new Cluster of this name doesn't start until they are deleted or reused");
  else
    goes.add("etcd's volumes with their snapshots, and the keys (deletionPolicy: Delete)");
}

}  // namespace

std::string why_not_deleted(const Farewell& f) {
  if (!f.cluster) return {};
  const auto& plane = f.cluster->spec.control_plane;
  const auto name = f.cluster->metadata.name.str();
  if (plane.machine_set_ref && !plane.kubeconfig_secret)
    return "it is the meta cluster, in which endstate itself runs: `kubectl endstate reset` undoes a bootstrap";
  auto why = protection_of(*f.cluster);
  for (const auto& set : f.sets) {
    if (why.empty()) why = protection_of(*set);
    if (why.empty() && is_paused(*set))
      why = "MachineSet " + set->metadata.name.str() + " is paused: kubectl endstate rollout resume machineset/" + set->metadata.name.str();
  }
  for (const auto& machine : f.machines)
    if (why.empty()) why = protection_of(*machine);
  return why.empty() && is_paused(*f.cluster) ? "it is paused: kubectl endstate rollout resume cluster/" + name : why;
}

std::string farewell_text(const Farewell& f) {
  TextTree goes{"This goes:"}, stays{"This stays:"};
  if (f.cluster) {
    goes.add("Cluster " + f.cluster->metadata.key().str());
    add_hosts(f, goes, stays);
    add_control_plane(*f.cluster, goes, stays);
  }
  if (!f.own_budget.empty()) goes.add("ChangeBudget " + f.own_budget + ", which is only its own");
  if (!f.own_policy.empty()) goes.add("RepairPolicy " + f.own_policy + ", which is only its own");
  for (const auto& budget : f.other_budgets)
    stays.add("ChangeBudget " + budget->metadata.name.str() +
              (guard::limits_deletions({budget}) ? ", whose limit on deletions still holds" : ", which still holds"));
  stays.add("its backups, and the package versions");
  auto out = draw(goes) + draw(stays);
  if (!f.cluster || f.machines.empty()) return out;
  out += "A PodDisruptionBudget holds a drain for nodeDrainTimeoutSeconds at most, which is 10 minutes by default.\n";
  if (f.cluster->spec.control_plane.type != api::ControlPlaneType::hosted)
    out += "Its workers are reset. To keep an adopted cluster as it runs, first: kubectl endstate adopt --undo " +
           f.cluster->metadata.name.str() + "\n";
  return out;
}

}  // namespace endstate::kubectl
