// The input of the plan of a Cluster's topology. Pure.
#pragma once
#include <set>

#include "apis/v1alpha1/effective_spec.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "controllers/cluster/hosted/server/sources.hpp"
#include "controllers/package/adding.hpp"
#include "controllers/topology/ranges.hpp"

namespace endstate::topology {

namespace api = v1alpha1;
using reconcile::Ref, reconcile::Text, reconcile::WallTime;

// The annotation endstate.dev/resolved. A user can write it, so its host counts only if the installation or a class has that address.
struct Record {
  Text cluster{};  // namespace/name: the record of a copy doesn't count
  std::optional<bool> settled{};
  api::Resolved resolved{};
  friend bool operator==(const Record&, const Record&) = default;
};
consteval auto describe(const Record*) {
  using reconcile::field;
  return reconcile::object("What outlives the status.", field<&Record::cluster>("cluster", "Whose it is."),
                           field<&Record::settled>("settled", "No other Cluster had chosen the same ports."),
                           field<&Record::resolved>("resolved", "A part of status.resolved."));
}

// What values are chosen by. It is read only for a new control plane.
struct MetaCluster {
  std::int64_t nodes_for_pods = 0;
  std::vector<UsedRange> used_ranges{};
  std::set<std::int64_t> taken_ports{};  // by Services and by other Clusters
  std::int64_t choosing_before = 0;      // how many Clusters whose names come first are about to choose, too
  bool has_priority_class = false;
};
inline constexpr std::string_view plane_priority_class = "endstate-control-plane";  // of the chart

// Followed by the name of a Secret with the files of the members' API servers.
inline constexpr std::string_view stored_settings_query = "settings/stored/";

struct TopologySnapshot {
  Ref<api::Cluster> cluster;
  std::optional<Record> record{};
  std::vector<Ref<api::MachineSet>> sets{};  // of the Cluster, and any others with the name of a pool's set
  std::vector<Ref<api::ClusterClass>> classes{};
  StoredControlPlanes control_planes{};
  StoredPackages packages{};
  std::set<std::pair<std::string, std::string>> packages_in_rollouts{};  // a set that isn't rolled out, and what a machine of it has
  std::vector<std::string> architectures{};                              // of the Hosts that its machines have, or could get; sorted
  Ref<api::ReleaseChannel> channel{};
  package::Adding adding{};
  std::string bootstrap_address{};                             // empty: `bootstrap` hasn't made the meta cluster
  std::vector<std::string> exposure_types{};                   // that the installation allows
  std::optional<MetaCluster> meta{};                           // nullopt: not read yet
  std::string meta_error{};                                    // why it couldn't be read
  std::vector<reconcile::Query> meta_queries{};                // that read it
  std::optional<cluster::SettingsSources> settings_sources{};  // nullopt in a preview, which leaves the members' settings as they are
  std::map<std::string, std::optional<reconcile::ObjectMeta>> stored_settings{};  // by name, if there is an answer; nullopt: it is missing
  std::optional<cluster::EncryptionState> encryption{};                           // of members; nullopt: not read, or missing
  std::vector<reconcile::Outcome> failures{};
  bool fresh = true;
  bool restoring = false;  // the sets may be still to come
  WallTime now{};
};

inline void note_machine(TopologySnapshot& s, const api::MachineSet& set, const api::Machine& machine) {
  if (set.status.current_revision == set.status.update_revision) return;
  for (const auto& slot : machine.spec.packages) s.packages_in_rollouts.emplace(set.metadata.name.str(), slot.version_ref.name.str());
}

// Returns whether the Cluster has a Hosted control plane that was never begun.
inline bool is_new(const api::Cluster& c) {
  const auto& plane = c.status.control_plane;
  return c.spec.control_plane.type == api::ControlPlaneType::hosted && plane.certificates.empty() && plane.package_version.empty();
}
inline bool is_choosing(const api::Cluster& c) {
  return is_new(c) && is_short(written_spec(c)) && !(c.status.resolved && c.status.resolved->chosen.etcd_replicas);
}

}  // namespace endstate::topology
