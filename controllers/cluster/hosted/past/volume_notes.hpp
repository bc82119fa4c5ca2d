// Annotations on the claims of etcd's volumes. These outlive the Cluster, its status and its workloads, and a backup of the data has them,
// so they say what the data belongs to (recall.hpp). Pure.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

using EtcdVolumes = std::vector<Ref<reconcile::PersistentVolumeClaim>>;
// Returns the volumes of etcd, without those that are deleted, or are about to be because their StatefulSet is gone.
EtcdVolumes lasting_volumes(const HostedFacts& facts, const Site& site);

struct VolumeNotes {
  std::string version;  // the last one with which the API server was healthy; empty: the volumes have no notes
  std::string rejected, network;
  std::int64_t members = 0, joining = 0, sized_for = 0;
};
VolumeNotes read_notes(const EtcdVolumes& volumes);
std::string network_text(const Site& site);

// Returns the writes that bring the notes up to date with the stored status. A control plane that is being created has none.
std::vector<reconcile::Action> write_notes(const HostedInput& input, const Site& site);

}  // namespace endstate::cluster
