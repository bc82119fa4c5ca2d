// A copy of a cluster is an etcd and an API server that run on one of its backups, and that listen only inside their pod. Drills,
// rehearsals, exercises and `backup open` have one. Pure.
#pragma once
#include "controllers/backup/pods.hpp"

namespace endstate::backup {

struct CopyOrder {
  const JobOptions& options;
  v1alpha1::Components components;  // only the images are used
  std::string service_range;
  Object opening;  // the step that leaves the keys, and the snapshot if there is one
  bool has_snapshot = true;
  std::vector<reconcile::Text> flags{};  // of the API server; they replace those of the same name
};
// Returns the containers that come before the pod's last one.
Object copy_steps(const CopyOrder& order);

}  // namespace endstate::backup
