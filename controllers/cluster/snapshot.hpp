// The input of the plan of a Cluster. Pure.
#pragma once
#include <functional>
#include <optional>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/members/facts.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::cluster {

using reconcile::Ref, reconcile::Text, reconcile::WallTime;
namespace api = endstate::v1alpha1;

struct ClusterSnapshot;
// Adds to the status and to the plan what a rehearsal needs (controllers/rehearsal/plan.hpp, which builds on this folder).
using PlanRehearsal = std::function<void(const ClusterSnapshot&, api::ControlPlaneStatus&, reconcile::Plan&)>;

struct ClusterSnapshot {
  Ref<api::Cluster> cluster;
  reconcile::ConnectionState connection;      // of connection_of(*cluster)
  reconcile::Sight sight;                     // of the same connection
  std::vector<Ref<api::MachineSet>> sets;     // those of this cluster
  std::vector<Ref<api::Machine>> machines;    // those of this cluster
  bool hosted_on = true;                      // whether this operator runs Hosted control planes; if not, `hosted` is empty
  HostedFacts hosted;                         // for a Hosted cluster
  std::optional<reconcile::Fact> rights;      // the last answer to rights_question (rights.hpp)
  std::optional<reconcile::Refused> refused;  // set if the guard refused the last permit
  bool fresh = true;                          // whether all caches are synced and live, so that an empty list proves that nothing is left
  WallTime now{};                             // whole seconds, because the API stores whole seconds
  std::optional<reconcile::Fact> admins_record{}, admins_binding{};  // the last answers to the questions of admins.hpp
  std::vector<Ref<api::MachinePackageVersion>> packages{};           // for a control plane on machines
  bool are_members_known = true;                                     // the caches of these, of sets, Machines and BackupTargets are live
  std::optional<reconcile::ObjectMeta> credentials{};  // of the Secret of its kubeconfig (credentials.hpp); nullopt: not known
  std::string renewal_failure{};                       // of the token in that Secret
  PlanRehearsal rehearse{};
  std::vector<api::PackageSlot> channel_addons{};  // the versions that may begin now
  MemberFacts members{};
};

}  // namespace endstate::cluster
