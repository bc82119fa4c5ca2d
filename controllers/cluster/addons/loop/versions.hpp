// Collects the AddonVersions that are in force in a Cluster, with their Secrets, and turns them into manifests.
#pragma once
#include "controllers/cluster/addons/reader/manifest.hpp"
#include "controllers/cluster/addons/snapshot.hpp"

namespace endstate::addons {

struct VersionInForce {
  api::ClusterAddon settings;
  Ref<api::AddonVersion> version{};
  std::string secret{};  // as JSON
  std::string waits{}, error{};

  bool is_same(const VersionInForce& other) const;
  AddonManifest manifest() const;  // on a worker: it may take a while
};

// Adds the queries for their Secrets to the snapshot.
std::vector<VersionInForce> versions_in_force(const reconcile::Snapshot& given, AddonsSnapshot& s);

}  // namespace endstate::addons
