// The input of a Hosted control plane's plans (HostedFacts, HostedInput), and what each part of them reports (HostedLine, HostedProblem).
// Pure data.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "apis/v1alpha1/restore.hpp"
#include "controllers/cluster/hosted/children/child.hpp"
#include "controllers/cluster/hosted/children/hosted_network.hpp"
#include "controllers/model/backups.hpp"
#include "controllers/pki/encryption.hpp"
#include "controllers/pki/rotation.hpp"
#include "controllers/pki/rotation_audience.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::cluster {

using reconcile::Ref;

// A write of the last pass that the API server refused.
struct RefusedChildWrite {
  const reconcile::Resource* resource = nullptr;
  std::string name, message;
};

// What a Cluster's authentication or audit refers to.
struct SettingsSource {
  std::string problem{};               // why it can't be used
  std::string text{};                  // as JSON; of a Secret only its hash
  std::vector<std::string> servers{};  // that a Secret names
};

// What is known about the objects that must be encrypted again (server/rewrite.hpp).
struct RewriteFacts {
  std::map<std::string, reconcile::Result<std::vector<std::string>>, std::less<>> lists{};  // sorted names, by the id of their query
  std::set<std::string, std::less<>> done{};                                                // marks of writes
  std::string failure{};                                                                    // of a write of the last pass
};

// What the meta cluster has of a control plane. Secrets are read by the loop: here are only facts about them.
struct HostedFacts {
  bool synced = false;  // every cache of these kinds has synced: what isn't here doesn't exist
  std::map<std::string, Ref<v1alpha1::ClusterPackageVersion>, std::less<>> packages;
  std::vector<ChildObject> children;                                   // all but workloads and Secrets
  std::map<std::string, reconcile::Workload, std::less<>> workloads;   // by name
  std::map<std::string, Ref<reconcile::Secret>, std::less<>> secrets;  // by name without the cluster's
  std::array<CaState, std::size(all_cas)> cas;
  SigningKeysState signing_keys;
  std::map<std::string, LeafState, std::less<>> leaves;
  std::vector<Ref<reconcile::Job>> jobs;
  std::vector<Ref<reconcile::Pod>> pods;
  std::map<std::string, std::string, std::less<>> logs;  // of Jobs' steps (job_facts.hpp), by the id of their query
  HostedNetwork network;                                 // the operator's flags
  std::vector<reconcile::LoadBalancerIngress> balancer;  // the addresses of its load balancer
  std::string endpoint_holder;                           // site.hpp
  std::vector<RefusedChildWrite> refused_writes;
  std::set<std::string, std::less<>> applied;              // marks of applies that succeeded (child_fit.hpp)
  std::map<std::string, std::string, std::less<>> events;  // lists of Events, by the id of their query
  bool nodes_known = false;                                // of the business cluster, looked at only while another version is wanted
  std::vector<Ref<reconcile::Node>> nodes;
  std::optional<ClusterUsers> users;                              // absent: not needed now, or not known
  std::optional<std::vector<LegacyToken>> tokens;                 // the same
  std::vector<std::string> taken_secrets;                         // names of existing Secrets that it needs, but that belong to others
  std::vector<Ref<reconcile::PersistentVolumeClaim>> volumes{};   // all but that of the snapshots
  std::map<std::string, SettingsSource, std::less<>> settings{};  // by the id of their query; absent: there is no answer yet
  std::optional<EncryptionState> encryption{};                    // absent: its Secret is missing, or can't be read
  RewriteFacts rewrite{};
  std::vector<Ref<reconcile::PersistentVolumeClaim>> lost_volumes{};  // those on the disk of a Node that was deleted
  Ref<reconcile::PersistentVolumeClaim> lost_snapshots{};             // the same, of the snapshots, until it is gone
  backup::BackupCover backups{};                                      // also of an External Cluster
  Ref<v1alpha1::ClusterRestore> restore{};                            // the one that runs; null: none
};

// Returns whether a restore decides which parts run. Nothing else is changed in the meantime.
inline bool is_held_by_restore(const HostedFacts& facts) {
  return facts.restore && facts.restore->status.phase > v1alpha1::RestorePhase::filling;
}

struct HostedInput {
  const v1alpha1::Cluster& cluster;
  const HostedFacts& facts;
  bool paused = false;
  reconcile::ConnectionState connection{};  // the operator's own
  WallTime now{};
};

// The content of a condition.
struct HostedLine {
  reconcile::ConditionStatus status{};
  std::string_view reason;
  std::string message;
};
struct HostedProblem {
  std::string_view reason;
  std::string kind, name, message;
  bool serious = true;  // the Cluster isn't Ready because of it
};

}  // namespace endstate::cluster
