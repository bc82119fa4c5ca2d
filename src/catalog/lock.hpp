// A lock is a YAML file with the addresses, checksums and digests of a release. Pure.
#pragma once
#include "src/catalog/sources.hpp"

namespace endstate {

std::string lock_text(const CatalogRelease& lock);
// Returns Code::invalid, and names the entry, unless the text is a complete lock. What it returns is safe in paths, manifests and commands.
reconcile::Result<CatalogRelease> read_lock(std::string_view text);
// Returns the lock with only the files of these architectures (none: all), or says which one it lacks.
reconcile::Result<CatalogRelease> narrowed(CatalogRelease lock, const std::vector<std::string>& archs);

// Finds the SHA-256 of the file `name` in a publisher's checksum file: a bare sum (Kubernetes), lines of sha256sum (containerd, CNI), or
// such lines within a signed message (runc). The signature isn't checked.
reconcile::Result<std::string> checksum_in(std::string_view text, std::string_view name);

}  // namespace endstate
