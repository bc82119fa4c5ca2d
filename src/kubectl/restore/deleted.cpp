#include "src/kubectl/restore/deleted.hpp"

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/jobs/start.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/restore/follow.hpp"
#include "src/kubectl/restore/hosts.hpp"
#include "src/kubectl/restore/objects.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr std::size_t most_states_opened = 8;
constexpr std::chrono::seconds kubelet_patience{40};

// Returns the state that is nearest in time and has the Cluster, or an empty one.
Result<SavedState> state_beside(const OpenedTarget& opened, const BackupIndex& index) {
  auto names = backup_names(opened.bucket, std::string(v1alpha1::state_subject));
  if (!names) return fail(names.error());
  const auto time = backup::backup_time(index.name).value();
  std::ranges::stable_sort(*names, {}, [&](const std::string& name) { return std::chrono::abs(backup::backup_time(name).value() - time); });
  names->resize(std::min(names->size(), most_states_opened));
  for (const auto& name : *names) {
    const auto found = find_backup(opened.bucket, std::string(v1alpha1::state_subject), name);
    auto archive = found ? open_archive(opened.bucket, *found, opened.key.path()) : fail(found.error());
    if (!archive) continue;
    SavedState state(std::move(*archive));
    if (std::ranges::any_of(state.all("Cluster"), [&](const Json& c) { return identity_in(c) == index.identity; })) return state;
  }
  return SavedState({});
}

// An upgrade that was under way doesn't go on by itself. `version` is the one that the control plane ran.
void keep_version(Json& cluster, const Json& version) {
  const auto name = dig_text(cluster, "status.controlPlane.packageVersion"), number = dig_text(version, "spec.kubernetesVersion");
  if (dig(cluster, "spec.packageVersion").contains("name")) cluster["spec"]["packageVersion"]["name"] = name;
  if (!dig(cluster, "spec").contains("kubernetesVersion") || number.empty()) return;
  cluster["spec"]["kubernetesVersion"] = number;
  cluster["status"]["resolved"]["kubernetesVersion"] = number;
  cluster["status"]["resolved"]["packageVersion"] = name;
}

// Returns those of the Cluster's class, add-ons and packages of pools that the state has, with what they name.
std::set<StateReference> versions_in(const SavedState& state, const Json& cluster, const Json& version) {
  std::set<StateReference> used{{"ClusterClass", "", dig_text(cluster, "status.resolved.class")}}, out;
  for (const auto& addon : dig_items(cluster, "spec.addons")) used.insert({"AddonVersion", "", dig_text(addon, "versionRef.name")});
  for (const auto& rollout : dig_items(cluster, "status.controlPlane.addonRollouts"))
    used.insert({"AddonVersion", "", dig_text(rollout, "lastGood.versionRef.name")});
  for (const auto& pool : dig_items(cluster, "spec.workers")) {
    for (const auto& name : split_at(annotation_in(version, v1alpha1::annotation::machine_packages), ','))
      used.insert({"MachinePackageVersion", "", name});
    for (const auto& slot : dig_items(pool, "packages")) used.insert({"MachinePackageVersion", "", dig_text(slot, "versionRef.name")});
  }
  for (const std::string kind : {"ClusterClass", "AddonVersion", "MachinePackageVersion", "Secret"})
    for (const auto& object : state.all(kind)) {
      if (!used.contains(reference_to(object))) continue;
      out.insert(reference_to(object));
      for (const auto& one : references_of(object))
        if (kind == "AddonVersion")
          used.insert(
              {{one.kind, reference_to(cluster).name_space, one.name}, {one.kind, std::string(v1alpha1::system_namespace), one.name}});
        else if (kind == "MachinePackageVersion")  // its Secrets are beside each Cluster
          used.insert({one.kind, reference_to(cluster).name_space, one.name});
        else
          out.insert(one);
    }
  return out;
}

