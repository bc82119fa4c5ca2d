#include "src/kubectl/export/short_form.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/machine_set/settings/size.hpp"
#include "controllers/topology/pool_set.hpp"
#include "controllers/topology/slots.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/client/topology.hpp"
#include "src/kubectl/text/changes.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, topology::TopologyPass, topology::TopologySnapshot;

// The limits of a pool's fields.
constexpr std::size_t longest_pool_name = 48, longest_set_name = 50, most_pool_items = 24, most_pool_taints = 16;

// Of endstate's annotations, only standing orders are kept, and those that were applied: another apply would remove them.
Json metadata_for_git(const Json& stored) {
  Json out{{"name", dig(stored, "metadata.name")}, {"namespace", dig(stored, "metadata.namespace")}};
  if (const auto& labels = dig(stored, "metadata.labels"); !labels.empty()) out["labels"] = labels;
  const auto applied = reconcile::parse_untrusted(annotation_in(stored, last_applied), 100);
  for (const auto& item : dig(stored, "metadata.annotations").items()) {
    const auto& key = item.key();
    const bool is_order = key == api::annotation::delete_protection || key == "endstate.dev/no-backups";
    const bool is_record = key == last_applied || key == api::annotation::resolved;
    if (!is_record && (is_order || !key.starts_with("endstate.dev/") || dig(applied, "metadata.annotations").contains(key)))
      out["annotations"][key] = item.value();
  }
  return out;
}

// The plan of a paused Cluster has no writes, so the pause is left out.
TopologySnapshot with_spec(TopologySnapshot s, api::ClusterSpec spec) {
  auto cluster = std::make_shared<api::Cluster>(api::Cluster{s.cluster->metadata, std::move(spec), s.cluster->status});
  cluster->spec.paused.reset();
  cluster->metadata.annotations = {};
  complete(*cluster);
  s.cluster = std::move(cluster);
  return s;
}

// Returns "" if the cluster has no one version, or takes it from its channel.
reconcile::Text running_number(const TopologySnapshot& s) {
  const auto& cluster = *s.cluster;
  if (takes_version_from_channel(written_spec(cluster))) return {};
  const auto& plane = cluster.status.control_plane;
  if (cluster.spec.control_plane.type == api::ControlPlaneType::hosted) {
    const auto* version = stored_version(s.control_planes, plane.package_version);
    return version != nullptr ? version->spec.kubernetes_version : reconcile::Text();
  }
  const auto has_it = [&](const auto& set) {
    const auto* kubelet = topology::kubelet_in(s, set->spec.template_.spec.packages);
    return kubelet != nullptr && topology::has_number(*kubelet, plane.version) && topology::is_rolled_out(*set);
  };
  return !s.sets.empty() && std::ranges::all_of(s.sets, has_it) ? plane.version : reconcile::Text();
}

std::string why_unsettled(const api::Cluster& cluster) {
  if (cluster.metadata.deleting()) return "it is being deleted";
  if (cluster.spec.control_plane.type != api::ControlPlaneType::hosted) return {};
  const auto& runs = cluster.status.control_plane.package_version;
  const auto named = cluster.spec.package_version.value_or(api::PackageVersionRef()).name;
  if (runs.empty()) return "its control plane doesn't run yet";
  if (named.empty() || named == runs) return {};
  return "its control plane runs " + runs.str() + ", and is to get " + named.str() + ": let that upgrade end, or take it back";
}

api::WorkerPool pool_named_after(const api::Cluster& cluster, const api::MachineSet& set) {
  const auto prefix = cluster.metadata.name.str() + "-";
  auto name = set.metadata.name.str();
  if (name.starts_with(prefix)) name.erase(0, prefix.size());
  std::ranges::replace(name, '.', '-');
  name = name.substr(name.find_first_not_of('-'), longest_pool_name);
  api::WorkerPool out;
  out.name = name.substr(0, name.find_last_not_of('-') + 1);
  if (!(set_name_of(cluster, out) == set.metadata.name)) out.machine_set_name = set.metadata.name;
  return out;
}

// Gives the pool all that the set has. Returns why it can't take the set over, or "".
std::string fill_from_set(TopologyPass& p, const api::MachineSet& set, api::WorkerPool& pool, std::vector<std::string>& notes) {
  const auto& machine = set.spec.template_.spec;
  const auto slots = version_slots(p, &set).value_or(topology::present_version_slots(p.s, set));
  static_cast<api::PoolSettings&>(pool) = {.host_selector = machine.host_selector,
                                           .labels = machine.labels,
                                           .taints = machine.taints,
                                           .readiness_gates = machine.readiness_gates,
                                           .rollout = set.spec.rollout,
                                           .deletion = machine.deletion,
                                           .validation = set.spec.validation};
  pool.replicas = machine_set::is_autoscaled(set) ? std::nullopt : set.spec.replicas;
  std::vector<std::string> pinned;
  for (const auto& slot : machine.packages) {
    if (std::ranges::count(slots, slot) > 0) continue;
    pool.packages.push_back(slot);
    if (std::ranges::count(slots, slot.name, &api::TemplateSlot::name) > 0) pinned.push_back(slot.name.str());
  }
  auto effective = pool;
  fill_in_pool(effective, p.next.class_spec.workers);
  const auto field = topology::change_of_machines(machine, topology::set_spec_of(effective, slots, set.spec).template_.spec);
  if (!field.empty()) return "the version or the class would change its " + field;
  if (const auto* owner = set.metadata.controller(); owner != nullptr && !(owner->kind == "Cluster"))
    return "it belongs to " + owner->name.str();
  if (machine.packages.empty()) return "it has no packages";
  if (pool.machine_set_name.view().size() > longest_set_name || pool.labels.size() > most_pool_items ||
      pool.packages.size() > most_pool_items || pool.taints.size() > most_pool_taints)
    return "its name is too long for a pool, or it has too many labels, taints or packages";
  if (!pinned.empty())
    notes.push_back("the pool " + pool.name.str() + " has its own " + join_with(pinned, ", ") +
                    ", which no upgrade changes: to follow the Cluster's version, remove that from its packages after the first apply");
  return {};
}

