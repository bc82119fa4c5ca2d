#include "controllers/model/local_volumes.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "controllers/common/fact_kind.hpp"

namespace endstate {
namespace {

using reconcile::field, reconcile::object, reconcile::Text;

constexpr std::string_view hostname_label = "kubernetes.io/hostname", node_name_field = "metadata.name";

// The fields of a PersistentVolume that say where it is, and whose (k8s.io/api/core/v1/types.go).
struct NodeRequirement {
  Text key, op;
  std::vector<Text> values;
};
consteval auto describe(const NodeRequirement*) {
  return object("A rule.", field<&NodeRequirement::key>("key", "A label."), field<&NodeRequirement::op>("operator", "Its relation."),
                field<&NodeRequirement::values>("values", "Its values."));
}
struct NodeTerm {
  std::vector<NodeRequirement> expressions, fields;
};
consteval auto describe(const NodeTerm*) {
  return object("Some nodes.", field<&NodeTerm::expressions>("matchExpressions", "The rules for labels."),
                field<&NodeTerm::fields>("matchFields", "The rules for the name."));
}
struct NodeTerms {
  std::vector<NodeTerm> terms;
};
consteval auto describe(const NodeTerms*) { return object("Nodes.", field<&NodeTerms::terms>("nodeSelectorTerms", "Any of these.")); }
struct VolumeAffinity {
  NodeTerms required;
};
consteval auto describe(const VolumeAffinity*) { return object("Its place.", field<&VolumeAffinity::required>("required", "The nodes.")); }
struct VolumeClaim {
  Text name, name_space;
};
consteval auto describe(const VolumeClaim*) {
  return object("A claim.", field<&VolumeClaim::name>("name", "Its name."), field<&VolumeClaim::name_space>("namespace", "Its namespace."));
}
struct VolumeFolder {
  Text path;
};
consteval auto describe(const VolumeFolder*) { return object("A folder or device.", field<&VolumeFolder::path>("path", "Its path.")); }

}  // namespace

struct PlacedVolume {
  struct Spec {
    VolumeClaim claim;
    VolumeAffinity affinity;
    VolumeFolder local, host_path;
  };
  Spec spec;
};
consteval auto describe(const PlacedVolume::Spec*) {
  using S = PlacedVolume::Spec;
  return object("The desired state.", field<&S::claim>("claimRef", "Whose it is."), field<&S::affinity>("nodeAffinity", "Where it is."),
                field<&S::local>("local", "Its data."), field<&S::host_path>("hostPath", "Its data."));
}
consteval auto describe(const PlacedVolume*) { return object("A volume.", field<&PlacedVolume::spec>("spec", "The desired state.")); }

namespace {

constexpr reconcile::Resource persistent_volumes{"", "v1", "persistentvolumes", "PersistentVolume", false};
constexpr reconcile::Kind placed_volumes = fact_kind<PlacedVolume>(&persistent_volumes);

// Gt and Lt count as met, so that a volume is rather kept than lost.
bool is_met(const NodeRequirement& rule, const reconcile::ObjectMeta& node) {
  const bool is_name = rule.key == node_name_field, exists = is_name || node.labels.has(rule.key);
  const bool is_listed = exists && std::ranges::count(rule.values, is_name ? node.name.view() : node.labels.get(rule.key), &Text::view) > 0;
  if (rule.op == "In") return is_listed;
  if (rule.op == "NotIn") return !is_listed;
  return rule.op == "DoesNotExist" ? !exists : exists;
}

// A driver has a key of its own for a node. Its value is the node's name, or an id.
bool names_node(const NodeRequirement& rule, const reconcile::ObjectMeta& node) {
  constexpr std::array words{"node", "nodename", "node-name", "nodeid", "node-id", "host", "hostname"};
  const auto word = rule.key.view().substr(rule.key.view().rfind('/') + 1);
  const auto is_its_name = [&](const Text& value) { return value == node.name || value == node.labels.get(hostname_label); };
  return rule.op == "In" && (std::ranges::count(words, word) > 0 || std::ranges::any_of(rule.values, is_its_name));
}

bool may_be_local(const PlacedVolume& volume) { return !volume.spec.claim.name.empty() && !volume.spec.affinity.required.terms.empty(); }

bool is_local_to(const PlacedVolume& volume, const reconcile::ObjectMeta& node) {
  const bool is_folder = !volume.spec.local.path.empty() || !volume.spec.host_path.path.empty();
  const auto met = [&](const NodeRequirement& rule) { return is_met(rule, node); };
  const auto names = [&](const NodeRequirement& rule) { return names_node(rule, node); };
  return may_be_local(volume) && std::ranges::any_of(volume.spec.affinity.required.terms, [&](const NodeTerm& term) {
           if (term.expressions.empty() && term.fields.empty()) return false;
           return std::ranges::all_of(term.expressions, met) && std::ranges::all_of(term.fields, met) &&
                  (is_folder || std::ranges::any_of(term.expressions, names) || std::ranges::any_of(term.fields, names));
         });
}

// A volume of a zone would be compared with each node of that zone, so those that can't be local are left out first.
bool is_of_region(const PlacedVolume& volume) {
  const auto names_place = [](const NodeRequirement& rule) {
    return rule.key.view().ends_with("zone") || rule.key.view().ends_with("region");
  };
  return volume.spec.local.path.empty() && volume.spec.host_path.path.empty() &&
         std::ranges::all_of(volume.spec.affinity.required.terms, [&](const NodeTerm& term) {
           return term.fields.empty() && std::ranges::all_of(term.expressions, names_place);
         });
}

}  // namespace

reconcile::Query ask_for_local_volumes(std::string connection, std::chrono::milliseconds max_age, const reconcile::ObjectMeta* node) {
  return {.id = std::string(local_volumes_query),
          .cluster = std::move(connection),
          .resource = &persistent_volumes,
          .query = "resourceVersion=0",
          .max_age = max_age,
          .items = &placed_volumes,
          .keep = [only = node != nullptr ? std::optional(*node) : std::nullopt](const void* item) {
            const auto& volume = *static_cast<const PlacedVolume*>(item);
            return may_be_local(volume) && !is_of_region(volume) && (!only || is_local_to(volume, *only));
          }};
}

reconcile::ObjectMeta node_named(const Text& name) {
  reconcile::ObjectMeta out;
  out.name = name;
  out.labels.set(hostname_label, name);
  return out;
}

LocalVolumeIndex::LocalVolumeIndex(const reconcile::Fact& answer) {
  for (const auto& item : answer.items) {
    const auto* volume = static_cast<const PlacedVolume*>(item.get());
    if (is_of_region(*volume)) continue;
    for (const auto& term : volume->spec.affinity.required.terms) {
      const auto& rules = term.fields.empty() ? term.expressions : term.fields;
      const auto rule = std::ranges::find_if(rules, [](const NodeRequirement& r) { return r.op == "In"; });
      if (rule == rules.end())
        others_.push_back(volume);
      else
        for (const auto& value : rule->values) by_label_.emplace(std::pair(rule->key.view(), value.view()), volume);
    }
  }
}

std::string LocalVolumeIndex::claim_on(const reconcile::ObjectMeta& node) const {
  auto candidates = others_;
  const auto add = [&](std::string_view key, std::string_view value) {
    for (auto [at, end] = by_label_.equal_range({key, value}); at != end; ++at) candidates.push_back(at->second);
  };
  add(node_name_field, node.name.view());
  for (const auto& [key, value] : node.labels) add(key.view(), value.view());
  const auto found = std::ranges::find_if(candidates, [&](const PlacedVolume* volume) { return is_local_to(*volume, node); });
  return found == candidates.end() ? "" : (*found)->spec.claim.name_space.str() + "/" + (*found)->spec.claim.name.str();
}

}  // namespace endstate