// Returns what must be created, in that order, and the Cluster last. The archive has its keys, and a state all else that it names.
Result<std::vector<Json>> objects_to_undelete(Client& client, const OpenedArchive& archive, const SavedState& state) {
  auto cluster = parse_object(archive.objects.front());
  const StateReference package{"ClusterPackageVersion", "", dig_text(cluster, "status.controlPlane.packageVersion")};
  auto version = get_json(client, *state_resource(package.kind), "", package.name);
  if (!version) return fail(version.error());
  for (const auto& saved : state.all(package.kind))
    if (version->is_null() && reference_to(saved) == package) *version = saved;
  keep_version(cluster, *version);
  auto named = references_of(cluster);
  named.insert(package);
  named.merge(versions_in(state, with_effective_spec(cluster), *version));
  std::vector<Json> out;
  for (const auto* resource : state_resources())
    for (const auto& one : named) {
      if (one.kind != resource->kind) continue;
      const auto there = get_json(client, *resource, one.name_space, one.name);
      if (!there) return fail(there.error());
      if (!dig(*there, "metadata.deletionTimestamp").is_null())
        return fail(Code::conflict, one.str() + " is being deleted: run this again when it is gone");
      auto saved = state.all(one.kind);
      for (const auto& text : archive.objects) saved.insert(saved.begin(), parse_object(text));
      const auto found = std::ranges::find(saved, one, reference_to);
      if (found != saved.end() && one.name == dig_text(cluster, "metadata.name") + "-ca" && !there->is_null() &&
          dig(*there, "data") != dig(*found, "data") &&
          dig(*there, "metadata.creationTimestamp") > dig(*found, "metadata.creationTimestamp"))
        return fail(Code::conflict, "the " + one.str() + " is that of a later Cluster: delete that one's Secrets and volumes first");
      if (!there->is_null()) continue;
      if (found == saved.end()) return fail(Code::invalid, "the Cluster needs the " + one.str() + ", which no backup has: create it first");
      out.push_back(state.restored(std::move(*found), {}));
    }
  const auto pull_secrets = backup::pull_secrets(job_options(client).value_or(backup::JobOptions{}));
  for (auto& secret : state.all("Secret"))
    if (const auto own = reference_to(secret);
        own.name_space == reference_to(cluster).name_space && std::ranges::count(pull_secrets, own.name) > 0)
      out.push_back(state.restored(std::move(secret), {}));
  out.push_back(state.restored(std::move(cluster), {}));
  return out;
}

// Returns the name of a ClusterRestore that hasn't failed. If the Cluster's Machines went with it, no node is waited for.
Result<std::string> begin_undeleting(const Session& s, const RestoreClusterArgs& args, const reconcile::Text& target) {
  const auto cluster = s.client.get<v1alpha1::Cluster>(s.name_space, args.cluster);
  const auto restores = cluster ? s.client.list<v1alpha1::ClusterRestore>(s.name_space) : fail(cluster.error());
  const auto machines = restores ? s.client.list<v1alpha1::Machine>(s.name_space) : fail(restores.error());
  if (!machines) return fail(machines.error());
  for (const auto& r : *restores)
    if (r->spec.cluster_name == args.cluster && r->metadata.creation_timestamp >= (*cluster)->metadata.creation_timestamp &&
        (!is_over(*r) || r->status.phase == v1alpha1::RestorePhase::succeeded))
      return r->metadata.name.str();
  const bool has_machines = std::ranges::any_of(*machines, [&](const auto& m) { return m->spec.cluster_name == args.cluster; });
  return create_restore(s.client, s.name_space, {.cluster_name = args.cluster, .backup = args.backup, .target_name = target},
                        has_machines ? Json::object() : annotating(v1alpha1::annotation::confirm_nodes, "true")["metadata"]);
}

// A machine that was given back, or deleted by force, may still run pods. Its kubelet renews its Lease every 10 s.
Result<std::set<reconcile::Text>> living_nodes(Client& there) {
  const auto before = there.list<reconcile::Lease>("kube-node-lease");
  there.sleep(kubelet_patience);
  const auto after = before ? there.list<reconcile::Lease>("kube-node-lease") : before;
  if (!after) return fail(after.error());
  std::set<std::pair<reconcile::Text, reconcile::WallTime>> known;
  for (const auto& lease : *before) known.emplace(lease->metadata.name, lease->spec.renew_time.time);
  std::set<reconcile::Text> out;
  for (const auto& lease : *after)
    if (!known.contains({lease->metadata.name, lease->spec.renew_time.time})) out.insert(lease->metadata.name);
  return out;
}

}  // namespace

