// How the content of a package's file gets from a user's Secret to a host. The operator copies what the host's packages refer to into one
// Secret in the host's cluster, which only that host may read. No HostAssignment or journal has it.
#pragma once
#include <set>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/packages.hpp"

namespace endstate::v1alpha1::secret_files {

// Only Secrets with this label are copied, or a package could name a cluster's keys.
inline constexpr std::string_view label = "endstate.dev/for-hosts";
// On the host's ClusterRole: the hash of the keys that its copy has.
inline constexpr std::string_view copied = "endstate.dev/secret-files";

// The copy has the name of the hand-over, the only Secret that the policy operator.endstate.dev lets a host read. The namespace differs,
// because the meta cluster may be the host's cluster, too.
inline constexpr std::string_view name_space = "kube-system";
inline std::string name(std::string_view host_uid) { return enrolment::hand_over_secret(host_uid); }

// In the copy. No Secret's name has a '_'.
inline std::string key_of(const FileSecret& ref) { return ref.name.str() + "_" + ref.key.str(); }
inline FileSecret ref_of(std::string_view key) { return {.name = key.substr(0, key.find('_')), .key = key.substr(key.find('_') + 1)}; }

// `decode` returns an optional spec for the text of one.
template <class Packages, class Decode>
std::set<std::string> keys_for(const Packages& assigned, const Decode& decode) {
  std::set<std::string> keys;
  for (const auto& package : assigned) {
    if (package.spec.raw.view().find("\"secretRef\":") == std::string_view::npos) continue;
    if (const auto spec = decode(package.spec.raw.view()))
      for (const auto& file : spec->files)
        if (file.secret_ref) keys.insert(key_of(*file.secret_ref));
  }
  return keys;
}

}  // namespace endstate::v1alpha1::secret_files
