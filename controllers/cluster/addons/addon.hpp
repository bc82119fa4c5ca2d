// Describes an add-on after its manifest was parsed: its objects, and the order in which they can be created.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "controllers/cluster/addons/kinds.hpp"

namespace endstate::addons {

// The objects of an add-on are created phase by phase. A CRD is also created before all objects of its kind, in whatever add-on they are.
enum class AddonPhase : std::uint8_t {
  foundation,
  access,
  workload,
  admission
};  // namespaces and CRDs; roles and accounts; the rest; webhooks

struct WantedObject {
  std::string api_version, group, version, kind, name_space, name;  // from the manifest; name_space may be empty
  const reconcile::Kind* place = nullptr;                           // null: neither Kubernetes nor a CRD in the add-ons defines the kind
  AddonPhase phase{};
  std::string body;              // JSON, with the add-on's label
  std::string hash;              // of the body
  GroupKind defines{};           // of a CRD
  std::string home = "default";  // its namespace, if it names none and turns out to need one
  bool is_implied = false;       // the add-on's namespace: it only has to exist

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

struct ParsedAddon {
  std::string name, hash;
  std::vector<WantedObject> objects;
  std::string error;            // why the add-on can't be used, with the document and its line; such an add-on has no objects
  bool settings_error = false;  // the error is in the Cluster's settings, not in the package version
  std::string waits{};          // what it waits for, to follow the word "waits"; such an add-on has no objects
  bool uses_trust = false;      // its pods are replaced when the cluster's CAs change
  bool spares_others = false;   // it takes no object that another tool owns
};

}  // namespace endstate::addons
