// The command `catalog`.
#pragma once
#include <ostream>

#include "src/kubectl/args/cluster_args.hpp"
#include "src/kubectl/versions/stored.hpp"

namespace endstate::kubectl {

bool needs_cluster(const CatalogArgs& args);
// Returns the exit code. `client` may be null unless needs_cluster().
int run_catalog(Client* client, const CatalogArgs& args, std::ostream& out, std::ostream& err);

// Returns the shell commands that carry the images of a lock through `folder` into another registry, with the same digests. Pure.
std::string skopeo_commands(const CatalogRelease& lock, const std::string& registry, const std::string& folder);

}  // namespace endstate::kubectl
