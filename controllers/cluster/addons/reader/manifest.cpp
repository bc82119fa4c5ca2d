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
#include "controllers/cluster/addons/reader/object.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::addons {
namespace {

namespace api = v1alpha1;
using json = nlohmann::ordered_json;

std::string text_at(const json& object, const char* field) {
  const auto& found = reconcile::value_at(object, std::string("/") + field);
  return found.is_string() ? found.get<std::string>() : std::string();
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
    out.is_irreversible = manifest.is_irreversible;
    out.home = manifest.name_space.empty() ? "default" : manifest.name_space;
    out.settings_error = manifest.is_error_of_cluster;
    out.chart = manifest.chart;
    if (!out.is_read() || out.chart) return out;
    // Which of two AddonVersions may have an object depends on which had it first, so the plan decides that.
    if (manifest.is_own && !is_own_) of_package_ = seen_;
    if (manifest.is_own) seen_.clear();
    is_own_ = manifest.is_own;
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
      const auto text = document.read_by(
          [&](const std::string& yaml) { return manifest.templated ? filled_in(yaml, values.variables) : reconcile::yaml_to_json(yaml); });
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
    if (auto why = identify(text, o); !why.empty()) return why;
    for (const auto& r : refusals)
      if (r.group == o.group && r.kind == o.kind) return o.text() + ": " + std::string(r.why);
    if (!home_.empty()) o.home = home_;
    const auto filled = [&](const char* field) { return object.contains(field) && !object[field].empty(); };
    const bool is_of_secrets = o.group.empty() && o.kind == "Secret";
    if (is_secret && !is_of_secrets) return o.text() + " is no Secret";
    if (!is_secret && is_of_secrets && (filled("data") || filled("stringData")))
      return o.text() + " has data, which everyone who can read packages could read. Create the Secret in the cluster itself, or use an " +
             "AddonVersion's secretRef";
    if (!seen_.insert(o.id()).second || (is_own_ && of_package_.contains(o.id()))) return o.text() + " is there twice: leave one out";
    if (addon.objects.size() + (home_.empty() ? 0 : 1) >= api::max_addon_objects)
      return "more than " + std::to_string(api::max_addon_objects) + " objects: make two add-ons of it";
    object.erase("status");
    object["metadata"]["labels"][std::string(api::label::addon)] = label_;
    o.body = object.dump();
    o.hash = reconcile::hash_of(o.body);
    learn(object, o);
    addon.objects.push_back(std::move(o));
    return {};
  }
  // Finds the URL of the object's kind. If the object is a CRD, also remembers the URL of the kind that it defines.
  void learn(const json& object, WantedObject& o) {
    if (const auto place = builtin_place(o.group, o.kind)) o.place = kinds_.get(o.group, o.version, o.kind, *place);
    if (o.kind != "CustomResourceDefinition" || !object.contains("spec")) return;
    const auto& spec = object["spec"];
    const auto names = spec.is_object() && spec.contains("names") ? spec["names"] : json();
    o.defines = {text_at(spec, "group"), text_at(names, "kind")};
    if (!o.defines.kind.empty()) defined_[o.defines] = {text_at(names, "plural"), text_at(spec, "scope") == "Namespaced"};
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
    if (!identify(object.dump(), o).empty() || name == "default" || name == "kube-system") return;
    if (std::ranges::any_of(addon.objects, [&](const WantedObject& own) { return own.id() == o.id(); })) return;
    o.body = object.dump();
    o.hash = reconcile::hash_of(o.body);
    o.is_implied = true;
    learn(object, o);
    addon.objects.insert(addon.objects.begin(), std::move(o));
  }

  Kinds& kinds_;
  const AddonVariables& variables_;
  std::set<std::string> seen_, of_package_;
  bool is_own_ = false;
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
                    .spares_others = !settings.take_ownership.value_or(false),
                    .is_irreversible = spec.irreversible.value_or(false)};
  out.is_error_of_cluster = spec.chart && !settings.values.empty();
  if (out.is_error_of_cluster)
    out.error = "its version is a chart, which takes chartValues and no values";
  else if (auto yaml = manifest_of(spec))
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
