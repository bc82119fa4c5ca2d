// Collects the AddonVersions that are in force in a Cluster, with their Secrets, and turns them into manifests.
#pragma once
#include "controllers/cluster/addons/reader/manifest.hpp"
#include "controllers/cluster/addons/snapshot.hpp"

namespace endstate::addons {

struct VersionInForce {
  api::ClusterAddon settings;
  Ref<api::AddonVersion> version{};
  std::string secret{}, secret_values{};  // from the Secrets of the version and of the Cluster
  std::string waits{}, error{};
  std::vector<VersionInForce> former{};  // at most one, as ParsedAddon::former

  bool is_same(const VersionInForce& other) const;
  // On a worker, because they may take a while:
  AddonManifest manifest() const;
  void complete(ParsedAddon& parsed, Kinds& kinds, const AddonVariables& variables) const;  // what its manifest doesn't say
};

// Adds the queries for their Secrets to the snapshot.
std::vector<VersionInForce> versions_in_force(const reconcile::Snapshot& given, AddonsSnapshot& s);

}  // namespace endstate::addons
