// What runs where. It needs no ReleaseChannel, so tenants can have it for their own namespace. Pure.
#pragma once
#include <string>
#include <vector>

#include "controllers/model/turn.hpp"

namespace endstate::kubectl {

struct PackageInUse {
  reconcile::Text slot, version;
  std::int64_t machines = 0;
};
consteval auto describe(const PackageInUse*) {
  using S = PackageInUse;
  return reconcile::object("A version that machines run.", reconcile::field<&S::slot>("slot", "The slot."),
                           reconcile::field<&S::version>("version", "The MachinePackageVersion."),
                           reconcile::field<&S::machines>("machines", "How many run it."));
}

struct ClusterInFleet {
  reconcile::Text name_space, name, kubernetes, control_plane, channel, wave, release, state, message;
  std::int64_t machines = 0, ready = 0, unknown = 0;
  std::vector<PackageInUse> packages;
};
consteval auto describe(const ClusterInFleet*) {
  using S = ClusterInFleet;
  using reconcile::field;
  return reconcile::object(
      "What a Cluster runs.", field<&S::name_space>("namespace", "Its namespace."), field<&S::name>("name", "Its name."),
      field<&S::kubernetes>("kubernetes", "The version that its API server reports."),
      field<&S::control_plane>("controlPlane", "The ClusterPackageVersion of a Hosted one."),
      field<&S::channel>("channel", "Its ReleaseChannel."), field<&S::wave>("wave", "The wave of its last update."),
      field<&S::release>("release", "The release of that update."),
      field<&S::state>("state", "Waiting, Updating, RollingBack, Soaking, the result of that update, or why it isn't subscribed."),
      field<&S::message>("message", "The same for people."), field<&S::machines>("machines", "Its machines."),
      field<&S::ready>("readyMachines", "Those that are Ready."),
      field<&S::unknown>("unknownMachines", "Those that are new, or on their way from versions that no other machine has any more."),
      field<&S::packages>("packages", "What the others run.", {.required = true}));
}

struct FleetVersions {
  std::vector<ClusterInFleet> clusters;
};
consteval auto describe(const FleetVersions*) {
  return reconcile::object("What runs where.",
                           reconcile::field<&FleetVersions::clusters>("clusters", "By namespace and name.", {.required = true}));
}

FleetVersions fleet_of(const std::vector<reconcile::Ref<v1alpha1::Cluster>>& clusters,
                       const std::vector<reconcile::Ref<v1alpha1::MachineSet>>& sets,
                       const std::vector<reconcile::Ref<v1alpha1::Machine>>& machines);
std::string fleet_table(const FleetVersions& fleet);
// RFC 4180, with a row for each Cluster and package. No cell is a formula to a spreadsheet.
std::string fleet_csv(const FleetVersions& fleet);

}  // namespace endstate::kubectl
