// Keeps what earlier versions of endstate gave to running clusters, so that an upgrade of endstate doesn't disrupt them. Pure.
//
// Pods       A changed pod template isn't rolled out by itself: a workload keeps the former one until a release or an edit of `placement`
//            replaces its pods anyway. From then on it has the present one, also if that release is rolled back.
// API server Its former template lacks the capability that Kubernetes' image needs, and lets it write the endpoints of the Service
//            `kubernetes`. It is kept in the same way, until a release replaces the pods or the Cluster gets a tunnel or
//            endpoint.addresses. API servers that never became ready have nothing to keep.
// etcd       New members must not share a node. Existing ones may continue to, if their StatefulSet allows it and the Cluster doesn't set
//            etcdAntiAffinity.
// Admission  An API server whose package's --enable-admission-plugins has replaced NodeRestriction gets that back with its next release.
// Signing    A controller manager that signs for 7 days does so until its next release.
// Egress     The API servers of new Clusters may only connect to what they need. A former NetworkPolicy that allows any connection remains
//            until a user deletes it; then the new one is created.
// Admin      A kubeconfig in the group system:masters stays in it until a user deletes its Secret.
#pragma once
#include "controllers/cluster/hosted/children/children.hpp"
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

bool has_former_pods(const reconcile::Workload& there);
bool has_former_admission(const reconcile::Workload& api_server);
// Sets Site::former_egress if the existing NetworkPolicy allows any connection.
void keep_egress(const HostedFacts& facts, Site& site);
void keep_masters(std::vector<WantedLeaf>& wanted, const std::map<std::string, LeafState, std::less<>>& leaves);
// Returns the wanted workload, given the existing one (null if there is none).
ChildObject workload_after(Site site, ControlPlanePart part, const PartVersion& version, const reconcile::Workload* there);

}  // namespace endstate::cluster
