// What AddonVersions from charts and from manifests have in common: their names and their Secrets. Pure.
#pragma once
#include "reconcile/base/result.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/args/addon_args.hpp"

namespace endstate::kubectl {

struct MadeAddon {
  Json version{};
  Json secret{};         // that of its secretRef, or null. Like the next one, it has no namespace
  Json values_secret{};  // a new one for the secretRef of the Cluster's entry, or null
  std::vector<std::string> notes{};
  Json settings{};  // a merge patch for that entry, or null
};

reconcile::Result<Json> addon_spec_of(const AddonSource& source, const std::string& version);  // without its content
// Adds apiVersion, kind and a name. That follows from the spec, so the same input gives the same version.
Json addon_version_object(Json spec, const std::string& name = {});
Json addon_secret(const std::string& name, std::string_view key, const std::string& content);
void give_secret(MadeAddon& made, std::string_view key, const std::string& content);  // the public name doesn't depend on it

}  // namespace endstate::kubectl
