// A ClusterPackageVersion from Git brings its MachinePackageVersions in the annotation endstate.dev/bundled-packages.
#pragma once
#include "controllers/model/catalog.hpp"
#include "controllers/package/plan.hpp"

namespace endstate::package {

// Notes those that the version's annotation endstate.dev/machine-packages names, and that aren't stored. Pure.
void read_bundle(const StoredPackages& stored, PackageSnapshot& s);

}  // namespace endstate::package
