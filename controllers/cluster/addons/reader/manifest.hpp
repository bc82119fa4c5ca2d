// Parses the manifests of add-ons. If one document of a manifest is invalid, the whole add-on is rejected.
//
// Invalid are, besides errors of YAML itself (reconcile/parse/yaml.hpp):
//   - an object without apiVersion, kind or metadata.name, or with generateName
//   - a List: write its items as documents
//   - a Secret with data, because everyone who can read packages could read it
//   - Pods, Nodes, Events, HostAssignments, Leases and ControllerRevisions, because other programs write them
//   - a namespace for a kind that is cluster-scoped
//   - an object that occurs twice, or more than 1,000 objects
//   - the name of the built-in add-on
//   - in a templated manifest, an unknown variable, or a value that isn't declared or doesn't match its pattern
//
// Variables are replaced in the parsed scalars, never in the text, so no value can add a field or an object. An unquoted scalar that is one
// variable gets the type that YAML gives to its value. All others stay strings.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/addon_version.hpp"
#include "controllers/cluster/addons/addon.hpp"
#include "controllers/cluster/addons/variables.hpp"

namespace endstate::addons {

struct AddonManifest {
  std::string name, yaml;
  bool builtin = false, templated = false;
  std::vector<v1alpha1::AddonValue> declared{};
  reconcile::Labels values{};  // of the Cluster
  // Of an AddonVersion:
  std::string name_space{}, secrets{};  // secrets: the documents of its secretRef
  bool is_own = false, spares_others = false, is_irreversible = false, is_error_of_cluster = false;
  std::optional<ChartWithValues> chart{};
  std::string error{}, waits{};  // as in ParsedAddon
};
AddonManifest manifest_of(const v1alpha1::AddonVersion& version, const v1alpha1::ClusterAddon& settings);  // without Secrets or chart

// Returns the add-ons in the same order. A CRD in one of them defines the URL of its kind for all of them. An add-on that uses
// tunnelPort is left out if the cluster has no tunnel.
std::vector<ParsedAddon> read_manifests(const std::vector<AddonManifest>& manifests, Kinds& kinds, const AddonVariables& variables = {});

}  // namespace endstate::addons
