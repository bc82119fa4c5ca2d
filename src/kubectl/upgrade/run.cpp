#include "src/kubectl/upgrade/run.hpp"

#include "reconcile/transport/url.hpp"
#include "src/kubectl/catalog/kubeadm_packages.hpp"
#include "src/kubectl/catalog/publishers.hpp"
#include "src/kubectl/catalog/run.hpp"
#include "src/kubectl/catalog/stored.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/upgrade/edits.hpp"
#include "src/kubectl/upgrade/follow.hpp"
#include "src/kubectl/upgrade/own_parts.hpp"
#include "src/kubectl/upgrade/rehearse.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::resource_of;

// Without flags about it, the new version comes from where the present one came from. `present` is a text of source_of().
CatalogOptions with_present_source(CatalogOptions options, const std::string& present) {
  if (!options.archs.empty()) return options;
  const bool says_place = !options.mirror.empty() || !options.registry.empty();
  if (!says_place || options.lock.empty()) options.archs = split_at(flag_in_source(present, "--arch"), ',');
  if (says_place) return options;
  options.mirror = flag_in_source(present, "--mirror");
  options.registry = flag_in_source(present, "--registry");
  return options;
}

Result<CatalogRelease> checked_lock(const CatalogOptions& options, std::ostream& log) {
  auto lock = obtain_lock(options, log);
  if (const auto good = lock && options.check ? check_copies(*lock, options, log) : Result<void>(); !good)
    return reconcile::fail(good.error());
  return lock;
}

Result<CatalogPackages> packages_for_upgrade(CatalogOptions options, const UpgradeInput& in, const std::vector<StoredRelease>& stored,
                                             std::ostream& log) {
  const auto& plane = in.cluster->status.control_plane;
  for (const auto& version : in.control_planes)
    if (plane.package_version == version->metadata.name)
      options = with_present_source(std::move(options), std::string(version->metadata.annotations.get(catalog_source_annotation)));
  for (const auto& release : stored)  // a copy may have lost that annotation
    if (in.cluster->spec.package_version && plane.version == release.version)
      options = with_present_source(std::move(options), release.source);
  const auto source = source_of(options, options.archs.empty() ? std::vector<std::string>{"amd64"} : options.archs);
  for (const auto& release : stored)
    if (options.lock.empty() && release.complete && release.version == options.version &&
        (!says_source(options) || release.source == source))
      return release.packages;
  const auto lock = checked_lock(options, log);
  if (!lock) return reconcile::fail(lock.error());
  return catalog_packages(*lock, options);
}

Result<void> read_versions(Client& client, UpgradeInput& in) {
  auto packages = client.list<api::MachinePackageVersion>("");
  if (!packages) return reconcile::fail(std::move(packages.error()));
  auto control_planes = client.list<api::ClusterPackageVersion>("");
  if (!control_planes) return reconcile::fail(std::move(control_planes.error()));
  for (auto& package : *packages) {
    const auto& meta = package->metadata;
    if (meta.labels.has(layout_label) || has_catalog_name(meta.name.view(), package->spec.version.str())) continue;
    auto own = std::make_shared<api::MachinePackageVersion>(*package);
    own->metadata.labels = {};  // those of the catalog, if it is a copy
    package = std::move(own);
  }
  in.packages = std::move(*packages);
  in.control_planes = std::move(*control_planes);
  return {};
}

// Returns the versions that the Cluster's sets name, and that have the label.
std::vector<const api::MachinePackageVersion*> used_with(const UpgradeInput& in, std::string_view label) {
  std::vector<const api::MachinePackageVersion*> out;
  for (const auto& package : in.packages) {
    const auto names_it = [&](const auto& set) {
      return std::ranges::any_of(set->spec.template_.spec.packages,
                                 [&](const auto& slot) { return slot.version_ref.name == package->metadata.name; });
    };
    if (package->metadata.labels.has(label) && std::ranges::any_of(in.sets, names_it)) out.push_back(package.get());
  }
  return out;
}

