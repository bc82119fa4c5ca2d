// Makes an AddonVersion of a Helm chart, and sorts the user's values into those that all may read and those for a Secret.
#pragma once
#include "src/kubectl/addon/version.hpp"

namespace endstate::kubectl {

struct SortedValues {
  Json open = Json::object(), secret = Json::object();
  friend bool operator==(const SortedValues&, const SortedValues&) = default;
};

// What a Cluster has for the chart before the command.
struct PresentValues {
  std::string cluster{};
  Json entry{};  // the effective one, or null
  Json of_version = Json::object();
  SortedValues own{};
  Json chart_values{}, secret_ref{};  // the fields of its entry that have them; null: none
  bool has_foreign_secrets = false;   // some of own.secret are in no Secret of the entry
  bool has_only_members = false;
};

// A new value is secret if a Secret of the chart has it, or if it sounds like a secret and no other object shows it. Earlier ones stay
// what they were. `objects` is null if they are unknown. Pure.
SortedValues sort_values(const Json& values, const SortedValues& before, const std::vector<Json>* objects);

// The user's values go into the version, or with `present` into the Cluster's entry. Fails with Code::invalid.
reconcile::Result<MadeAddon> make_chart_addon(AddonSource source, const PresentValues* present);

}  // namespace endstate::kubectl
