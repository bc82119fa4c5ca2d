#include "src/kubectl/client/topology.hpp"

#include "apis/v1alpha1/names.hpp"

namespace endstate::kubectl {
namespace {

template <class T>
Result<void> read_with_files(Client& client, const Overrides& files, std::string_view name_space, std::vector<Ref<T>>& out) {
  auto all = client.list<T>(name_space);
  if (!all) return reconcile::fail(all.error());
  out = std::move(*all);
  files.put_into(out, name_space);
  return {};
}

}  // namespace

Result<void> read_rollouts(Client& client, topology::TopologySnapshot& s) {
  const auto is_open = [](const auto& set) { return !(set->status.current_revision == set->status.update_revision); };
  if (std::ranges::none_of(s.sets, is_open)) return {};
  const auto machines = client.list<v1alpha1::Machine>(s.cluster->metadata.name_space);
  if (!machines) return reconcile::fail(machines.error());
  for (const auto& machine : *machines)
    if (const auto* set = stored_version(s.sets, machine->metadata.labels.get(v1alpha1::label::set_name))) note_machine(s, *set, *machine);
  return {};
}

Result<topology::TopologySnapshot> read_topology(Client& client, Ref<v1alpha1::Cluster> cluster, const Overrides& files) {
  topology::TopologySnapshot s{.cluster = std::move(cluster), .now = client.now()};
  std::vector<Ref<v1alpha1::ReleaseChannel>> channels;
  const auto& meta = s.cluster->metadata;
  const auto& channel = s.cluster->spec.channel_ref;
  for (const auto& read : {read_with_files(client, files, meta.name_space, s.sets), read_with_files(client, files, "", s.classes),
                           read_with_files(client, files, "", s.control_planes), read_with_files(client, files, "", s.packages),
                           channel ? read_with_files(client, files, "", channels) : Result<void>()})
    if (!read) return reconcile::fail(read.error());
  std::erase_if(s.sets, [&](const auto& set) {
    const auto is_its = [&](const auto& pool) { return set_name_of(*s.cluster, pool) == set->metadata.name; };
    return !(set->spec.cluster_name == meta.name) && std::ranges::none_of(s.cluster->spec.workers, is_its);
  });
  if (const auto read = read_rollouts(client, s); !read) return reconcile::fail(read.error());
  for (const auto& one : channels)
    if (one->metadata.name == channel->name) s.channel = one;
  return s;
}

topology::TopologyPass resolving_pass(const topology::TopologySnapshot& s) {
  const auto& stored = s.cluster->status.resolved;
  topology::TopologyPass p{
      .s = s, .cluster = *s.cluster, .written = written_spec(*s.cluster), .next = stored ? *stored : v1alpha1::Resolved()};
  p.next.problem.reset();
  p.next.progress = p.next.lacking = {};
  p.next.occupied_pools.clear();
  p.next.written_pools.clear();
  resolve_class_and_version(p);
  return p;
}

}  // namespace endstate::kubectl