// A Cluster that has pools gets no further ones. Only those that haven't taken their sets over yet are made anew.
void add_pools(const TopologySnapshot& s, api::ClusterSpec& spec, std::vector<std::string>& notes) {
  auto p = resolving_pass(s);
  const bool has_pools = !spec.workers.empty();
  for (const auto& set : s.sets) {
    const auto& meta = set->metadata;
    if (meta.labels.has(api::label::pool) || meta.deleting() || meta.name == member_set_of(spec.control_plane)) continue;
    const auto listed = std::ranges::find(spec.workers, meta.name, [&](const auto& pool) { return set_name_of(*s.cluster, pool); });
    const bool is_new = listed == spec.workers.end();
    auto pool = is_new ? pool_named_after(*s.cluster, *set) : *listed;
    const auto why =
        is_new && has_pools ? std::string("spec.workers doesn't list it")
        : is_new && (std::ranges::count(spec.workers, pool.name, &api::WorkerPool::name) > 0 || std::ssize(spec.workers) == api::max_pools)
            ? "there can't be another pool " + pool.name.str()
            : fill_from_set(p, *set, pool, notes);
    if (!why.empty())
      notes.push_back("MachineSet " + meta.name.str() + " is no pool, so keep its manifest: " + why);
    else if (is_new)
      spec.workers.push_back(std::move(pool));
    else
      *listed = std::move(pool);
  }
}

// Returns what the operator would change or refuse, or "".
std::string harm_of(const TopologySnapshot& now, const api::ClusterSpec& spec) {
  const auto s = with_spec(now, spec);
  auto p = resolving_pass(s);
  plan_workers(p);
  if (p.next.problem) return p.next.problem->message.str();
  if (!p.next.lacking.empty()) return "the catalog has no " + p.next.lacking.str();
  if (p.spec().package_version != now.cluster->spec.package_version) return "the control plane would get another package version";
  for (const auto& action : p.plan.actions)
    if (const auto* patch = action.get<reconcile::write::Patch>(); patch && patch->changes.find({"spec", "template", "spec", "packages"}))
      return "MachineSet " + action.name.str() + " would get other packages";
  return {};
}

Result<ShortForm> form_with_number(const Json& stored, const TopologySnapshot& s, const reconcile::Text& number) {
  const auto& written = written_spec(*s.cluster);
  ShortForm out{.manifest = {{"apiVersion", dig(stored, "apiVersion")}, {"kind", "Cluster"}, {"metadata", metadata_for_git(stored)}}};
  auto& json = out.manifest["spec"] = dig(stored, "spec");
  auto spec = written;
  if (!number.empty()) {
    json["kubernetesVersion"] = (spec.kubernetes_version = number).str();
    const auto* running = stored_version(s.control_planes, s.cluster->status.control_plane.package_version);
    if (running != nullptr && !is_of_catalog(*running)) {
      out.notes.push_back("packageVersion stays, because " + running->metadata.name.str() + " isn't the catalog's: an upgrade edits both");
    } else {
      spec.package_version.reset();
      json.erase("packageVersion");
    }
  }
  add_pools(with_spec(s, spec), spec, out.notes);
  for (std::size_t i = 0; i < spec.workers.size(); ++i)
    if (i >= written.workers.size() || !(spec.workers[i] == written.workers[i]))
      json["workers"][i] = Json::parse(reconcile::encode(spec.workers[i]));
  if (dig(json, "controlPlane") == Json{{"type", "Hosted"}}) json.erase("controlPlane");
  if (spec == written) return out;
  auto why = why_unsettled(*s.cluster);
  if (why.empty()) why = harm_of(s, spec);
  if (!why.empty()) return fail(Code::conflict, why);
  return out;
}

}  // namespace

Result<ShortForm> short_form(const Json& stored, const TopologySnapshot& s) {
  const auto& written = written_spec(*s.cluster);
  if (!written.kubernetes_version.empty() || !written.workers.empty() || takes_version_from_channel(written))
    return form_with_number(stored, s, {});
  if (const auto why = why_unsettled(*s.cluster); !why.empty()) return fail(Code::conflict, why);
  const auto number = running_number(s);
  auto numbered = number.empty() ? fail(Code::conflict, "its control plane and its MachineSets don't all run one version")
                                 : form_with_number(stored, s, number);
  if (numbered) return numbered;
  auto out = form_with_number(stored, s, {});
  if (out) out->notes.push_back("kubernetesVersion is left out: " + numbered.error().message);
  return out;
}

}  // namespace endstate::kubectl
