// Describes an add-on after its manifest was parsed: its objects, and the order in which they can be created.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/addon_version.hpp"
#include "controllers/cluster/addons/kinds.hpp"

namespace endstate::addons {

// The objects of an add-on are created phase by phase. A CRD is also created before all objects of its kind, in whatever add-on they are.
enum class AddonPhase : std::uint8_t {
  foundation,
  access,
  workload,
  admission
};  // namespaces and CRDs; roles and accounts; the rest; webhooks
inline AddonPhase phase_of(std::string_view kind) {
  if (kind == "Namespace" || kind == "CustomResourceDefinition" || kind == "PriorityClass") return AddonPhase::foundation;
  if (kind == "ServiceAccount" || kind == "Role" || kind == "ClusterRole" || kind == "RoleBinding" || kind == "ClusterRoleBinding" ||
      kind == "ConfigMap" || kind == "Secret")
    return AddonPhase::access;
  // Objects that check writes come last, because their servers may not run yet.
  return kind.ends_with("WebhookConfiguration") || kind == "APIService" ? AddonPhase::admission : AddonPhase::workload;
}

struct WantedObject {
  std::string api_version, group, version, kind, name_space, name;  // from the manifest; name_space may be empty
  const reconcile::Kind* place = nullptr;                           // null: neither Kubernetes nor a CRD in the add-ons defines the kind
  AddonPhase phase{};
  std::string body;                  // JSON, with the add-on's label
  std::string hash;                  // of the body
  GroupKind defines{};               // of a CRD
  std::string home = "default";      // its namespace, if it names none and turns out to need one
  bool is_implied = false;           // the add-on's namespace: it only has to exist
  bool is_kept = false;              // it has Helm's annotation for that
  bool has_pods = false;             // a workload that doesn't ask for 0 replicas
  std::string content{};             // a hash of a workload's pod template, or of the data of a ConfigMap or a Secret; "": it is random
  std::vector<std::string> reads{};  // what that template names, as ConfigMap/NAME and Secret/NAME
  std::map<std::string, std::string> keys{};  // of that data: a hash of each value

  GroupKind group_kind() const { return {group, kind}; }
  // Identifies the object in its cluster. Doesn't contain the API version, because that may change.
  std::string id() const { return id(name_space); }
  std::string id(std::string_view in) const {
    return std::string(group).append("/").append(kind).append("/").append(in).append("/").append(name);
  }
  std::string text() const { return kind + " " + (name_space.empty() ? "" : name_space + "/") + name; }
};

// The label of an AddonVersion's objects isn't the add-on's name, or an operator of format 4 would prune them.
inline std::string own_label_of(std::string_view addon) {
  constexpr std::size_t longest_name = 59;
  return std::string(addon.substr(0, longest_name)) + ".own";
}

inline constexpr std::string_view keep_annotation = "helm.sh/resource-policy", release_annotation = "meta.helm.sh/release-name";
inline constexpr std::string_view release_namespace_annotation = "meta.helm.sh/release-namespace";

struct ValuesFile {
  std::string yaml;
  bool is_secret = false;
};
struct ChartWithValues {
  std::shared_ptr<const v1alpha1::AddonVersion> version;
  std::vector<ValuesFile> values{};  // later ones override earlier ones
};

struct ParsedAddon {
  std::string name, hash;
  std::vector<WantedObject> objects;
  std::string error;            // why the add-on can't be used, with the document and its line; such an add-on has no objects
  bool settings_error = false;  // the error is in the Cluster's settings, not in the package version
  std::string waits{};          // what it waits for, to follow the word "waits"; such an add-on has no objects
  bool uses_trust = false;      // its pods are replaced when the cluster's CAs change
  bool spares_others = false;   // it takes no object that another tool owns
  // Of an AddonVersion:
  bool takes_over = false;                 // the fields that another installer has set become its own
  std::string home{};                      // its namespace
  std::optional<ChartWithValues> chart{};  // Helm makes its objects, so it has none here
  bool is_irreversible = false;
  std::shared_ptr<const ParsedAddon> former{};  // the last good version, or the rejected one after a rollback; null: unknown

  bool is_read() const { return error.empty() && waits.empty(); }
};

}  // namespace endstate::addons
