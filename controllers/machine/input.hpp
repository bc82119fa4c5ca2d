// The input of a Machine's plan, and the bounds of that plan. Plain data.
#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/cluster_info/info_pace.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/enrolment/installer.hpp"
#include "controllers/machine/drain_facts.hpp"
#include "controllers/machine/gate_pod.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine {

namespace api = endstate::v1alpha1;
using reconcile::Condition, reconcile::ConditionStatus, reconcile::Node, reconcile::Now, reconcile::Pod, reconcile::Ref, reconcile::Result,
    reconcile::Text, reconcile::WallTime;

// These are all bounds and waits that no object can set.

// A report of the agent counts for three renewals of its Lease, measured by our own clock, but within these limits.
inline constexpr std::chrono::seconds agent_fresh{180};
inline constexpr std::chrono::hours agent_longest{24};
inline constexpr std::chrono::seconds default_timeout{1800};  // for an operation, from its grant
inline constexpr std::chrono::seconds close_after{30};        // an open node is closed when a gate has been False for this long
inline constexpr std::chrono::seconds abandon_after{900};     // a deleted machine is given up if its Cluster is gone, or deleted unseen
inline constexpr std::chrono::seconds sight_settle{90};       // nothing is late for this long after a blind gap: hosts must report first
// A business cluster that can't be seen is reported by its machines after blind_settle (after link_settle by machines that never were in
// service), and then by blind_writes machines a second, spread by the machine's key.
inline constexpr std::chrono::seconds blind_settle{300}, link_settle{30};
inline constexpr std::int64_t blind_writes{10};
inline constexpr std::chrono::seconds evidence_age{5};  // an older answer is no evidence (Evidence) any more, and is read again
inline constexpr std::chrono::seconds reopen_wait{30};  // between two looks at something whose change wakes no key
inline constexpr std::chrono::milliseconds progress_settle{5'000};
inline constexpr std::chrono::milliseconds refusal_settle{1'000};
inline constexpr std::size_t evictions_a_pass = 50;
inline constexpr std::string_view heartbeat_query = "heartbeat";  // Query::id
inline constexpr std::size_t max_conditions = 64;                 // the bound of the CRD
inline constexpr std::string_view kubelet_query = "kubelet";      // Query::id: the kubelet's Lease
inline constexpr std::chrono::seconds kubelet_look{40};           // between two reads of it
inline constexpr std::size_t kubelet_reads = 5;                   // of all kubelets of a cluster, in a second
inline constexpr std::string_view renewal_query = "renewal";      // Query::id: the kubelet's Lease, after an update

inline constexpr std::string_view validation_job_query = "validation/";  // Query::id, with the name of the Job

struct Package {  // a package slot of the spec
  Text slot, name;
  Ref<api::MachinePackageVersion> version;  // null if there is none of that name
  // The other versions that this one replaces: the assigned one, and the one that the host reports, which is another after a failed update.
  // Null: such a version is gone.
  std::vector<Ref<api::MachinePackageVersionSpec>> replaces{};
  std::vector<Ref<api::MachinePackageVersion>> on_host{};  // of the slot kubeadm: what the host has, or is installing
};
struct Installed {  // a package that the host has
  Text slot;
  api::PackageIdentity identity;
  Ref<api::MachinePackageVersion> version;  // null if there is none of that name any more
};
struct ExternalConditions {  // from a condition ConfigMap
  Text config_map;
  Result<std::vector<Condition>> conditions = std::vector<Condition>();
};
template <class T>
using Listed = std::optional<Result<std::vector<Ref<T>>>>;  // the answer to a list; nullopt if there is no recent one
// Counts the machines of the cluster that have been in service and have no operation in progress.
struct ClusterHealth {
  std::size_t in_service = 0, ill = 0;  // ill: those of them that are out of service
};

// Evidence tells whether the caches have the newest state of all that an order of the machine's Repair depends on: its Node, the Lease and
// the report of its agent, and the Repair. A watch can be minutes late without being silent, and then a machine that seems ill may be well.
// So these objects are read just before an order begins, and again after evidence_age if something still holds it.
struct Evidence {
  std::vector<reconcile::Query> queries{};  // they read the objects
  bool was_read = false;                    // all of them, a moment ago
  std::string problem{};                    // if they were read: why the caches can't be relied on now; empty: they can
};

// The Lease of a kubelet, in kube-node-lease. It is read only if there is a reason for doubt: 10,000 kubelets renew 1,000 of them a second,
// which would be too much to watch.
struct KubeletLease {
  WallTime renewed{};       // by the host's clock: only to be compared with itself
  bool is_expired = false;  // it hasn't changed for twice as long as it is valid, by our clock
};

// MachineRemains are what a Machine that is gone left behind: an assignment that was released, and whose host has reported its wipe only
// now. The Node and the assignment are deleted, and the Host may be claimed again. An assignment that is still Active is released if its
// Host was freed without a wipe while the cluster couldn't be seen. In all other cases it isn't touched: a missing Machine alone never
// wipes a host.
struct MachineRemains {
  reconcile::Key cluster;  // in the Machine's namespace; its connection is in sight
  std::string connection;
  Ref<api::HostAssignment> assignment;
  Ref<api::Host> host;  // of that namespace, with the assignment's name as uid; null if it is gone
  Ref<Node> node;
  Ref<api::Machine> successor{};                   // the Machine that has claimed that Host since; null if none has
  std::optional<reconcile::Fact> local_volumes{};  // the answer to remains_query(), unless it is too old
};

// Query::id of the local volumes of the host that has this assignment.
inline std::string remains_query(const api::HostAssignment& a) { return "volumes-of-" + a.metadata.name.str(); }

// Query::id of the pods of a Node that is drained for a maintenance. An answer from before the last edit of the Host has another one.
inline std::string maintenance_query(const api::Host& host) { return "pods-at-" + std::to_string(host.metadata.generation.value_or(0)); }

struct MachineInput {
  Now now;
  Ref<api::Machine> machine;  // never null
  Ref<api::Cluster> cluster;  // null if it doesn't exist
  Ref<api::MachineSet> set;   // the managing owner; null if there is none, or it doesn't exist
  std::string connection;     // of the cluster

  reconcile::Sight sight{.seen = true};  // of that connection
  std::vector<api::BlindGap> gaps;       // when the cluster couldn't be seen, until now (common/elapsed.hpp)
  std::string blind_message;             // why it can't be seen now, for people

  // The Host that is claimed for this machine. There can be more than one after a lost reply.
  Ref<api::Host> host;
  std::vector<Ref<api::Host>> more_hosts;
  Ref<api::Host> twin;         // while its address isn't the one in the status: another Host that has it, and is enrolled or claimed
  Ref<api::Host> former_host;  // if no Host is claimed: the one that status.hostRef or the assignment names; null if that is gone, too
  Ref<api::Host> candidate;    // the Host to claim next (host_pool.hpp, or spec.hostName), or null
  std::string no_candidate;    // why there is no candidate
  Text lost_member{};          // for a member without a host: the Node of a former one that keeps_vote()
  Ref<api::Host> namesake;     // without a candidate: a Host that names this Machine by another uid, as after a restored backup
  // The assignment that is named by the Host's uid, whichever machine it is for. Without a Host it is found by the machine's uid.
  Ref<api::HostAssignment> assignment;
  bool assignment_has_machine = false;              // the Machine for which it was made exists; read only for a deletion
  Ref<Node> node;                                   // has the name of the Host
  std::optional<api::OwnedNodeParts> owned_before;  // the annotation in which an older version kept the record, decoded
  // How long ago the agent renewed its Lease, or the cluster came into sight if that was later; nullopt if there is no Lease. After
  // agent_lasts, which is the time of three renewals, the agent counts as silent.
  std::optional<std::chrono::nanoseconds> agent_silence;
  std::chrono::seconds agent_lasts = agent_fresh;
  std::optional<KubeletLease> kubelet_lease;  // from kubelet_query; nullopt: not known
  // For how long renewal_query hasn't shown a renewal since the agent's last report of a package. nullopt: it has, or there is no Lease
  // that the operator may read.
  std::optional<std::chrono::nanoseconds> kubelet_unheard;

  // How the host should reach the cluster; null if that isn't known now, or if it is the meta cluster. The fields after it are set only
  // while the host does it another way.
  std::shared_ptr<const api::ClusterInfo> cluster_info;
  std::optional<api::ClusterInfo> info_before;  // what the host had before the change that is in progress
  InfoPace info_pace;
  bool host_lost = false;             // the host has been silent for a day
  std::optional<WallTime> heartbeat;  // the kubelet's last one, from heartbeat_query

  std::vector<Package> packages;  // in the order of spec.packages
  // By the report of an agent that ignores its assignment, else by the Machine's status. Read only if the assignment may be lost or old.
  std::vector<Installed> installed;
  std::vector<ExternalConditions> external;
  std::vector<Ref<GatePod>> gate_pods;  // on the machine's Node, if their watch is up to date
  // For a drain of its Node (drain_facts.hpp): the pods from the API server's watch cache, and from etcd; the volumes that are attached;
  // how many pods of one controller (by its uid) came back during this drain and were evicted again.
  Listed<DrainPod> pods, pods_now;
  Listed<Attachment> volumes;
  std::optional<Result<AttachedTo>> node_volumes;  // instead of `volumes`, if the cluster has too many to list them
  std::map<Text, std::size_t> evicted_again;
  std::optional<reconcile::Fact> local_volumes;  // a recent answer to local_volumes_query
  ClusterHealth health;
  std::optional<api::BlockedBy> undone;          // its Cluster's channel has taken back what its spec asks for
  bool is_among_last = false;                    // it is being deleted, and so are all other machines of its cluster
  Ref<api::Repair> repair;                       // the open one of this Machine (common/repairs.hpp); null: none
  std::vector<Ref<api::RepairPolicy>> policies;  // of its namespace
  Evidence evidence;                             // only while there is one
  enrolment::InstallerFacts installer;           // while its Host's installer carries out an order
  std::map<std::string, Result<reconcile::Job>, std::less<>> validation_jobs;  // the answer to validation_job_query, by the Job's name
  // The alerts that fire for it, as signs. Stored ones are among them as long as their source hasn't answered to this process.
  std::vector<api::MachineSign> alerts;
  std::vector<MachineRemains> remains;  // of an earlier Machine with the same name

  std::vector<reconcile::Outcome> failures;  // of the last pass
  // How long ago the API server refused a write to the Node, or an eviction; nullopt if that was long ago, or in an earlier process.
  std::optional<std::chrono::nanoseconds> node_refused, eviction_refused;
  bool node_denied = false;  // it has objected to what the write to the Node says, and wasn't just busy
  std::optional<reconcile::Refused> refused;
  reconcile::MonoTime refused_at{};
};

}  // namespace endstate::machine
