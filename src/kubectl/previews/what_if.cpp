#include "src/kubectl/previews/what_if.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/common/broken_glass.hpp"
#include "controllers/guard/unreadable.hpp"
#include "controllers/guard/zones/zones.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::fail, reconcile::Ref, reconcile::Result, reconcile::WallTime;

// Lists all objects of a kind in the namespace into `out`.
template <class T>
Result<void> list_into(std::vector<Ref<T>>& out, Client& client, const std::string& name_space) {
  auto all = client.list<T>(name_space);
  if (!all) return fail(std::move(all.error()));
  out = std::move(*all);
  return {};
}

// The policies are those on the server, and the other objects are as in the files.
Result<RepairObjects> read_objects(Client& client, const std::string& name_space, const Overrides& files) {
  RepairObjects out;
  if (auto done = list_into(out.machines, client, name_space); !done) return fail(std::move(done.error()));
  if (auto done = list_into(out.sets, client, name_space); !done) return fail(std::move(done.error()));
  if (auto done = list_into(out.policies, client, name_space); !done) return fail(std::move(done.error()));
  if (auto done = list_into(out.repairs, client, name_space); !done) return fail(std::move(done.error()));
  if (auto done = list_into(out.hosts, client, name_space); !done) return fail(std::move(done.error()));
  files.put_into(out.machines, name_space);
  files.put_into(out.sets, name_space);
  files.put_into(out.hosts, name_space);
  return out;
}

// Reads what the guard decides by, except for the HostAssignments, which only the cluster's own API server has.
guard::GuardSnapshot read_permits(World& world, const repair::RepairSnapshot& s) {
  const auto& cluster = *s.cluster;
  guard::GuardSnapshot out{.cluster = cluster.metadata.key(),
                           .budgets = world.budgets(cluster),
                           .object = s.cluster,
                           .machines = s.machines,
                           .break_glass = is_glass_broken(cluster, s.now),
                           .sight = s.sight,
                           .gaps = s.gaps,
                           .now = s.now};
  for (const auto& m : s.machines)
    if (const auto host = s.hosts.find(api::identity_of(m->metadata)); host != s.hosts.end()) out.hosts.push_back(host->second);
  const auto ledger = world.ledger(cluster, !out.budgets.empty(), s.now);
  if (ledger.status) out.ledger = *ledger.status;
  if (!ledger.trusted) out.distrust = guard::Distrust{api::reason::ledger_missing, "it was missing"};
  out.zones = guard::zones_of(out.budgets, s.now);
  guard::set_unreadable_apart(out);
  return out;
}

RepairWorld world_of(World& world, const Ref<api::Cluster>& cluster, const RepairObjects& objects, WallTime now) {
  auto repairs = snapshot_of(cluster, objects, now);
  auto permits = read_permits(world, repairs);
  return {.repairs = std::move(repairs), .permits = std::move(permits)};
}

void add_notes(const World& world, std::vector<std::string>& notes) {
  for (const auto& note : world.notes())
    if (std::find(notes.begin(), notes.end(), note) == notes.end()) notes.push_back(note);
}

}  // namespace

Result<WhatIf> what_if_started(Client& client, const std::string& name_space, const std::string& machine, const std::string& rule,
                               std::vector<std::string>& notes) {
  const auto found = client.get<api::Machine>(name_space, machine);
  if (!found) return fail(found.error());
  const auto cluster = client.get<api::Cluster>(name_space, (*found)->spec.cluster_name);
  if (!cluster) return fail(cluster.error());
  const auto objects = read_objects(client, name_space, {});
  if (!objects) return fail(objects.error());
  World world(client, {});
  auto input = world_of(world, *cluster, *objects, client.now());
  add_notes(world, notes);
  return preview_start(std::move(input), machine, rule);
}

Result<std::vector<WhatIf>> what_if_policies(Client& client, const std::string& name_space, const Overrides& files,
                                             std::vector<std::string>& notes) {
  auto clusters = client.list<api::Cluster>(name_space);
  if (!clusters) return fail(clusters.error());
  files.put_into(*clusters, name_space);
  const auto objects = read_objects(client, name_space, files);
  if (!objects) return fail(objects.error());
  std::vector<Ref<api::RepairPolicy>> edited;
  files.put_into(edited, name_space);
  World world(client, files);
  std::vector<WhatIf> out;
  for (const auto& cluster : *clusters) {
    auto some = preview_policies(world_of(world, cluster, *objects, client.now()), edited);
    out.insert(out.end(), std::make_move_iterator(some.begin()), std::make_move_iterator(some.end()));
  }
  std::sort(out.begin(), out.end(), [](const WhatIf& a, const WhatIf& b) { return a.machine < b.machine; });
  add_notes(world, notes);
  return out;
}

}  // namespace endstate::kubectl
