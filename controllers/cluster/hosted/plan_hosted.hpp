// plan_hosted decides what to do about the control plane of a Hosted Cluster. Pure; a part of plan() (plan.hpp).
//
// A control plane is created in this order. Each step starts when the previous one is done:
//   1. Services (certificates contain their addresses), NetworkPolicies, PodDisruptionBudgets, CAs and signing keys
//   2. certificates and kubeconfigs, once the status has recorded the CAs, and a load balancer that gives the endpoint has its address
//   3. etcd, then kube-apiserver, then kube-controller-manager and kube-scheduler
// From then on missing objects are created, manual changes reverted, certificates renewed, CAs replaced, and new versions released. A
// missing CA is never generated again (rotation.hpp). Besides that, snapshots of etcd are taken (controllers/cluster/etcd/snapshots.hpp),
// and its members are repaired (controllers/cluster/etcd/members.hpp).
//
// Creating objects needs no permit. An existing workload is changed only under one: ControlPlaneUpdate for a new version,
// ControlPlaneRollback for a rollback and to revert a manual change, and CertificateRotation for a mere restart.
#pragma once
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/hosted/children/found.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

inline constexpr std::chrono::milliseconds hosted_poll{10'000};  // the period of passes while something runs whose end no watch reports

struct HostedPlan {
  std::vector<reconcile::Action> actions;
  std::optional<reconcile::PermitRequest> permit;
  std::vector<reconcile::EventNote> events;
  v1alpha1::ControlPlaneStatus status;
  std::vector<v1alpha1::Release> history;
  v1alpha1::ClusterPhase phase{};
  HostedLine control_plane, certificates;
  std::optional<HostedLine> backed_up;  // nullopt if snapshots are disabled
  std::optional<HostedLine> space_low;  // of etcd; nullopt if its size is unknown
  std::optional<HostedLine> encrypted;  // nullopt if nothing is, or is to be
  std::string safeguards_off;           // which ones the flags of its package take away; empty: none
  std::string lacks_room;               // what is too small for the quota of etcd; empty: nothing
  std::vector<reconcile::Query> queries;
  std::optional<HostedProblem> problem;
  bool connect = false;
  std::optional<std::chrono::milliseconds> again;
  std::set<std::string, std::less<>> unsettled;  // components that are being changed, or aren't fully available
  bool differs = false;                          // whether an object is missing or isn't as the spec says, also while the Cluster is paused
};
HostedPlan plan_hosted(const HostedInput& input);  // requires facts.synced

// The next deletions, under a Teardown permit.
struct Teardown {
  std::vector<reconcile::Action> actions;
  std::optional<reconcile::PermitRequest> permit;
  std::string left;  // what still exists, for users; empty if everything is deleted
};
Teardown plan_teardown(const HostedInput& input);

}  // namespace endstate::cluster
