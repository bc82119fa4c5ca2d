// Keeps the MachineSets of a Cluster's pools as spec.workers says, and gives its other sets its kubernetesVersion and settings.
#include <algorithm>
#include <cstring>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/common/appliers.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/minor.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/topology/member_settings.hpp"
#include "controllers/topology/pool_set.hpp"
#include "controllers/topology/slots.hpp"
#include "controllers/topology/undeleting.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::topology {
namespace {

using reconcile::kind_of;
namespace write = reconcile::write;

bool is_occupied(const api::MachineSet& set) { return set.status.replicas > 0 || api::replicas(set) > 0; }

void refuse_set(TopologyPass& p, const Text& set, const std::string& why) { p.problem(api::reason::pool_refused, "MachineSet", set, why); }

std::string awaited_by_workers(const TopologyPass& p) { return is_held_by_channel(p) ? "its channel" : "the control plane"; }

// A set is written after the packages that it names, and a refusal of the last such write is reported.
void write_set(TopologyPass& p, reconcile::Action action) {
  for (const auto& failure : p.s.failures)
    if (failure.resource == kind_of<api::MachineSet>.resource && failure.key.name == action.name &&
        (failure.error.code == reconcile::Code::invalid || failure.error.code == reconcile::Code::forbidden)) {
      refuse_set(p, action.name, failure.error.message);
      reconcile::look_again(p.plan.again, std::chrono::seconds(30));
    }
  p.progress("MachineSet " + action.name.str() + " is being written");
  action.stage = 1;
  p.plan.actions.push_back(std::move(action));
}

void follow_rollout(TopologyPass& p, const api::MachineSet& set) {
  if (is_rolled_out(set)) return;
  const auto& name = set.metadata.name;
  p.progress("MachineSet " + name.str() + " is being rolled out");
  if (set.status.observed_generation != set.metadata.generation || !is_rejected(set)) return;
  const auto rejected = std::ranges::find(set.status.rejected_revisions, set.status.update_revision, &api::RejectedRevision::revision);
  // A class changes only pools, and isn't the cause of what was rejected before it came.
  const auto& of_class = p.cluster.status.class_rollout;
  if (set.metadata.labels.has(api::label::pool) && of_class && of_class->name == p.next.cluster_class &&
      (of_class->result == api::ClassResult::failed || rejected->time >= of_class->time))
    p.next.failed_class = p.next.cluster_class;
  refuse_set(p, name, "MachineSet " + name.str() + " has rejected its update: " + rejected->message.str());
}

// Returns why the set can't be that of the pool, or "".
std::string why_not_its_set(const TopologyPass& p, const api::WorkerPool& pool, const api::MachineSet& set) {
  const auto is_for_set = [&](const api::WorkerPool& one) { return set_name_of(p.cluster, one) == set.metadata.name; };
  const auto* owner = set.metadata.controller();
  if (!(set.spec.cluster_name == p.cluster.metadata.name)) return "belongs to Cluster " + set.spec.cluster_name.str();
  if (owner != nullptr && !(owner->kind == "Cluster" && owner->name == p.cluster.metadata.name)) return "belongs to " + owner->name.str();
  if (set.metadata.name == member_set_of(p.written.control_plane)) return "runs the control plane";
  const auto first = std::ranges::find_if(p.written.workers, is_for_set);
  return first->name == pool.name ? "" : "is that of the pool " + first->name.str();
}

void take_over(TopologyPass& p, const api::WorkerPool& pool, const api::MachineSet& set, const api::MachineSetSpec& wanted) {
  const auto& meta = set.metadata;
  const auto field = change_of_machines(set.spec.template_.spec, wanted.template_.spec);
  if (!field.empty() && !meta.labels.has(api::label::pool) && set.status.replicas > 0)
    return refuse_set(p, meta.name,
                      "MachineSet " + meta.name.str() + " exists, and the pool " + pool.name.str() + " would change its " + field +
                          ". `kubectl endstate export cluster " + p.cluster.metadata.name.str() +
                          "` prints a pool that takes it over as it is; edit the pool after that");
  std::vector<reconcile::OwnerReference> owners{owner_of_pools(p.cluster)};
  std::ranges::copy_if(meta.owner_references, std::back_inserter(owners), [](const auto& o) { return !o.controller.value_or(false); });
  reconcile::MergePatch changes;
  changes.set({"metadata", "labels", std::string(api::label::pool)}, pool.name)
      .set({"metadata", "ownerReferences"}, reconcile::SharedList<reconcile::OwnerReference>(std::move(owners)));
  write_set(p, write::patch(kind_of<api::MachineSet>, meta, std::move(changes), "it is the set of a pool"));
}

void update_set(TopologyPass& p, const api::MachineSet& set, const api::MachineSetSpec& wanted) {
  reconcile::JsonPatch steps;
  steps.add("/spec/template/spec", wanted.template_.spec).add("/spec/rollout", wanted.rollout);
  if (wanted.replicas != set.spec.replicas) steps.add("/spec/replicas", *wanted.replicas);
  write_set(p, write::on(kind_of<api::MachineSet>, set.metadata, write::PatchSteps{std::move(steps)}, "its pool has changed", false));
}

void plan_pool(TopologyPass& p, api::WorkerPool pool) {
  const auto name = set_name_of(p.cluster, pool);
  const auto* set = stored_version(p.s.sets, name);
  const auto refuse = [&](const std::string& why) { refuse_set(p, name, "the pool " + pool.name.str() + " " + why); };
  if (const auto why = set != nullptr ? why_not_its_set(p, pool, *set) : ""; !why.empty())
    return refuse("can't have the MachineSet " + name.str() + ", which " + why + ": give it another machineSetName");
  if (set != nullptr && set->metadata.deleting())
    return p.progress("MachineSet " + name.str() + " is being deleted, and is then made again");
  if (set != nullptr && would_go_down(p, *set, p.next.kubernetes_version)) return;
  const auto& number = p.next.kubernetes_version;
  const bool stands = channel::keeps_undone_number(p.cluster);
  if (stands && set == nullptr)
    return refuse("would get " + number.str() + ", which the Cluster's channel has taken back: it is made with the next release");
  const auto* kubelet = set != nullptr ? kubelet_in(p.s, set->spec.template_.spec.packages) : nullptr;
  const bool has_it = !p.is_hosted() && kubelet != nullptr && has_number(*kubelet, p.written.kubernetes_version);
  const bool waits = !p.written.kubernetes_version.empty() && !has_it && !stands && !may_workers_follow(p);
  if (waits && number == p.written.kubernetes_version)
    p.progress("the pool " + pool.name.str() + " waits for " + awaited_by_workers(p) + " before it gets " + number.str());
  auto slots = version_slots(p, set);
  if (!slots && set == nullptr) return p.progress("the pool " + pool.name.str() + " waits for " + awaited_by_workers(p));
  const bool has_version = slots && !waits;
  if (!slots) slots = present_version_slots(p.s, *set);
  if (slots->empty() && pool.packages.empty())
    return refuse("has no packages: give the Cluster a kubernetesVersion of the catalog, or list them in the pool");
  if (set == nullptr || is_made_for_pool(*set)) fill_in_pool(pool, usual_pool_settings());
  if (is_of_kubeadm(kubelet_in(p.s, *slots))) {
    if (!(std::ranges::find(p.written.workers, pool.name, &api::WorkerPool::name)->kubelet == api::KubeletSettings()))
      return refuse("has nodes of kubeadm, whose kubelets read the ConfigMap kubelet-config: leave out its field kubelet");
    pool.kubelet = {};
  }
  auto wanted = set != nullptr ? *set : new_set_of(p.cluster, pool);
  wanted.spec = set_spec_of(pool, std::move(*slots), wanted.spec);
  const auto* owner = wanted.metadata.controller();
  if (owner == nullptr || !(owner->uid == p.cluster.metadata.uid) || wanted.metadata.labels.get(api::label::pool) != pool.name.view())
    return take_over(p, pool, *set, wanted.spec);
  if (!(pool.kubelet == api::KubeletSettings())) create_package(p, kubelet_settings_package(pool.kubelet));
  if (set == nullptr) return write_set(p, write::create(wanted, "it is the set of a new pool"));
  if (!(wanted.spec == set->spec)) return update_set(p, *set, wanted.spec);
  if (has_version) p.next.written_pools.push_back(pool.name);
  if (!stands) follow_rollout(p, *set);
}

void remove_set(TopologyPass& p, const api::MachineSet& set) {
  const auto& name = set.metadata.name;
  if (is_occupied(set))
    return refuse_set(p, name,
                      "spec.workers has lost the pool " + std::string(set.metadata.labels.get(api::label::pool)) + ", whose MachineSet " +
                          name.str() + " stays because it has machines: list the pool again, or scale the set to 0");
  if (set.status.observed_generation == set.metadata.generation)
    write_set(p, write::on(kind_of<api::MachineSet>, set.metadata, write::Delete{}, "its pool was removed, and it has no machines"));
}

// A set that is no pool is edited once for each version, as a person would edit it. What its owner writes after that stays.
void follow_version(TopologyPass& p, const api::MachineSet& set) {
  const auto& number = p.next.kubernetes_version;
  const bool is_members = set.metadata.name == member_set_of(p.written.control_plane);
  const auto& present = set.spec.template_.spec.packages;
  const auto* kubelet = kubelet_in(p.s, present);
  if (number.empty() || !(number == p.written.kubernetes_version) || kubelet == nullptr || is_emulating(p)) return;
  if ((!is_of_catalog(*kubelet) && !is_of_kubeadm(kubelet)) || (!is_members && channel::keeps_undone_number(p.cluster))) return;
  const auto version = p.is_hosted() ? p.next.package_version : number;
  const auto followed = set.metadata.annotations.get(api::annotation::followed_version);
  if (version == followed) return follow_rollout(p, set);
  if (!is_members && !may_workers_follow(p))
    return p.progress("MachineSet " + set.metadata.name.str() + " waits for " + awaited_by_workers(p));
  if (would_go_down(p, set, number)) return;
  const auto slots = followed.empty() && has_number(*kubelet, number) ? std::optional(present) : moved_slots(p, set, present);
  if (!slots) return;
  if (const auto applier = applier_of(set.metadata); !applier.empty() && *slots != present)
    return refuse_set(p, set.metadata.name,
                      "MachineSet " + set.metadata.name.str() + " is applied by " + applier +
                          ", which would take an edit of its packages back: commit what `kubectl endstate upgrade cluster " +
                          p.cluster.metadata.name.str() + " --kubernetes " + number.str() + " -o yaml` prints for it");
  reconcile::MergePatch changes;
  changes.set({"metadata", "annotations", std::string(api::annotation::followed_version)}, version);
  if (*slots != present) changes.set({"spec", "template", "spec", "packages"}, *slots);
  write_set(p, write::patch(kind_of<api::MachineSet>, set.metadata, std::move(changes), "its Cluster has another kubernetesVersion"));
}

bool takes_version_back(const TopologyPass& p, const api::MachineSet& set) {
  const auto* kubelet = kubelet_in(p.s, set.spec.template_.spec.packages);
  const auto& number = p.next.kubernetes_version;
  return kubelet != nullptr && !number.empty() && ::strverscmp(("v" + kubelet->spec.version).c_str(), number.str().c_str()) > 0;
}

bool awaits_key(const TopologyPass& p, const api::MachineSet& members) {
  if (const auto& keys = p.cluster.status.control_plane.encryption) return keys->stage == api::EncryptionStage::trust;
  const auto& wanted = p.written.control_plane.encryption;
  return wanted && !encrypted_resources(*wanted).empty() && is_rolled_out(members);
}

// The settings are rolled out first, so that a flag which the next version doesn't know can be taken away in the same edit. The way back
// to a version doesn't wait for them, because they may be in one revision with an upgrade that has failed.
void follow_cluster(TopologyPass& p, const api::MachineSet& members) {
  if (takes_version_back(p, members)) {
    const auto others = p.plan.actions.size();
    follow_version(p, members);
    if (p.plan.actions.size() > others) return;
  }
  const auto slots = slots_with_settings(p, members);
  if (!slots) return;
  const auto& meta = members.metadata;
  reconcile::MergePatch changes;
  if (*slots != members.spec.template_.spec.packages) {
    if (const auto applier = applier_of(meta); !applier.empty())
      return refuse_set(p, meta.name,
                        "MachineSet " + meta.name.str() + " is applied by " + applier +
                            ", which would take an edit of its packages back: commit these for it: " + reconcile::encode(*slots));
    changes.set({"spec", "template", "spec", "packages"}, *slots);
  } else if (const auto settings = settings_among(*slots); settings == meta.annotations.get(rolled_out_settings)) {
    if (!settings.empty()) follow_rollout(p, members);
    if (awaits_key(p, members)) return p.progress("the members are getting a new key");
    return follow_version(p, members);
  } else if (is_rolled_out(members)) {
    changes.set({"metadata", "annotations", std::string(rolled_out_settings)}, Text(settings));
  } else {
    return follow_rollout(p, members);
  }
  write_set(p, write::patch(kind_of<api::MachineSet>, meta, std::move(changes), "its Cluster has other settings"));
}

}  // namespace

