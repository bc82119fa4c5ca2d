#include "src/kubectl/upgrade/run.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/topology/slots.hpp"
#include "src/catalog/kubeadm_packages.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/topology.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/upgrade/follow.hpp"
#include "src/kubectl/upgrade/rehearse.hpp"
#include "src/kubectl/versions/lock.hpp"
#include "src/kubectl/versions/source.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::resource_of, topology::TopologySnapshot;

constexpr const char* follow_again = "none";  // as the version that a set has followed

// What the Cluster runs in each layout. Null: nothing.
struct PresentVersions {
  const api::ClusterPackageVersion* catalog = nullptr;
  const api::MachinePackageVersion* kubeadm = nullptr;
  bool needs_catalog = false;
};
PresentVersions present_versions(const TopologySnapshot& in) {
  PresentVersions out{.catalog = stored_version(in.control_planes, in.cluster->status.control_plane.package_version)};
  for (const auto& set : in.sets) {
    const auto* kubelet = topology::kubelet_in(in, set->spec.template_.spec.packages);
    if (topology::is_of_kubeadm(kubelet)) out.kubeadm = kubelet;
    if (kubelet == nullptr || !is_of_catalog(*kubelet)) continue;
    out.needs_catalog = true;
    for (const auto& version : in.control_planes)
      if (out.catalog == nullptr &&
          version->metadata.annotations.get(api::annotation::machine_packages).ends_with(kubelet->metadata.name.view()))
        out.catalog = version.get();
  }
  out.needs_catalog = out.needs_catalog || out.kubeadm == nullptr || in.cluster->spec.control_plane.type == api::ControlPlaneType::hosted;
  return out;
}

struct AddedVersion {
  std::string number;
  std::optional<CatalogPackages> catalog{};
  std::vector<Json> programs{};  // of kubeadm's nodes
};

// What the flags leave out comes from the installation's source, else from that of the present version. A lock is for the catalog's own
// packages if the cluster has any.
Result<AddedVersion> version_to_add(const Session& s, CatalogOptions options, const TopologySnapshot& in) {
  const auto stored = stored_source(s.client);
  const auto releases = stored ? stored_releases(s.client) : reconcile::fail(stored.error());
  if (!releases) return reconcile::fail(releases.error());
  const auto completed = [&](const auto* has) {
    const auto own = has != nullptr ? source_in_flags(has->metadata.annotations.get(api::annotation::catalog_source)) : CatalogSource();
    auto source = stored->value_or(own);
    if (!own.architectures.empty()) source.architectures = own.architectures;
    return with_source(options, source);
  };
  const auto present = present_versions(in);
  AddedVersion out;
  if (present.needs_catalog) {
    const auto source = completed(present.catalog);
    const auto heading = in.cluster->spec.package_version.value_or(api::PackageVersionRef()).name.str();
    auto packages = source ? packages_for(*source, *releases, heading, s.err) : reconcile::fail(source.error());
    if (!packages) return reconcile::fail(packages.error());
    out.number = options.version = dig_text(packages->cluster, "spec.kubernetesVersion");
    out.catalog = std::move(*packages);
    options.lock.clear();
  }
  if (present.kubeadm == nullptr) return out;
  options.layout = Layout::kubeadm;
  const auto source = completed(present.kubeadm);
  const auto lock = source ? checked_lock(*source, s.err) : reconcile::fail(source.error());
  if (!lock) return reconcile::fail(lock.error());
  out.number = lock->kubernetes;
  out.programs = catalog_objects(*lock, *source);
  return out;
}

// -o yaml prints what a dry run has sent, so that is the form for Git.
Result<void> create_version(const Session& s, const UpgradeArgs& args, const AddedVersion& added) {
  auto objects = added.programs;
  if (added.catalog)
    for (auto& one : s.client.is_dry_run() ? std::vector<Json>(1, added.catalog->bundle()) : added.catalog->objects())
      objects.push_back(std::move(one));
  for (const auto& object : objects)
    if (auto made = create_missing(s.client, object, args.delivery, s.out); !made) return made;
  return {};
}

// A rollout that a user has undone on its way has left its revision rejected. One that has failed stays so.
Json following_again(const api::MachineSet& set) {
  auto out = annotating(api::annotation::followed_version, follow_again);
  if (const auto& all = set.status.rejected_revisions; !all.empty() && all.back().reason == api::reason::rollout_reverted)
    out.merge_patch(annotating(api::annotation::retry, all.back().revision.str() + "@" + set.metadata.resource_version.str()));
  return out;
}

