// Asks the catalog for a version that is lacking, from the installation's source.
#pragma once
#include "controllers/package/adding.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::package {

// The loop must watch Hosts and both kinds of package versions. `catalog` may be null.
Adding observe_adding(const reconcile::Snapshot& given, const Catalog& catalog, std::string_view lacking,
                      const std::vector<std::string>& needed_architectures = {});

}  // namespace endstate::package
