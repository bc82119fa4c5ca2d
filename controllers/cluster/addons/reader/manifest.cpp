#include "controllers/cluster/addons/reader/manifest.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::addons {
namespace {

namespace api = v1alpha1;
using json = nlohmann::ordered_json;

struct Document {
  std::size_t number = 0, line = 0;  // both count from 1; line: the first line with content
  std::string text;                  // begins with empty lines, so that errors contain the line numbers of the manifest
};

// `---` in the first column always ends a document, also inside of a block scalar (YAML 1.2, 9.1.2 Document Markers).
bool is_marker(std::string_view line) {
  return line.starts_with("---") && (line.size() == 3 || line[3] == ' ' || line[3] == '\t' || line[3] == '\r');
}
bool has_content(std::string_view line) {
  const auto at = line.find_first_not_of(" \t\r");
  return at != std::string_view::npos && line[at] != '#';
}
std::vector<Document> split(std::string_view yaml) {
  std::vector<Document> out;
  Document now;
  bool content = false;
  std::size_t number = 1, line_number = 0;
  const auto end = [&] {
    if (content) {
      now.number = number++;
      out.push_back(std::move(now));
    }
    now = {};
    content = false;
  };
  while (!yaml.empty()) {
    const auto length = std::min(yaml.find('\n'), yaml.size());
    auto line = yaml.substr(0, length);
    yaml.remove_prefix(std::min(length + 1, yaml.size()));
    ++line_number;
    if (is_marker(line)) {
      end();
      line.remove_prefix(3);  // the rest of the line belongs to the new document
    }
    if (!content && has_content(line)) {
      content = true;
      now.line = line_number;
    }
    if (now.text.empty()) now.text.assign(line_number - 1, '\n');
    now.text.append(line).append("\n");
  }
  end();
  return out;
}

std::string text_of(const json& object, const char* field) {
  const auto it = object.is_object() ? object.find(field) : object.end();
  return it != object.end() && it->is_string() ? it->get<std::string>() : std::string();
}

struct RefusedKind {
  std::string_view group, kind, why;
};
constexpr std::array refusals{
    RefusedKind{"", "List", "write the List's items as documents of their own"},
    RefusedKind{"", "Pod", "a Pod comes back from nothing: write a Deployment or a DaemonSet"},
    RefusedKind{"", "Node", "Nodes are the kubelets' and the machine loop's"},
    RefusedKind{"", "Event", "Events are written by programs"},
    RefusedKind{"apps", "ControllerRevision", "ControllerRevisions are written by controllers"},
    RefusedKind{"coordination.k8s.io", "Lease", "Leases are held by programs"},
    RefusedKind{"endstate.dev", "HostAssignment", "HostAssignments are the machine loop's"},
};

AddonPhase phase_of(const WantedObject& o) {
  static constexpr std::array<std::string_view, 3> foundation{"Namespace", "CustomResourceDefinition", "PriorityClass"};
  static constexpr std::array<std::string_view, 6> access{"ServiceAccount",     "Role",     "ClusterRole", "RoleBinding",
                                                          "ClusterRoleBinding", "ConfigMap"};
  const auto in = [&](const auto& list) { return std::find(list.begin(), list.end(), o.kind) != list.end(); };
  if (in(foundation)) return AddonPhase::foundation;
  if (in(access)) return AddonPhase::access;
  // Objects that check writes come last, because their servers may not run yet.
  return o.kind.ends_with("WebhookConfiguration") || o.kind == "APIService" ? AddonPhase::admission : AddonPhase::workload;
}

// Those in comments don't count. A document that can't be parsed is reported when it is read.
std::set<std::string, std::less<>> variables_used(const std::vector<Document>& documents) {
  std::set<std::string, std::less<>> out;
  for (const auto& document : documents)
    std::ignore = reconcile::yaml_to_json(document.text, [&](reconcile::YamlScalar& scalar) {
      for (auto& name : variables_in(scalar.text)) out.insert(std::move(name));
      return reconcile::Result<void>();
    });
  return out;
}

reconcile::Result<std::string> filled_in(const std::string& yaml, const AddonVariables& variables) {
  return reconcile::yaml_to_json(yaml, [&](reconcile::YamlScalar& scalar) -> reconcile::Result<void> {
    auto text = replace_variables(scalar.text, variables);
    if (!text) return reconcile::fail(std::move(text.error()));
    if (*text != scalar.text) scalar = {std::move(*text), scalar.plain && is_one_variable(scalar.text)};
    return {};
  });
}

class ManifestReader {
 public:
  ManifestReader(Kinds& kinds, const AddonVariables& variables) : kinds_(kinds), variables_(variables) {}

