// Keeps a new Cluster from starting on the volumes and keys of a deleted one, unless it is told to. Pure.
#pragma once
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

// Returns whether the Secret of this name, without the Cluster's name in front, stays with the volumes.
bool is_lasting_key(std::string_view secret);

// Returns the message for a Cluster that finds these objects (like "secret/prod-ca"). `reuse` says how to start on them.
std::string retained_text(const std::string& name_space, const std::string& cluster, const std::vector<std::string>& objects,
                          const std::string& reuse);

bool is_made_for(const reconcile::Secret& key, const v1alpha1::Cluster& cluster);

// For a Cluster without a status. Returns nullopt if there is no such data, if the Cluster says that it wants it, or if the control
// plane still runs: then only the Cluster's object was lost. A Cluster that is restored from a backup has its status.
std::optional<HostedProblem> retained_data(const HostedInput& input);

}  // namespace endstate::cluster
