// What the parts of the plan share. Pure.
#pragma once
#include "controllers/topology/snapshot.hpp"

namespace endstate::topology {

struct TopologyPass {
  const TopologySnapshot& s;
  const api::Cluster& cluster;
  const api::ClusterSpec& written;  // with the number that a release has given
  api::Resolved next;               // the status to be written
  reconcile::Plan plan{};
  bool is_incomplete = false;                   // the control plane must wait
  std::optional<api::ChosenValues> proposed{};  // recorded, and in force only if no other Cluster has recorded the same ports

  api::ClusterSpec spec() const { return effective_spec(written, next); }
  bool is_hosted() const { return written.control_plane.type == api::ControlPlaneType::hosted; }
  // A Hosted control plane has its values, and its status says nothing yet. If the status was lost, it may run another version.
  bool is_plane_unknown() const { return is_new(cluster) && s.record && s.record->settled; }
  // Of each of these three, the first call counts.
  void problem(std::string_view reason, std::string_view kind, std::string_view name, const std::string& message);
  void progress(const std::string& message);
  void lack(const std::string& arguments);  // of `catalog add`
};

void resolve_class(TopologyPass& p);
void resolve_version(TopologyPass& p);
void resolve_class_and_version(TopologyPass& p);
void choose_values(TopologyPass& p);
void plan_workers(TopologyPass& p);

// Returns whether the number is below the set's kubelets, and then reports that. A Hosted control plane has refused such a number.
bool would_go_down(TopologyPass& p, const api::MachineSet& set, const Text& number);
// Creates the default class if there is none. Returns it, or null until it exists.
const api::ClusterClass* default_class(TopologyPass& p);
// Sets the resources, flags and values of add-ons for that many nodes. `version` may be null.
void choose_sizes(std::int64_t nodes, const api::ClusterPackageVersion* version, api::ChosenValues& chosen);

}  // namespace endstate::topology
