// MachineSetSnapshot is everything that the plan of a MachineSet knows. It is immutable, and observe (loop/loop.cpp) fills it.
#pragma once
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/guard/schedule/schedule.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/metric_source/metric_answer.hpp"
#include "controllers/model/control_plane.hpp"
#include "reconcile/cache/sight.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::machine_set {

using reconcile::Ref, reconcile::Text, reconcile::WallTime;
namespace api = endstate::v1alpha1;

inline constexpr std::size_t max_actions = 100;  // of one pass, so that a large change of one set doesn't hold up other keys
// The most deletions that a set has under way at once. A deletion can't be undone. If `replicas: 0` was a mistake, the bound saves the
// machines that aren't being deleted yet.
inline constexpr std::int64_t max_deleting = 100;

// A ControllerRevision of the set, decoded. `canonical` is the encoding of its template.
struct Revision {
  Text hash, name, uid, resource_version;  // labels and the status use the hash; the name is <set>-<hash>
  std::int64_t number = 0;
  api::MachineTemplate template_;
  std::string canonical;
  bool owned = true;  // has an owner reference to the set; false: only its label names the set
  // What was decided about it (settings/record.hpp).
  std::int64_t completion = 0;  // the highest one is the current revision; 0: it never was
  std::optional<api::RejectedRevision> rejection{};
};

struct ClusterFacts {
  bool found = false, deleting = false, paused = false;
  std::string waits_for;                 // why a Hosted cluster can't take machines yet; empty: it can
  std::string connection{};              // of the business cluster: where probes run
  reconcile::Sight sight{.seen = true};  // whether that connection works
  std::vector<api::BlindGap> gaps{};     // the times when it couldn't be seen, until now (common/elapsed.hpp)
  api::ConditionStatus ready{};
  Text why_not_ready{}, version{};       // version: of its oldest API server; empty: not known yet
  bool break_glass = false;              // a user has lifted some limits of its budgets
  std::vector<api::Suspect> suspects{};  // groups of machines that broke together
  bool is_upgrading = false;             // a release of its control plane is under way, and new kubelets wait for its end
  Text member_set{};                     // the set whose machines run its control plane, if there is one
  ControlPlaneState control_plane{};
  std::optional<Text> cleared_kubeadm{};  // which the members may get now; nullopt: a preview, which doesn't wait for that
  std::optional<api::BlockedBy> blocked_by{};
  bool is_forced = false;             // a user has forced the deletion of its machines
  bool takes_machines_along = false;  // it is being deleted, and none of its machines is to be kept
};

// Who wrote the template last, and when: the field manager that the API server recorded.
struct Editor {
  Text manager;
  WallTime time{};
};

// What the Cluster's ReleaseChannel means for a set with packages that say fromChannel (channel/channel.hpp).
struct ChannelFacts {
  std::vector<api::PackageSlot> packages;  // the versions that stand for fromChannel
  std::optional<Problem> unknown;          // a version isn't known, so the set can do nothing
  std::optional<Problem> unsubscribed;     // why some of them aren't from a present turn
  std::optional<Problem> hold;             // why no further machine may get them now
  Text release;                            // for people: "release 2027-01-a of ReleaseChannel stable"
  WallTime turn_start{};                   // of a turn that lasts
  WallTime given_time{};                   // of its first attempt, also if it has ended
  bool goes_back = false;                  // the turn is a rollback, and lasts
};

// The same for a set whose template is edited for a release's number.
struct NumberFacts {
  std::optional<Problem> hold;   // why no further machine may get another version now
  std::optional<Editor> editor;  // while the turn lasts
  WallTime retry_start{};        // of a turn that lasts, is no rollback, and has its number in the template
};

// What the guard would decide by.
struct SetBudgets {
  std::vector<Ref<api::ChangeBudget>> budgets;       // that select the cluster, by name
  std::vector<guard::ZoneFacts> zones;               // of all zones that their schedules name
  Ref<api::GuardLedger> ledger;                      // null: the cluster has no account yet
  std::vector<Ref<api::Machine>> cluster_machines;   // all of the cluster
  std::vector<Ref<api::MachineSet>> cluster_sets{};  // the same
};

// What only the pre-flight (checks/preflight.hpp) needs. It is gathered only while a pre-flight is near.
struct ArtifactAnswer {
  int status = 0;  // 0: none came, and `error` says why
  std::string error;
  std::string location{};  // of a redirect
};
struct MachineHost {
  Text revision;  // of the machine's label
  Ref<api::Host> host;
  Ref<api::HostAssignment> assignment{};  // with the report of its agent; null: not known
};
struct PreflightInput : SetBudgets {
  std::vector<Ref<api::MachinePackageVersion>> packages;       // that the template names and that exist
  std::map<std::string, ArtifactAnswer, std::less<>> answers;  // by Query::id
  std::vector<MachineHost> hosts;                              // of machines that aren't being deleted
  bool known = true;                                           // false: a cache is not filled yet
};

