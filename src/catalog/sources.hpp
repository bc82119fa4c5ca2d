// The files and images that belong to a release of Kubernetes, and their addresses at the publishers, in a mirror and in a registry. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"
#include "src/catalog/options.hpp"

namespace endstate {

struct CatalogFile {
  std::string key, version, arch, url, checksum_url;
  std::string sha256{};
  friend bool operator==(const CatalogFile&, const CatalogFile&) = default;
};
struct CatalogImage {
  std::string key;
  std::string reference;  // ORIGIN/PATH:TAG
  std::string digest{};   // sha256:...
  friend bool operator==(const CatalogImage&, const CatalogImage&) = default;
};
// The addresses are always those of the publishers. It is a lock when all checksums and digests are filled in.
struct CatalogRelease {
  std::string kubernetes;  // v1.34.3
  std::vector<CatalogFile> files;
  std::vector<CatalogImage> images;
  friend bool operator==(const CatalogRelease&, const CatalogRelease&) = default;
};

// Returns "v1.34.3" for that text or "1.34.3", or says why the catalog has no such version.
reconcile::Result<std::string> catalog_version(std::string_view text);
// Returns the options in one spelling (version, sorted architectures, no slash at the end of an address), or says which one is wrong.
reconcile::Result<CatalogOptions> checked_options(CatalogOptions options);
// `version` and `archs` must be as checked_options() returns them. No architecture means amd64.
CatalogRelease catalog_sources(const std::string& version, const std::vector<std::string>& archs, const std::vector<std::string>& uses = {},
                               Layout layout = Layout::endstate);
Layout layout_of(const CatalogRelease& release);
// Returns a line if the minor version is newer than the catalog, or if its patches have ended or end soon, and else "".
std::string catalog_warning(const std::string& version, reconcile::WallTime now);
std::string catalog_warning(const std::string& version);  // by the system's clock
// Returns whether the options say anything about the packages, apart from the version of Kubernetes.
inline bool says_source(const CatalogOptions& o) { return !o.mirror.empty() || !o.registry.empty() || !o.archs.empty() || !o.uses.empty(); }
std::vector<std::string> archs_of(const CatalogRelease& release);  // sorted
// Returns the image of `verify` for a cluster whose package version names none.
std::string default_verify_image();

// Returns HOST/PATH of https://HOST/PATH: where the file is below a mirror.
std::string mirror_path(std::string_view url);
std::string mirrored(const std::string& url, const std::string& mirror);

struct ImageName {
  std::string host, path, tag;
  std::string repository() const { return host + "/" + path; }
};
// Splits ORIGIN/PATH:TAG, and moves it to the registry (HOST[:PORT][/PREFIX], perhaps behind http://) unless that is "".
ImageName image_name(std::string_view reference, std::string_view registry = {});

}  // namespace endstate