// Returns the source of the stored release whose kubelet the Cluster's sets have. Releases that differ only in their registry have the same
// kubelet; of those, it takes the one that shares the most packages with the sets.
std::optional<std::string> source_of_workers(const UpgradeInput& in, const std::vector<StoredRelease>& stored) {
  const auto used = used_with(in, api::label::catalog);
  const auto is_used = [&](const Json& package) {
    return std::ranges::any_of(used, [&](const auto* one) { return one->metadata.name.str() == dig_text(package, "metadata.name"); });
  };
  const auto is_used_kubelet = [&](const Json& package) { return dig_text(package, "spec.packageName") == "kubelet" && is_used(package); };
  std::optional<std::string> out;
  std::ptrdiff_t most = 0;
  for (const auto& release : stored) {
    const auto count = std::ranges::count_if(release.packages.machine, is_used);
    if (count <= most || std::ranges::none_of(release.packages.machine, is_used_kubelet)) continue;
    most = count;
    out = release.source;
  }
  return out;
}

// The new programs go where the present ones are. A lock is for the catalog's own packages if the cluster has any.
Result<void> add_kubeadm_targets(CatalogOptions options, UpgradeInput& in, std::vector<Json>& objects, std::ostream& log) {
  options.layout = Layout::kubeadm;
  if (in.target) {
    options.lock.clear();
    options.version = in.target->spec.kubernetes_version.str();
  }
  std::map<std::string, CatalogRelease> locks;  // by their source
  for (const auto* present : used_with(in, layout_label)) {
    const auto& notes = present->metadata.annotations;
    if (!notes.has(program_annotation)) continue;
    const std::string source(notes.get(catalog_source_annotation));
    const auto own = with_present_source(options, source);
    if (!locks.contains(source)) {
      auto lock = checked_lock(own, log);
      if (!lock) return reconcile::fail(lock.error());
      locks.emplace(source, std::move(*lock));
    }
    const auto& spec = present->spec;
    in.version = locks.at(source).kubernetes;
    if ("v" + spec.version.str() == in.version) continue;
    objects.push_back(kubeadm_program(
        {spec.package_name.str(), std::string(notes.get(program_annotation)), spec.service ? spec.service->content.str() : ""},
        locks.at(source), own));
    in.successors[present->metadata.name.str()] = dig_text(objects.back(), "metadata.name");
  }
  return {};
}

Result<Json> own_control_plane(const Session& s, const api::Cluster& cluster, const Json& target,
                               const std::vector<StoredRelease>& stored) {
  if (!cluster.spec.package_version) return Result<Json>(tl::in_place, target);
  std::vector<Json> originals;
  originals.reserve(stored.size());
  for (const auto& release : stored) originals.push_back(release.packages.cluster);
  for (const auto& name : {cluster.spec.package_version->name, cluster.status.control_plane.package_version}) {
    auto present = name.empty() ? Result<Json>(tl::in_place) : get_json(s.client, resource_of<api::ClusterPackageVersion>, "", name.str());
    if (!present) return present;
    if (present->is_null()) continue;
    auto carried = with_own_parts(*present, target, originals);
    for (const auto& note : carried.notes) s.err << "note: " << plain(note) << "\n";
    return Result<Json>(tl::in_place, std::move(carried.version));
  }
  return Result<Json>(tl::in_place, target);
}

// Returns the package versions that the edits may name.
Result<std::vector<Json>> add_targets(const Session& s, CatalogOptions options, const std::vector<StoredRelease>& stored,
                                      UpgradeInput& in) {
  std::vector<Json> objects;
  const auto of_programs = options;  // kubeadm's nodes keep their own source
  const auto of_kubeadm = used_with(in, layout_label);
  if (of_kubeadm.empty() || in.cluster->spec.package_version || !used_with(in, api::label::catalog).empty()) {
    if (const auto source = source_of_workers(in, stored); source && !in.cluster->spec.package_version)
      options = with_present_source(std::move(options), *source);
    for (const auto* package : of_kubeadm)
      options = with_present_source(std::move(options), std::string(package->metadata.annotations.get(catalog_source_annotation)));
    const auto target = packages_for_upgrade(options, in, stored, s.err);
    const auto own = target ? own_control_plane(s, *in.cluster, target->cluster, stored) : Result<Json>(tl::unexpect, target.error());
    if (!own) return reconcile::fail(own.error());
    auto decoded = s.client.read<api::ClusterPackageVersion>(own->dump());
    if (!decoded) return reconcile::fail(decoded.error());
    in.target = std::move(*decoded);
    for (const auto& package : target->machine)
      in.target_packages.push_back(s.client.read<api::MachinePackageVersion>(package.dump()).value());
    objects = target->objects();
    if (*own != target->cluster) objects.push_back(*own);
  }
  if (const auto added = add_kubeadm_targets(of_programs, in, objects, s.err); !added) return reconcile::fail(added.error());
  return objects;
}