Result<void> write_number(const Session& s, const UpgradeArgs& args, const TopologySnapshot& in, const std::string& number,
                          const UpgradePreview& preview) {
  const auto edit = [&](const reconcile::Resource& resource, const std::string& name, const Json& patch, const std::string& line) {
    const bool writes = args.delivery == Delivery::create;
    if (writes || s.client.is_dry_run())
      if (const auto done = patch_json(s.client, resource, s.name_space, name, patch); !done)
        return Result<void>(std::unexpect, done.error());
    s.out << line << (writes ? "" : " (dry run)") << std::endl;
    return Result<void>();
  };
  const auto& written = written_spec(*in.cluster);
  const auto what = "cluster/" + args.cluster;
  Json patch;
  patch["spec"]["kubernetesVersion"] = number;
  patch["spec"]["packageVersion"] = preview.named.empty() ? Json() : Json{{"name", preview.named}};
  Result<void> done;
  if (written.kubernetes_version == number && written.package_version.value_or(api::PackageVersionRef()).name == preview.named)
    s.out << what << " names this version already" << std::endl;
  else
    done = edit(resource_of<api::Cluster>, args.cluster, patch,
                what + ": kubernetesVersion " + number + (preview.named.empty() ? "" : ", packageVersion " + preview.named));
  if (done && s.client.is_dry_run()) {
    const auto moved = moved_sets(in, number, preview);
    for (const auto& package : moved.packages)
      if (done) done = create_missing(s.client, Json::parse(package), args.delivery, s.out);
    for (const auto& [set, slots] : moved.sets) {
      Json packages;
      packages["spec"]["template"]["spec"]["packages"] = Json::parse(slots);
      if (done) done = edit(resource_of<api::MachineSet>, set, packages, "machineset/" + set + ": the packages of that version");
    }
    return done;
  }
  for (const auto& set : preview.behind)
    if (done)
      done = edit(resource_of<api::MachineSet>, set, following_again(*stored_version(in.sets, set)),
                  "machineset/" + set + ": is to follow the Cluster again");
  return done;
}

}  // namespace

int run_upgrade_cluster(const Session& s, const UpgradeArgs& args) {
  const auto options = checked_options(args.source);
  if (!options) return report_catalog_error(options.error(), s.err);
  auto in = read_upgraded(s, args.cluster);
  if (const auto read = in ? read_versions(s.client, *in) : reconcile::fail(in.error()); !read) return s.fail(read.error());
  if (const auto read = read_rollouts(s.client, *in); !read) return s.fail(read.error());
  const auto type = in->cluster->spec.control_plane.type;
  const bool is_hosted = type == api::ControlPlaneType::hosted;
  if (args.only_rehearses && type == api::ControlPlaneType::external)
    return s.fail("endstate doesn't run this cluster's control plane", exit_code::no);

  // The operator adds no version for a rehearsal, and doesn't know a CA that isn't stored.
  const bool says_more = !options->lock.empty() || says_source(*options);
  const auto* stored = find_version(in->control_planes, options->version).version;
  const auto is_no_pool = [](const auto& set) { return !set->metadata.labels.has(api::label::pool); };
  const bool prints_sets = s.client.is_dry_run() && std::ranges::any_of(in->sets, is_no_pool);  // which name the version's packages
  const auto present = present_versions(*in);
  const bool must_add = (stored == nullptr && ((args.only_rehearses && is_hosted) || !options->ca_file.empty())) ||
                        (prints_sets && (present.kubeadm != nullptr || (stored == nullptr && present.catalog != nullptr)));
  const auto added = says_more || must_add ? version_to_add(s, *options, *in) : AddedVersion{options->version};
  if (!added) return report_catalog_error(added.error(), s.err);
  for (const auto& object : added->programs) add_as_stored(s.client, object, in->packages);
  if (added->catalog) {
    for (const auto& object : added->catalog->machine) add_as_stored(s.client, object, in->packages);
    add_as_stored(s.client, added->catalog->cluster, in->control_planes);
  }
  const auto meant = added->catalog ? dig_text(added->catalog->cluster, "metadata.name") : "";
  const auto preview = preview_upgrade(*in, added->number, says_more ? meant : "");
  if (!preview && !args.only_rehearses) return s.fail(plain(preview.error().message), exit_code::no);

  if (preview && !preview->from_git.empty() && args.delivery == Delivery::create && !args.only_rehearses)
    return s.fail("a tool applies " + join_with(preview->from_git, ", ") + ", and would take the upgrade back: commit what -o yaml prints",
                  exit_code::no);
  if (const auto made = create_version(s, args, *added); !made) return s.fail(made.error());
  if (args.delivery == Delivery::create && (added->catalog || !added->programs.empty())) store_source(s.client, *options, s.err);
  if (args.only_rehearses) {  // also of what the Cluster itself can't get yet, such as a channel's next version
    if (!is_hosted) return rehearse_upgrade(s, args, added->number);
    if (preview && !preview->version.empty()) return rehearse_upgrade(s, args, preview->version);
    return rehearse_upgrade(s, args, meant.empty() ? stored->metadata.name.str() : meant);
  }
  if (const auto warning = catalog_warning(added->number); meant.empty()) s.err << warning;
  if (type == api::ControlPlaneType::external) s.err << "note: endstate doesn't run the control plane, so only the workers change\n";
  if (!preview->lacking.empty()) s.err << "note: Kubernetes " << added->number << " isn't stored yet, so the operator adds it\n";
  if (const auto written = write_number(s, args, *in, added->number, *preview); !written) return s.fail(written.error());
  const int code = args.delivery == Delivery::create && args.wait ? follow_upgrade(s, args, added->number) : exit_code::good;
  if (code != exit_code::good || preview->kept.empty()) return code;
  return s.fail("kubelets that aren't from the catalog, or that a pool names, keep their version: edit the packages of " +
                    join_with(preview->kept, ", "),
                exit_code::no);
}

}  // namespace endstate::kubectl
