// Makes an AddonVersion of rendered objects, and refuses by name what endstate can't give them. Pure.
#pragma once
#include <set>

#include "src/kubectl/addon/render.hpp"

namespace endstate::kubectl {

struct MadeAddon {
  Json version{};
  Json secret{};  // that of its secretRef, or null
  std::vector<std::string> notes{};
  std::set<std::string> random_keys{};  // of its Secrets, as NAME/KEY: they differ from those of any other run
  Json values{};                        // that a Cluster must set, or null
};

// Fails with Code::invalid, and a line for each cause.
reconcile::Result<MadeAddon> make_addon(const AddonSource& source, RenderedAddon rendered);
// Says whether `stored`, the Secret of an earlier run, has the same data, except for what the chart generates.
bool has_same_secrets(const MadeAddon& made, const Json& stored);
// Adds apiVersion, kind and a name. That follows from the spec, so the same input gives the same version.
Json addon_version_object(Json spec, const std::string& name = {});

}  // namespace endstate::kubectl
