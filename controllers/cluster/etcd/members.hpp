// plan_members decides what to do about single members of a Hosted cluster's etcd. Pure.
//
// Starting      A member with an empty volume can start only if its pod has an annotation (the value of --initial-cluster). The pod gets it
//               only while the cluster is being created, and when the member was added again. Otherwise the member stops at once and
//               reports that, so an etcd that has lost its data neither starts empty nor votes about data that it has forgotten. A member
//               with data needs no annotation.
// Replacement   A member that reports lost data is removed, added as a learner, allowed to start, and promoted when it has caught up. Each
//               step is a Job with etcdctl, based on a recent `member list`. This happens only if more than half of all members are ready,
//               and only after that report: a member that is missing, slow or broken in another way isn't touched.
//               A local volume whose Node was deleted is deleted, too, which leads to that report. So is the volume of a
//               learner that doesn't catch up. A pod without data that has crashed for long is evicted when its member is added.
// Growth        A joining member (growth.hpp) is added in the same way. It counts when `member list` shows its vote.
// Size          see space.hpp.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>

#include "controllers/cluster/etcd/input.hpp"

namespace endstate::cluster {

inline constexpr std::chrono::minutes learner_patience{8};  // from its addition
inline constexpr std::chrono::seconds member_retry{20};     // the delay after a failed Job
inline constexpr std::chrono::seconds member_unready{90};   // a running member is examined if it isn't ready for this long

MembersPlan plan_members(const MembersInput& input);

// Returns the pod of the i-th member, or null if there is none.
const reconcile::Pod* member_pod(const Site& site, const HostedFacts& facts, std::int64_t i);
const reconcile::PersistentVolumeClaim* member_volume(const Site& site, const HostedFacts& facts, std::int64_t i);  // the same
bool is_ready(const reconcile::Pod& pod);
bool lacks_data(const reconcile::Pod& pod);       // it doesn't run, and has reported that it has no data
bool has_lacked_data(const reconcile::Pod& pod);  // its last run has ended with that report; it may run again
std::optional<std::int64_t> ready_member(const Site& site, const HostedFacts& facts);  // returns the first one
// Returns a guarded eviction of exactly this pod (by its uid). It respects PodDisruptionBudgets.
reconcile::Action evict(const reconcile::Pod& pod, std::string why);

// Returns whether a change of etcd's StatefulSet must wait because a member is down. The restart of another one could cost the quorum: the
// controller of the StatefulSet doesn't check that, and replaces the last member first (k8s.io/kubernetes pkg/controller/statefulset,
// updateStatefulSet). And a release would fail because of a member that was down before.
// Returns false if the change may be what etcd needs: if it has no quorum, if the last change of its pods isn't complete, or if new pods
// may give a member the node, the image or the memory that it lacks.
bool must_wait_for_members(const Site& site, const HostedFacts& facts, const reconcile::Workload& etcd, const ChildObject& wanted);

}  // namespace endstate::cluster
