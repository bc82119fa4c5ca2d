// Gives nodes back. Each write can be repeated, and no Machine can go before it is marked.
#include <algorithm>

#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/model/members.hpp"
#include "src/kubectl/adopt/run.hpp"
#include "src/kubectl/kubeadm/members.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;
using MachineList = std::vector<Ref<api::Machine>>;

Result<MachineList> kubeadm_machines(const Session& s, const std::string& cluster) {
  auto all = s.client.list<api::Machine>(s.name_space);
  if (all)
    std::erase_if(*all, [&](const auto& m) {
      return !(m->spec.cluster_name == cluster) ||
             std::ranges::none_of(m->spec.packages, [](const auto& slot) { return slot.name == api::kubeadm::package; });
    });
  return all;
}

std::string node_of(const api::Machine& m) {
  return m.status.node_ref ? m.status.node_ref->name.str() : m.status.host_ref ? m.status.host_ref->name.str() : m.metadata.name.str();
}

Result<MachineList> named_machines(const MachineList& all, const AdoptArgs& args, const api::Cluster& cluster) {
  if (args.nodes.empty()) return all;
  MachineList out;
  for (const auto& name : args.nodes) {
    const auto at = std::ranges::find_if(
        all, [&](const auto& m) { return node_of(*m) == name || (m->status.host_ref && m->status.host_ref->name == name); });
    if (at == all.end()) return fail(Code::conflict, "Cluster " + args.cluster + " has no adopted node " + name);
    if (is_member(**at, &cluster))
      return fail(Code::conflict, name + " is a member of the control plane, which is given back only as a whole: name no node");
    if (std::ranges::count(out, *at) == 0) out.push_back(*at);
  }
  return out;
}

Result<void> mark(const Session& s, const api::Machine& m) {
  auto patch = annotating(api::kubeadm::orphan, "true");
  patch.merge_patch(annotating(api::annotation::delete_machine, "true"));
  patch["metadata"]["uid"] = m.metadata.uid.str();
  const auto patched = patch_json(s.client, resource_of<api::Machine>, s.name_space, m.metadata.name.str(), patch);
  return patched || patched.error().code == Code::not_found ? Result<void>() : fail(patched.error());
}

// A set deletes its marked Machines first.
Result<void> shrink_sets(const Session& s, const std::string& cluster) {
  const auto machines = kubeadm_machines(s, cluster);
  if (!machines) return fail(machines.error());
  std::map<std::string, std::pair<std::int64_t, bool>> sets;  // how many stay, and whether any goes
  for (const auto& m : *machines) {
    const bool goes = m->metadata.annotations.has(api::kubeadm::orphan);
    const std::string name(m->metadata.labels.get(api::label::set_name));
    if (name.empty() && goes)
      if (const auto gone = s.client.send({.verb = reconcile::Verb::remove,
                                           .resource = &resource_of<api::Machine>,
                                           .name_space = s.name_space,
                                           .name = m->metadata.name.str()});
          !gone)
        return fail(gone.error());
    if (name.empty()) continue;
    sets[name].first += goes || m->metadata.deleting() ? 0 : 1;
    sets[name].second = sets[name].second || goes;
  }
  for (const auto& [name, counts] : sets) {
    if (!counts.second) continue;
    const auto set = s.client.get<api::MachineSet>(s.name_space, name).value_or(nullptr);
    const bool goes = counts.first == 0 && !(set && set->metadata.labels.has(api::label::pool));  // a pool's set would be made again
    // The policy that protects a set of members may not have seen the edit of its Cluster yet.
    if (goes)
      (void)patch_json(s.client, resource_of<api::MachineSet>, s.name_space, name, annotating("endstate.dev/confirm-delete", "true"));
    const auto done = goes ? delete_object(s.client, resource_of<api::MachineSet>, s.name_space, name)
                           : scale_set(s.client, s.name_space, name, counts.first);
    if (!done && done.error().code != Code::not_found) return fail(done.error());
  }
  return {};
}

Result<Awaited> look_at_leaving(const Session& s, const std::string& cluster) {
  const auto machines = kubeadm_machines(s, cluster);
  if (!machines) return fail(machines.error());
  std::int64_t left = 0;
  std::string why;
  for (const auto& m : *machines) {
    if (!m->metadata.annotations.has(api::kubeadm::orphan)) continue;
    ++left;
    if (m->status.blocked_by) why = "; " + node_of(*m) + ": " + m->status.blocked_by->message.str();
  }
  return Awaited{{{"cluster/" + cluster, left == 0 ? "has given them back" : "gives back " + counted(left, "node") + why}}, left == 0};
}

}  // namespace

int run_give_back(const Session& s, const AdoptArgs& args) {
  const auto cluster = s.client.get<api::Cluster>(s.name_space, args.cluster);
  const auto all = cluster ? kubeadm_machines(s, args.cluster) : fail(cluster.error());
  if (!all) return s.fail(all.error());
  const auto chosen = named_machines(*all, args, **cluster);
  if (!chosen) return s.fail(chosen.error().message, exit_code::no);
  for (const auto& m : *chosen) s.out << "node " << node_of(*m) << " is given back" << (args.dry_run ? " (dry run)\n" : "\n");
  if (args.dry_run && !s.client.is_dry_run()) return exit_code::good;
  for (const auto& m : *chosen)
    if (const auto marked = mark(s, *m); !marked) return s.fail(marked.error());
  if (args.nodes.empty() && (*cluster)->spec.control_plane.machine_set_ref)
    if (const auto patched = patch_json(s.client, resource_of<api::Cluster>, s.name_space, args.cluster, naming_members("")); !patched)
      return s.fail(patched.error());
  if (args.dry_run) return exit_code::good;
  if (const auto shrunk = shrink_sets(s, args.cluster); !shrunk) return s.fail(shrunk.error());
  return GroundWatch(s, args.timeout).until([&] { return look_at_leaving(s, args.cluster); });
}

}  // namespace endstate::kubectl
