// Parses the manifests of add-ons. If one document of a manifest is invalid, the whole add-on is rejected.
//
// Invalid are, besides errors of YAML itself (reconcile/parse/yaml.hpp):
//   - an object without apiVersion, kind or metadata.name, or with generateName
//   - a List: write its items as documents
//   - a Secret with data, because everyone who can read packages could read it
//   - Pods, Nodes, Events, HostAssignments, Leases and ControllerRevisions, because other programs write them
//   - a namespace for a kind that is cluster-scoped
//   - an object that occurs twice, or more than 128 objects
//   - the name of the built-in add-on
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "controllers/addons/addon.hpp"

namespace endstate::addons {

struct AddonManifest {
  std::string name, yaml;
  bool builtin = false;
};
// Returns the add-ons in the same order. A CRD in one of them defines the URL of its kind for all of them.
std::vector<ParsedAddon> read_manifests(const std::vector<AddonManifest>& manifests, Kinds& kinds);

}  // namespace endstate::addons