void plan_workers(TopologyPass& p) {
  const auto pools = p.spec().workers;
  const auto is_listed = [&](const api::MachineSet& set) {
    return std::ranges::any_of(pools, [&](const auto& pool) { return set_name_of(p.cluster, pool) == set.metadata.name; });
  };
  for (const auto& pool : pools)
    if (const auto* set = stored_version(p.s.sets, set_name_of(p.cluster, pool)))
      if (set->spec.cluster_name == p.cluster.metadata.name && set->metadata.labels.has(api::label::pool) && is_occupied(*set))
        p.next.occupied_pools.push_back(pool.name);
  if (p.is_incomplete || p.s.restoring || p.cluster.metadata.deleting() || awaits_class(p.written, p.next)) return;
  if (!pools.empty() && p.cluster.metadata.annotations.has(undeleting_note))
    return p.progress("the pools wait for the end of `kubectl endstate restore cluster`: if it was interrupted, run it again");
  const auto others = p.plan.actions.size();
  for (const auto& set : p.s.sets) {
    if (is_listed(*set) || set->metadata.deleting()) continue;
    if (set->metadata.labels.has(api::label::pool))
      remove_set(p, *set);
    else if (p.s.settings_sources && set->metadata.name == member_set_of(p.written.control_plane))
      follow_cluster(p, *set);
    else
      follow_version(p, *set);
  }
  for (const auto& pool : pools) plan_pool(p, pool);
  if (is_paused(p.cluster)) p.plan.actions.resize(others);
}

}  // namespace endstate::topology
