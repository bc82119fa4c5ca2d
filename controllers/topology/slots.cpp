#include "controllers/topology/slots.hpp"

#include <algorithm>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/model/versions.hpp"

namespace endstate::topology {
namespace {

using Package = api::MachinePackageVersion;

bool is_kubeadm_program(const Package* package) {
  return is_of_kubeadm(package) && package->metadata.annotations.has(api::annotation::program);
}

// The programs of kubeadm's nodes differ in where the host has them, and in whose the kubelet's unit is. Both stay as they are.
Package in_place_of(const Package& present, const Package& stored) {
  const auto path = present.metadata.annotations.get(api::annotation::program);
  Package out{.metadata = {}, .spec = stored.spec, .status = {}};
  out.spec.install->path = path;
  if (out.spec.service && present.spec.service) out.spec.service->content = present.spec.service->content;
  if (out.spec == stored.spec) return stored;
  out.metadata.name = out.spec.package_name.str() + "-" + out.spec.version.str() + "-" + reconcile::hash_of(reconcile::encode(out.spec));
  out.metadata.labels.set(api::kubeadm::layout_label, "kubeadm");
  out.metadata.annotations.set(api::annotation::program, path);
  out.metadata.annotations.set(api::annotation::catalog_source, stored.metadata.annotations.get(api::annotation::catalog_source));
  return out;
}

// Returns "" if the version isn't stored.
Text successor_of(TopologyPass& p, const Package& present, const api::MachineSet& set) {
  const auto source_of = [](const Package& one) { return one.metadata.annotations.get(api::annotation::catalog_source); };
  const auto path_of = [](const Package& one) { return one.metadata.annotations.get(api::annotation::program); };
  // An upgrade that is taken back returns to what the set's own machines have. That may be a package that installs nothing, which on
  // other machines would bring back whatever programs they were adopted with.
  const auto is_way_back = [&](const Package& one) {
    return cluster::older("v" + one.spec.version.str(), "v" + present.spec.version.str()) && path_of(one) == path_of(present) &&
           p.s.packages_in_rollouts.contains({set.metadata.name.str(), one.metadata.name.str()}) &&
           one.spec.service == present.spec.service;
  };
  const auto rank = [&](const Package& one) {
    return std::tuple(is_way_back(one), source_of(one) == source_of(present), one.metadata.creation_timestamp);
  };
  const Package* best = nullptr;
  for (const auto& one : p.s.packages)
    if (is_kubeadm_program(one.get()) && one->spec.package_name == present.spec.package_name && (one->spec.install || is_way_back(*one)) &&
        has_number(*one, p.next.kubernetes_version) && has_catalog_name(one->metadata.name, one->spec.version.str()) &&
        !one->metadata.deleting() && (!one->spec.install || serves(one->metadata, p.s.architectures)) &&
        (best == nullptr || rank(*one) > rank(*best)))
      best = one.get();
  if (best == nullptr) {
    p.lack(p.next.kubernetes_version.str() + std::string(package::for_kubeadm));
    return {};
  }
  if (is_way_back(*best)) return best->metadata.name;
  const auto successor = in_place_of(present, *best);
  create_package(p, successor);
  return successor.metadata.name;
}

// A Hosted cluster's workers have the packages of what its control plane runs, or is created with.
const api::ClusterPackageVersion* version_of_workers(TopologyPass& p) {
  if (p.is_hosted()) {
    const auto& runs = p.cluster.status.control_plane.package_version;
    return stored_version(p.s.control_planes, runs.empty() ? p.spec().package_version.value_or(api::PackageVersionRef()).name : runs);
  }
  const auto* pinned = stored_version(p.s.control_planes, p.next.package_version);
  if (pinned != nullptr && pinned->spec.kubernetes_version == p.next.kubernetes_version) return pinned;
  const auto found = find_version(fitting_versions(p), p.next.kubernetes_version);
  if (!found.doubt.empty())
    p.problem(api::reason::version_not_found, "Cluster", p.cluster.metadata.name, found.doubt + ": delete the one that you don't want");
  else if (found.version == nullptr)
    p.lack(p.next.kubernetes_version.str());
  else
    p.next.package_version = found.version->metadata.name;
  return found.version;
}

std::optional<Slots> slots_of_catalog(TopologyPass& p) {
  const auto* version = version_of_workers(p);
  if (version == nullptr) return std::nullopt;
  const auto packages = worker_packages_of(*version, p.s.packages);
  if (packages.missing.empty()) return api::slots_as<api::TemplateSlot>(packages.slots);
  p.problem(api::reason::package_not_found, "MachinePackageVersion", packages.missing,
            "there is no MachinePackageVersion " + packages.missing + ", which belongs to " + version->metadata.name.str() +
                ": add that version again with `kubectl endstate catalog add`");
  return std::nullopt;
}

bool is_slot_of_version(const Text& name) { return name == api::kubeadm::package || std::ranges::count(catalog_slots, name.view()) > 0; }

// The programs of kubeadm's nodes follow a release's number, as they follow a Cluster's.
std::optional<Slots> slots_from_channel(TopologyPass& p, Slots present) {
  for (auto& slot : present)
    if (!is_of_kubeadm(stored_version(p.s.packages, slot.version_ref.name))) slot = {slot.name, {}, true};
  if (!present.empty()) return present;
  const auto* turn = channel::turn_of(p.cluster);
  const auto* release = turn != nullptr ? &turn->release.packages : p.s.channel ? &p.s.channel->spec.release.packages : nullptr;
  if (release == nullptr) {
    p.progress("the pools wait for the ReleaseChannel");
    return std::nullopt;
  }
  for (const auto name : catalog_slots)
    if (!api::version_in(*release, name).empty()) present.push_back({name, {}, true});
  return present;
}

}  // namespace

Slots present_version_slots(const TopologySnapshot& s, const api::MachineSet& set) {
  auto slots = set.spec.template_.spec.packages;
  std::erase_if(slots, [&](const auto& slot) {
    return !is_slot_of_version(slot.name) && !is_of_kubeadm(stored_version(s.packages, slot.version_ref.name));
  });
  return slots;
}

bool has_number(const Package& package, const Text& number) { return "v" + package.spec.version.str() == number.view(); }
bool is_of_kubeadm(const Package* package) { return package != nullptr && package->metadata.labels.has(api::kubeadm::layout_label); }

bool is_rolled_out(const api::MachineSet& set) {
  return set.status.observed_generation == set.metadata.generation && set.status.current_revision == set.status.update_revision;
}

const Package* kubelet_in(const TopologySnapshot& s, const Slots& slots) {
  for (const auto& slot : slots)
    if (const auto* package = stored_version(s.packages, slot.version_ref.name); package && package->spec.package_name == "kubelet")
      return package;
  return nullptr;
}

void create_package(TopologyPass& p, const Package& package) {
  const auto& name = package.metadata.name;
  if (stored_version(p.s.packages, name) != nullptr || std::ranges::count(p.plan.actions, name, &reconcile::Action::name) > 0) return;
  auto action = reconcile::write::create(package, "a MachineSet of the Cluster needs it");
  std::get<reconcile::write::Create>(action.operation).or_exists = true;
  p.plan.actions.push_back(std::move(action));
}

StoredControlPlanes fitting_versions(const TopologyPass& p) {
  auto all = p.s.control_planes;
  std::erase_if(all, [&](const auto& one) { return is_of_catalog(*one) && !serves(one->metadata, p.s.architectures); });
  return all;
}

bool is_emulating(const TopologyPass& p) {
  const auto* runs = stored_version(p.s.control_planes, p.cluster.status.control_plane.package_version);
  if (!p.is_hosted() || runs == nullptr) return false;
  const auto facts = cluster::facts_of(runs->spec);
  return behaves_as(facts) < facts.kubernetes;
}

bool is_held_by_channel(const TopologyPass& p) {
  const auto given = channel::given_number(p.cluster);
  return !given.empty() && given == p.next.kubernetes_version && channel::why_held(p.cluster, p.s.channel.get());
}

bool may_workers_follow(const TopologyPass& p) {
  const auto& number = p.next.kubernetes_version;
  if (number.empty() || !(number == p.written.kubernetes_version) || is_held_by_channel(p)) return false;
  if (p.is_hosted()) return p.cluster.status.control_plane.package_version == p.next.package_version;
  if (!p.written.control_plane.machine_set_ref) return true;
  const auto* members = members_among(p.s.sets, p.cluster);
  const auto* kubeadm = members != nullptr ? stored_version(p.s.packages, kubeadm_of(*members)) : nullptr;
  return kubeadm != nullptr && has_number(*kubeadm, number) && is_rolled_out(*members);
}

std::optional<Slots> moved_slots(TopologyPass& p, const api::MachineSet& set, Slots slots) {
  for (auto& slot : slots) {
    const auto* has = stored_version(p.s.packages, slot.version_ref.name);
    if (is_kubeadm_program(has) && !has_number(*has, p.next.kubernetes_version)) {
      slot.version_ref.name = successor_of(p, *has, set);
      if (slot.version_ref.name.empty()) return std::nullopt;
    } else if (has != nullptr && is_of_catalog(*has)) {
      const auto of_catalog = slots_of_catalog(p);
      if (!of_catalog) return std::nullopt;
      const auto next = std::ranges::find(*of_catalog, has->spec.package_name, &api::TemplateSlot::name);
      if (next != of_catalog->end()) slot.version_ref = next->version_ref;
    }
  }
  return slots;
}

std::optional<Slots> version_slots(TopologyPass& p, const api::MachineSet* set) {
  auto present = set != nullptr ? present_version_slots(p.s, *set) : Slots();
  const bool takes_packages = !channel::given_number(p.cluster).empty() && !is_of_kubeadm(kubelet_in(p.s, present));
  if (takes_version_from_channel(p.written) || takes_packages) return slots_from_channel(p, std::move(present));
  if (set != nullptr && is_emulating(p)) return present;
  if (p.is_hosted()) return p.is_plane_unknown() ? std::nullopt : slots_of_catalog(p);
  if (p.written.kubernetes_version.empty()) return present;
  for (auto& slot : present) {  // a pool that has followed a channel keeps its layout
    if (!is_from_channel(slot)) continue;
    const auto has = api::version_in(channel::packages_of(*set), slot.name);
    if (has.empty()) return std::nullopt;
    slot = {slot.name, {has}};
  }
  if (set != nullptr && channel::keeps_undone_number(p.cluster)) return present;
  if (!may_workers_follow(p)) return set != nullptr ? std::optional(present) : std::nullopt;
  const auto* kubelet = kubelet_in(p.s, present);
  if (!is_of_kubeadm(kubelet)) return slots_of_catalog(p);
  return has_number(*kubelet, p.next.kubernetes_version) ? present : moved_slots(p, *set, present);
}

}  // namespace endstate::topology
