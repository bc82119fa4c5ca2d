// Compares ClusterPackageVersions: which one is newer, which version its API server emulates, and which intermediate versions a release
// must go through. Pure.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/packages.hpp"
#include "controllers/common/minor.hpp"

namespace endstate::cluster {

// Parses the version in the tag of an image such as "registry/etcd:3.6.4-0". Returns nullopt if there is none.
std::optional<Minor> minor_of_image(std::string_view image);

// Returns whether `a` is older by the order of semantic versions (semver.org, 11): v1.35.0-rc.1 < v1.35.0 < v1.35.10.
bool older(std::string_view a, std::string_view b);
bool is_prerelease(std::string_view version);

struct VersionFacts {
  std::optional<Minor> kubernetes, etcd, emulated;  // emulated: --emulated-version of the API server, where the package sets it
  std::string full;                                 // v1.34.4
  std::string line;                                 // label endstate.dev/line; all versions without that label form one line
};
VersionFacts facts_of(const v1alpha1::ClusterPackageVersionSpec& spec);  // without its line: that is a label
VersionFacts facts_of_version(std::string_view kubernetes);              // of a control plane that has no ClusterPackageVersion
using Versions = std::map<std::string, VersionFacts, std::less<>>;

// Returns the minor version as which the API server behaves, and which determines what it may have stored (KEP-4330): the emulated one, or
// that of the binary if it emulates none.
std::optional<Minor> behaves_as(const VersionFacts& version);

// The versions that a release to `to` goes through; `to` is the last one. Kubernetes is upgraded one minor version at a time, both its
// binaries and the version as which the API server behaves. The intermediate version for a minor version is the newest release of the line
// of `to`, but never a pre-release, nor one that emulates an older version than needed.
struct Way {
  std::vector<std::string> hops;
  std::optional<Minor> missing;  // set if there is no version for this minor version, so the release is impossible
};
Way way_to(const Versions& all, const VersionFacts& from, const std::string& to);

}  // namespace endstate::cluster
