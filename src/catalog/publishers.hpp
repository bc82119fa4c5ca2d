// Asks the publishers of a release, or the mirror and the registry that stand for them, for its checksums, digests and files. Errors say
// what to do. `options` must be as checked_options() returns them, and progress goes to `log`.
#pragma once
#include <filesystem>
#include <ostream>

#include "src/catalog/sources.hpp"

namespace endstate {

// Reads the checksums and digests of options.version.
reconcile::Result<CatalogRelease> make_lock(const CatalogOptions& options, std::ostream& log);

// Downloads each file from the mirror, if there is one, and fails with a line for each that is missing or differs from the lock. With a
// lock from a file, it also looks for each digest in the registry, if there is one; if that doesn't let us in, only `log` says so.
reconcile::Result<void> check_copies(const CatalogRelease& lock, const CatalogOptions& options, std::ostream& log);

// Saves the files and their checksum files below `folder` as a mirror has them. A file gets its name only after it was verified, and one
// that is there already is kept.
reconcile::Result<void> save_files(const CatalogRelease& lock, const CatalogOptions& options, const std::filesystem::path& folder,
                                   std::ostream& log);

// Returns the URL for an anonymous token, or "" if the header WWW-Authenticate offers none (the distribution project's token
// authentication). Pure.
std::string token_url(std::string_view challenge);

}  // namespace endstate
