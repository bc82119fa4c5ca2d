// How an API server's pod gets its files for authentication, audit and encryption. Pure.
//
// The first two are in an immutable Secret, <c>-settings-<id>. The id says which files it has, and ends with their hash. So a pod's
// template follows from the id alone, and an earlier id is an exact rollback.
#pragma once
#include <string>
#include <string_view>

#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/pki/file_requests.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::cluster {

struct PodSketch;  // child_parts.hpp

inline constexpr std::string_view settings_prefix = "settings-";

std::string settings_id(const ServerSettingsRequest& files);  // empty if there are none
// The keys of the Secret with that id, and the flags for an API server that finds each one at `prefix` and its name.
struct ServerFiles {
  std::vector<std::string> names, flags;
};
ServerFiles files_of_settings(std::string_view id, const std::string& prefix);
void add_server_files(const Site& site, PodSketch& pod);

// What the spec of an API server's Deployment has; empty: none.
struct MountedFiles {
  std::string settings, encryption_file;
};
MountedFiles mounted_files(const Site& site, const reconcile::Json& spec);

}  // namespace endstate::cluster
