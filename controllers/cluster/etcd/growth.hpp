// A Hosted cluster's etcd grows when its spec is given more members. Pure.
//
// 1. The new members are prepared: they get Services and their names in etcd's certificates, and the members restart with their addresses.
// 2. Their pods are created. Each proves that it has a node, a volume and its image, by reporting that it has no data.
// 3. The status counts them as joining. Until then etcd knows nothing of them, so the edit can be taken back, and a release goes first.
// 4. One after the other is added as a learner and promoted (members.hpp). Two voters tolerate no failure, which is why the first waits
//    for the last one's proof.
// 5. The other parts get their addresses.
#pragma once
#include <chrono>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::cluster {

inline constexpr std::chrono::minutes joining_patience{15};  // then a member that hasn't joined counts as missing

// Sets the numbers of members in the site. The notes on the volumes count if the status is older, or was lost.
void count_members(const HostedInput& input, Site& site);
void record_members(const HostedInput& input, const Site& site, v1alpha1::ControlPlaneStatus& status);

// Returns etcd's StatefulSet with pods for the prepared members, too.
ChildObject with_prepared_pods(ChildObject etcd, const Site& site);
// Joining members use up etcd's PodDisruptionBudget. So meanwhile it leaves out the pods without a vote or without data, which members.hpp
// evicts. Any other child is returned as it is.
ChildObject with_room_for_evictions(ChildObject child, const HostedInput& input, const Site& site);
// Step 3, if the members are ready and all prepared pods have reported. Not during a restore, which has counted the members.
void begin_joining(const HostedInput& input, const Site& site, v1alpha1::EtcdStatus& status);

// For users; empty if etcd has the members that the spec asks for.
std::string growth_text(const HostedInput& input, const Site& site);

}  // namespace endstate::cluster
