#include "controllers/cluster/hosted/past/volume_notes.hpp"

#include <charconv>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/release/release_state.hpp"

namespace endstate::cluster {
namespace {

constexpr std::string_view rejected_note = "endstate.dev/rejected-package-version", network_note = "endstate.dev/cluster-network",
                           members_note = "endstate.dev/etcd-replicas", joining_note = "endstate.dev/etcd-joining";

std::int64_t noted_number(const reconcile::Labels& notes, std::string_view key) {
  const auto text = notes.get(key);
  std::int64_t out = 0;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

std::string version_of_data(const v1alpha1::ControlPlaneStatus& status) {
  auto out = status.package_version;
  for (const auto& step : status.upgrade_plan)
    if (part_of(step) == ReleaseState::api_server && is_done(step)) out = step.to;
  return out.str();
}

}  // namespace

EtcdVolumes lasting_volumes(const HostedFacts& facts, const Site& site) {
  const bool owner_exists = find_workload(facts, site, ControlPlanePart::etcd) != nullptr;
  EtcdVolumes out;
  for (const auto& volume : facts.volumes) {
    const auto& meta = volume->metadata;
    if (meta.name.view().starts_with("data-" + site.child("etcd-")) && !meta.deleting() && (owner_exists || meta.owner_references.empty()))
      out.push_back(volume);
  }
  return out;
}

VolumeNotes read_notes(const EtcdVolumes& volumes) {
  for (const auto& volume : volumes) {
    const auto& notes = volume->metadata.annotations;
    VolumeNotes out{.version = std::string(notes.get(v1alpha1::annotation::package_version)),
                    .rejected = std::string(notes.get(rejected_note)),
                    .network = std::string(notes.get(network_note)),
                    .members = noted_number(notes, members_note),
                    .joining = noted_number(notes, joining_note),
                    .sized_for = noted_size(volume->metadata)};
    if (!out.version.empty()) return out;
  }
  return {};
}

std::string network_text(const Site& site) {
  return "services " + site.service_range + ", pods " + (site.pod_range.empty() ? "none" : site.pod_range) + ", serviceDomain " +
         site.service_domain;
}

std::vector<reconcile::Action> write_notes(const HostedInput& in, const Site& site) {
  if (!site.created) return {};
  const auto& status = in.cluster.status.control_plane;
  reconcile::Labels wanted{{v1alpha1::annotation::package_version, version_of_data(status)},
                           {rejected_note, status.rejected_package_version},
                           {network_note, network_text(site)},
                           {members_note, std::to_string(site.members)}};
  if (site.sized_for > 0) wanted.set(sized_for_note, std::to_string(site.sized_for));
  const auto volumes = lasting_volumes(in.facts, site);
  if (site.joining > 0 || read_notes(volumes).joining > 0) wanted.set(joining_note, std::to_string(site.joining));
  std::vector<reconcile::Action> out;
  for (const auto& volume : volumes) {
    if (volume->metadata.annotations.contains(wanted)) continue;
    auto changes = reconcile::MergePatch().move({"metadata", "annotations"}, {}, wanted);
    out.push_back(reconcile::write::on(reconcile::kind_of<reconcile::PersistentVolumeClaim>, volume->metadata,
                                       reconcile::write::Patch{std::move(changes)}, "it says what its data belongs to", false));
  }
  return out;
}

}  // namespace endstate::cluster
