// Reads what the upkeep of a control plane on machines needs (members/upkeep.hpp).
#pragma once
#include "controllers/cluster/snapshot.hpp"

namespace endstate::cluster {

using MakeEtcdJob = std::function<ChildObject(const api::Cluster&, const JobSketch&, const std::string& url)>;

// With `make_job`, the loop of BackupTargets must run: it watches the Jobs and their pods.
void read_member_upkeep(const reconcile::Snapshot& given, const MakeEtcdJob& make_job, ClusterSnapshot& s);
std::vector<StaticEtcd> read_static_etcd(const std::string& pod_list);

}  // namespace endstate::cluster