// What is known of a probe's Job. If there is neither a job nor an error, it doesn't exist.
struct JobSeen {
  std::optional<reconcile::Job> job;
  std::optional<reconcile::Error> error;
  std::optional<std::vector<reconcile::Pod>> pods{};  // nullopt: not asked for yet, or they can't be read
  std::vector<std::string> failed_creates{};          // why no pod could be created: the API server's messages (events of the Job)
};

// A write of a Machine that the API server refused in the last pass, and its message.
struct RefusedMachineWrite {
  reconcile::Verb verb{};
  Text name;
  std::string message;
};

inline constexpr std::size_t max_waves = 32;  // the longest chain of waiting sets in which a ring is looked for

// Returns the set that `after` waits for, the one that this waits for, and so on. The chain ends before a set that is in it already, is
// `set` itself or doesn't exist. `find` returns the namespace's set of a name, or null.
template <class Find>
std::vector<Ref<api::MachineSet>> chain_after(const api::MachineSet& set, const Ref<api::MachineSet>& after, const Find& find) {
  std::vector<Ref<api::MachineSet>> out;
  for (auto at = after; at && at->spec.rollout.after && out.size() < max_waves; at = out.back()) {
    const auto& name = at->spec.rollout.after->name;
    bool seen = name == set.metadata.name || name == after->metadata.name;
    for (const auto& other : out) seen = seen || name == other->metadata.name;
    auto next = seen ? Ref<api::MachineSet>() : find(name);
    if (!next) break;
    out.push_back(std::move(next));
  }
  return out;
}

// The volumes on the disks of nodes (consent/local_volumes.hpp).
struct LocalVolumes {
  std::map<Text, std::string> claims;  // by the name of the Node: one of its claims
  std::string unknown{};               // why they aren't known; empty: they are
  bool is_answered = true;
};

struct MachineSetSnapshot {
  Ref<api::MachineSet> set;
  ClusterFacts cluster;
  std::optional<ChannelFacts> channel;      // nullopt: no package says fromChannel
  std::optional<NumberFacts> number;        // nullopt: no release gives it one
  std::vector<Ref<api::Machine>> machines;  // whose controller is this set (by uid); by key
  std::set<Text> installed;                 // the uids of those that lack a status, although their Host has done its work
  std::vector<Revision> revisions;          // labelled with the set's uid
  std::vector<Ref<api::Machine>> orphans;   // without an owner, and the set may adopt them (adoption.hpp)
  std::vector<Ref<reconcile::ControllerRevision>> orphan_revisions;  // left behind by a deleted set of this name, and readable
  bool may_adopt = false;                                 // since then the API server has confirmed that the set exists and stays
  Ref<api::MachineSet> after;                             // the set that spec.rollout.after names; null: none, or it doesn't exist
  std::vector<Ref<api::MachineSet>> after_that;           // the sets that this one waits for, as chain_after returns them
  std::optional<PreflightInput> preflight;                // nullopt: none was near when this was made
  std::optional<SetBudgets> budgets;                      // nullopt: the set deletes no machine now
  std::optional<LocalVolumes> volumes;                    // nullopt: the same
  std::vector<Ref<api::RepairPolicy>> policies;           // of the namespace: their rules say which signs are faults
  std::optional<Editor> editor;                           // asked for when a change begins; nullopt: not known
  std::vector<Text> unknown_packages;                     // MachinePackageVersions that the template names and that don't exist
  std::vector<Ref<api::MachinePackageVersion>> packages;  // all, if machines may have to be created
  std::vector<Text> free_names;                           // for new machines, in order; at least as many as are missing, or max_actions
  std::optional<std::int64_t> next_ordinal;               // for the status (names.hpp)
  std::vector<Text> taken_revision_names;                 // ControllerRevisions that exist and aren't the set's
  std::vector<Ref<api::MetricSource>> metric_sources;     // that the steps' checks name, as far as they exist
  std::map<std::string, metrics::MetricAnswer, std::less<>> answers;  // of the metric sources to the checks, by Query::id
  std::map<std::string, JobSeen, std::less<>> jobs;                   // of the probes, by Query::id
  std::map<std::string, reconcile::Error, std::less<>> refused_jobs;  // why the last creation of a Job failed, by its name
  std::vector<RefusedMachineWrite> refused;                           // of the last pass
  std::optional<std::string> refused_revision;                        // why the template can't be recorded
  bool fresh = true;            // every cache is synced and its watch is live, so an object that isn't in it doesn't exist
  bool caught_up = true;        // the cache has everything that the old leader wrote to the machines (rollout/catch_up.hpp)
  bool writes_settings = true;  // false in a preview, which simulates only what takes time
  WallTime now{};               // whole seconds, as the API keeps them: a status with finer times would never equal what is read back

  // Returns how long ago `start` was, without the times when the cluster couldn't be seen. All deadlines and pauses of a set use it.
  std::chrono::seconds since(WallTime start) const {
    return std::chrono::duration_cast<std::chrono::seconds>(elapsed(start, now, cluster.gaps));
  }
};

}  // namespace endstate::machine_set