// It is paused until its ClusterRestore exists, as in a new meta cluster, where the operator is stopped meanwhile.
Result<std::string> undelete_cluster(const Session& s, const RestoreClusterArgs& args) {
  const auto opened = open_target(s.client, args.target);
  const auto index = opened ? find_backup(opened->bucket, s.name_space + "/" + args.cluster, args.backup) : fail(opened.error());
  const auto archive = index ? open_archive(opened->bucket, *index, opened->key.path()) : fail(index.error());
  if (!archive) return fail(archive.error());
  if (archive->objects.empty() || dig_text(parse_object(archive->objects.front()), "spec.controlPlane.type") != "Hosted")
    return fail(Code::invalid, "its control plane was on machines, which a deletion leaves running: kubectl endstate adopt takes it again");
  const auto state = state_beside(*opened, *index);
  auto objects = state ? objects_to_undelete(s.client, *archive, *state) : fail(state.error());
  if (!objects) return fail(objects.error());
  objects->back().merge_patch(annotating(v1alpha1::annotation::paused, paused_for_hosts));
  objects->back().merge_patch(annotating(undeleting_note, args.backup));
  objects->back()["spec"].erase("paused");
  for (const auto& object : *objects) {
    if (auto made = s.client.is_dry_run() ? std::string() : create_restored(s.client, object); !made) return made;
    s.out << reference_to(object).str() << (s.client.is_dry_run() ? " would be restored (dry run)" : " is restored") << std::endl;
  }
  if (s.client.is_dry_run()) return std::string();
  auto name = begin_undeleting(s, args, opened->target->metadata.name);
  if (!name) return name;
  const auto resumed =
      patch_json(s.client, *state_resource("Cluster"), s.name_space, args.cluster, annotating(v1alpha1::annotation::paused, nullptr));
  if (!resumed) return fail(resumed.error());
  return name;
}

Result<void> finish_undeleting(const Session& s, const RestoreClusterArgs& args) {
  const auto cluster = existing_object(s.client, {"Cluster", s.name_space, args.cluster});
  const auto admin = cluster ? admin_of(s, *cluster) : fail(cluster.error());
  if (!admin) return fail(admin.error());
  Client there(*admin, {});
  auto assignments = there.list<v1alpha1::HostAssignment>("");
  const auto machines = assignments ? s.client.list<v1alpha1::Machine>(s.name_space) : fail(assignments.error());
  if (!machines) return fail(machines.error());
  std::set<reconcile::Text> live;
  for (const auto& machine : *machines) live.insert(v1alpha1::identity_of(machine->metadata));
  std::erase_if(*assignments, [&](const auto& a) { return live.contains(a->spec.machine_uid); });
  const auto living = assignments->empty() ? std::set<reconcile::Text>() : living_nodes(there);
  if (!living) return fail(living.error());
  for (const auto& a : *assignments) {
    if (living->contains(a->spec.node_name)) {
      s.out << "node/" << a->spec.node_name.view() << " stays: it runs, but has no Machine" << std::endl;
      continue;
    }
    for (const auto& [resource, name] : {std::pair{&core_resource::node, a->spec.node_name.str()},
                                         {&reconcile::resource_of<v1alpha1::HostAssignment>, a->metadata.name.str()}})
      if (const auto gone = delete_object(there, *resource, "", name); !gone) return fail(gone.error());
    s.out << "node/" << a->spec.node_name.view() << " deleted: its Machine is gone" << std::endl;
  }
  if (const auto done = patch_json(s.client, *state_resource("Cluster"), s.name_space, args.cluster, annotating(undeleting_note, nullptr));
      !done)
    return fail(done.error());
  const bool has_pools = !dig_items(*cluster, "spec.workers").empty();
  s.out << "Cluster " << args.cluster << (has_pools ? " is restored, and its pools get machines." : " is restored.") << " Apply its "
        << (has_pools ? "other " : "") << "MachineSets again, and its budget and RepairPolicy if they went with it\n";
  return {};
}

}  // namespace endstate::kubectl
