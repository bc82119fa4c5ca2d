#include "controllers/cluster/addons/reader/manifest.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/addons/reader/documents.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::addons {
namespace {

namespace api = v1alpha1;
using json = nlohmann::ordered_json;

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
    out.spares_others = manifest.spares_others;
    out.error = manifest.error;
    out.waits = manifest.waits;
    if (!out.error.empty() || !out.waits.empty()) return out;
    home_ = manifest.name_space;
    label_ = manifest.is_own ? own_label_of(manifest.name) : manifest.name;
    const auto documents = split_documents(manifest.yaml);
    auto values = values_of(manifest.declared, manifest.values);
    if (manifest.templated) {
      const auto used = variables_used(documents);
      out.uses_trust = used.contains(trust_variable);
      for (const auto& [name, value] : variables_) {
        if (value || !used.contains(name)) continue;
        if (name == tunnel_variable) return std::nullopt;
        out.waits = "until the cluster has a value for ${endstate." + name + "}";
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
    if (manifest.templated)
      for (const auto& o : out.objects) out.hash = reconcile::hash_of(out.hash + o.hash);
    if (out.error.empty()) out.error = take_secrets(manifest.secrets, out);  // the hash is public, so it isn't made from them
    if (out.error.empty() && out.objects.empty()) out.error = "it has no objects";
    if (!out.error.empty()) out.objects.clear();
    return out;
  }

 private:
  // No error quotes them.
  std::string take_secrets(const std::string& yaml, ParsedAddon& addon) {
    for (const auto& document : split_documents(yaml)) {
      const auto text = reconcile::yaml_to_json(document.text);
      const auto why = text ? take(*text, addon, true) : "it is no YAML";
      if (!why.empty()) return "document " + std::to_string(document.number) + " of its secretRef: " + why;
    }
    return {};
  }
  std::string take(const std::string& text, ParsedAddon& addon, bool is_secret = false) {
    auto object = json::parse(text, nullptr, false);
    if (!object.is_object()) return "it is no object with apiVersion, kind and metadata";
    WantedObject o;
    if (auto why = identify(object, o); !why.empty()) return why;
    if (!home_.empty()) o.home = home_;
    const auto filled = [&](const char* field) { return object.contains(field) && !object[field].empty(); };
    const bool is_of_secrets = o.group.empty() && o.kind == "Secret";
    if (is_secret && !is_of_secrets) return o.text() + " is no Secret";
    if (!is_secret && is_of_secrets && (filled("data") || filled("stringData")))
      return o.text() + " has data, which everyone who can read packages could read. Create the Secret in the cluster itself, or use an " +
             "AddonVersion's secretRef";
    if (!seen_.insert(o.id()).second) return o.text() + " is there twice: leave one out";
    if (addon.objects.size() + (home_.empty() ? 0 : 1) >= api::max_addon_objects)
      return "more than " + std::to_string(api::max_addon_objects) + " objects: make two add-ons of it";
    object.erase("status");
    object["metadata"]["labels"][std::string(api::label::addon)] = label_;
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
      if (o.place && o.place->resource->namespaced && o.name_space.empty()) o.name_space = o.home;
      if (!o.place || o.place->resource->namespaced || o.name_space.empty()) continue;
      addon.error = o.text() + ": a " + o.kind + " has no namespace: leave it out";
      break;
    }
    if (!addon.error.empty()) addon.objects.clear();
    if (!addon.objects.empty()) imply_namespace(std::string(addon.objects.front().home), addon);
  }

 private:
  // Several add-ons may share it, so it gets no field.
  void imply_namespace(const std::string& name, ParsedAddon& addon) {
    WantedObject o;
    const json object{{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", {{"name", name}}}};
    if (!identify(object, o).empty() || name == "default" || name == "kube-system" || seen_.contains(o.id())) return;
    o.body = object.dump();
    o.hash = reconcile::hash_of(o.body);
    o.is_implied = true;
    learn(object, o);
    addon.objects.insert(addon.objects.begin(), std::move(o));
  }

  Kinds& kinds_;
  const AddonVariables& variables_;
  std::set<std::string> seen_;
  std::string home_, label_;  // of the manifest that is being read
  std::map<GroupKind, KindLocation> defined_;
};

}  // namespace

AddonManifest manifest_of(const api::AddonVersion& version, const api::ClusterAddon& settings) {
  const auto& spec = version.spec;
  AddonManifest out{.name = settings.name.str(),
                    .yaml = {},
                    .templated = spec.templated.value_or(false),
                    .declared = spec.values,
                    .values = settings.values,
                    .name_space = spec.name_space.str(),
                    .is_own = true,
                    .spares_others = !settings.take_ownership.value_or(false)};
  if (auto yaml = manifest_of(spec))
    out.yaml = std::move(*yaml);
  else
    out.error = "AddonVersion " + version.metadata.name.str() + ": " + yaml.error().message;
  if (!(spec.addon_name == settings.name))
    out.error = "AddonVersion " + version.metadata.name.str() + " is one of the add-on " + spec.addon_name.str();
  return out;
}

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