  // Returns nullopt if the cluster doesn't get the add-on.
  std::optional<ParsedAddon> read(const AddonManifest& manifest) {
    ParsedAddon out{.name = manifest.name, .hash = reconcile::hash_of(manifest.yaml), .objects = {}, .error = {}};
    const auto documents = split(manifest.yaml);
    auto values = values_of(manifest.declared, manifest.values);
    if (manifest.templated) {
      const auto used = variables_used(documents);
      out.uses_trust = used.contains(trust_variable);
      for (const auto& [name, value] : variables_) {
        if (value || !used.contains(name)) continue;
        if (name == tunnel_variable) return std::nullopt;
        out.waits = name;
      }
      values.variables.insert(variables_.begin(), variables_.end());
    }
    out.error = values.error;
    out.settings_error = values.of_cluster;
    if (!manifest.builtin && manifest.name == api::builtin_addon)
      out.error = "the name " + manifest.name + " is endstate's own: give it another";
    if (!out.waits.empty()) return out;
    for (const auto& document : documents) {
      if (!out.error.empty()) break;
      const auto text = manifest.templated ? filled_in(document.text, values.variables) : reconcile::yaml_to_json(document.text);
      if (auto why = text ? take(*text, out) : text.error().message; !why.empty())
        out.error = "document " + std::to_string(document.number) + " (from line " + std::to_string(document.line) + "): " + why;
    }
    if (out.error.empty() && out.objects.empty()) out.error = "it has no objects";
    if (!out.error.empty()) out.objects.clear();
    if (manifest.templated)
      for (const auto& o : out.objects) out.hash = reconcile::hash_of(out.hash + o.hash);
    return out;
  }

 private:
  std::string take(const std::string& text, ParsedAddon& addon) {
    auto object = json::parse(text, nullptr, false);
    if (!object.is_object()) return "it is no object with apiVersion, kind and metadata";
    WantedObject o;
    if (auto why = identify(object, o); !why.empty()) return why;
    if (!seen_.insert(o.id()).second) return o.text() + " is there twice: leave one out";
    if (addon.objects.size() >= api::max_addon_objects)
      return "more than " + std::to_string(api::max_addon_objects) + " objects: make two add-ons of it";
    object.erase("status");
    object["metadata"]["labels"][std::string(api::label::addon)] = addon.name;
    o.body = object.dump();
    o.hash = reconcile::hash_of(o.body);
    o.phase = phase_of(o);
    learn(object, o);
    addon.objects.push_back(std::move(o));
    return {};
  }
  static std::string identify(const json& object, WantedObject& o) {
    o.api_version = text_of(object, "apiVersion");
    o.kind = text_of(object, "kind");
    const auto meta = object.find("metadata");
    if (o.api_version.empty() || o.kind.empty()) return "it has no apiVersion or no kind";
    if (meta == object.end() || !meta->is_object() || text_of(*meta, "name").empty())
      return "the " + o.kind + " has no metadata.name (generateName would make another one each time)";
    if (const auto labels = meta->find("labels"); labels != meta->end() && !labels->is_object())
      return "the " + o.kind + "'s metadata.labels are no map";
    o.name = text_of(*meta, "name");
    o.name_space = text_of(*meta, "namespace");
    const auto slash = o.api_version.find('/');
    o.group = slash == std::string::npos ? std::string() : o.api_version.substr(0, slash);
    o.version = slash == std::string::npos ? o.api_version : o.api_version.substr(slash + 1);
    for (const auto& r : refusals)
      if (r.group == o.group && r.kind == o.kind) return o.text() + ": " + std::string(r.why);
    const auto filled = [&](const char* field) { return object.contains(field) && !object[field].empty(); };
    if (o.group.empty() && o.kind == "Secret" && (filled("data") || filled("stringData")))
      return o.text() + " has data, which everyone who can read packages could read. Create the Secret in the cluster itself";
    return {};
  }
  // Finds the URL of the object's kind. If the object is a CRD, also remembers the URL of the kind that it defines.
  void learn(const json& object, WantedObject& o) {
    if (const auto place = builtin_place(o.group, o.kind)) o.place = kinds_.get(o.group, o.version, o.kind, *place);
    if (o.kind != "CustomResourceDefinition" || !object.contains("spec")) return;
    const auto& spec = object["spec"];
    const auto names = spec.is_object() && spec.contains("names") ? spec["names"] : json();
    o.defines = {text_of(spec, "group"), text_of(names, "kind")};
    if (!o.defines.kind.empty()) defined_[o.defines] = {text_of(names, "plural"), text_of(spec, "scope") == "Namespaced"};
  }

 public:
  void place(ParsedAddon& addon) {
    for (auto& o : addon.objects) {
      if (!o.place)
        if (const auto it = defined_.find(o.group_kind()); it != defined_.end())
          o.place = kinds_.get(o.group, o.version, o.kind, it->second);
      if (o.place && o.place->resource->namespaced && o.name_space.empty()) o.name_space = "default";
      if (!o.place || o.place->resource->namespaced || o.name_space.empty()) continue;
      addon.error = o.text() + ": a " + o.kind + " has no namespace: leave it out";
      break;
    }
    if (!addon.error.empty()) addon.objects.clear();
  }

 private:
  Kinds& kinds_;
  const AddonVariables& variables_;
  std::set<std::string> seen_;
  std::map<GroupKind, KindLocation> defined_;
};

}  // namespace

std::vector<ParsedAddon> read_manifests(const std::vector<AddonManifest>& manifests, Kinds& kinds, const AddonVariables& variables) {
  ManifestReader reader(kinds, variables);
  std::vector<ParsedAddon> out;
  out.reserve(manifests.size());
  for (const auto& m : manifests)
    if (auto addon = reader.read(m)) out.push_back(std::move(*addon));
  for (auto& addon : out) reader.place(addon);
  return out;
}

}  // namespace endstate::addons
