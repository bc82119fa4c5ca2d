// Finds out which files and images a version of Kubernetes stands for.
#pragma once
#include <ostream>

#include "src/kubectl/args/cluster_args.hpp"
#include "src/kubectl/versions/stored.hpp"

namespace endstate::kubectl {

// Returns the lock in the file of --lock, or else one from the publishers. `options` must be as checked_options() returns them.
Result<CatalogRelease> obtain_lock(const CatalogOptions& options, std::ostream& log);
// The same, compared with the mirror and the registry unless the options say not to.
Result<CatalogRelease> checked_lock(const CatalogOptions& options, std::ostream& log);
// Returns a stored release that has what the options say, the one named `preferred` first. Else it returns what `catalog add` would create.
Result<CatalogPackages> packages_for(const CatalogOptions& options, std::vector<StoredRelease> stored, const std::string& preferred,
                                     std::ostream& log);
// Prints an error of the options, the lock or the publishers, and returns its exit code.
int report_catalog_error(const reconcile::Error& error, std::ostream& err);

}  // namespace endstate::kubectl