Result<void> write_edit(const Session& s, const UpgradeEdit& edit) {
  const auto reply = s.client.send({.verb = reconcile::Verb::json_patch,
                                    .resource = edit.is_set ? &resource_of<api::MachineSet> : &resource_of<api::Cluster>,
                                    .name_space = s.name_space,
                                    .name = edit.name,
                                    .query = reconcile::encode_query({{"fieldManager", field_manager}}),
                                    .body = edit.patch});
  if (!reply) return reconcile::fail(reply.error());
  return {};
}

// Of the package versions it creates only the control plane's.
int only_rehearse(const Session& s, const UpgradeArgs& args, const UpgradeInput& in, const std::vector<Json>& targets) {
  const auto type = in.cluster->spec.control_plane.type;
  if (type == api::ControlPlaneType::external) return s.fail("endstate doesn't run this cluster's control plane", exit_code::no);
  if (type == api::ControlPlaneType::machines)
    return rehearse_upgrade(s, args, in.target ? in.target->spec.kubernetes_version.str() : in.version);
  for (const auto& object : targets)
    if (dig_text(object, "kind") == "ClusterPackageVersion")
      if (const auto made = create_missing(s.client, object, args.delivery, s.out); !made) return s.fail(made.error());
  return rehearse_upgrade(s, args, in.target->metadata.name.str());
}

}  // namespace

int run_upgrade_cluster(const Session& s, const UpgradeArgs& args) {
  const auto options = checked_options(args.source);
  if (!options) return report_catalog_error(options.error(), s.err);
  auto in = read_upgraded(s, args.cluster);
  if (!in) return s.fail(in.error());
  auto stored = stored_releases(s.client);
  if (!stored) return s.fail(stored.error());
  std::erase_if(*stored, [](const StoredRelease& release) { return !is_catalog_version(release.packages.cluster); });
  if (const auto read = read_versions(s.client, *in); !read) return s.fail(read.error());
  const auto targets = add_targets(s, *options, *stored, *in);
  if (!targets) return report_catalog_error(targets.error(), s.err);
  if (args.only_rehearses) return only_rehearse(s, args, *in, *targets);
  const auto plan = upgrade_edits(*in);
  if (!plan) return s.fail(plain(plan.error().message), exit_code::no);
  for (const auto& note : plan->notes) s.err << "note: " << plain(note) << "\n";
  const bool writes = args.delivery == Delivery::create;
  for (const auto& object : plan->edits.empty() ? std::vector<Json>() : *targets)
    if (const auto made = create_missing(s.client, object, args.delivery, s.out); !made) return s.fail(made.error());
  for (const auto& edit : plan->edits) {
    if (const auto written = writes || s.client.is_dry_run() ? write_edit(s, edit) : Result<void>(); !written)
      return s.fail(written.error());
    s.out << (edit.is_set ? "machineset/" : "cluster/") << edit.name << ": " << edit.change << (writes ? "" : " (dry run)") << std::endl;
  }
  if (plan->edits.empty() && !plan->leaves_kubelets) s.out << "cluster/" << args.cluster << " names these versions already" << std::endl;
  const int code = writes && args.wait ? follow_upgrade(s, args) : exit_code::good;
  if (code != exit_code::good || !plan->leaves_kubelets) return code;
  return s.fail("kubelets that aren't from the catalog keep their version: edit their MachineSets", exit_code::no);
}

}  // namespace endstate::kubectl
