#include "src/kubectl/addon/version.hpp"

#include <algorithm>
#include <map>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/addons/reader/documents.hpp"
#include "controllers/cluster/addons/reader/manifest.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/transport/secret_error.hpp"
#include "src/catalog/web.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result;

constexpr std::size_t longest_dns_label = 63, addon_hash_digits = 8;
constexpr std::string_view name_signs = "abcdefghijklmnopqrstuvwxyz0123456789-";

std::string title_of_object(const Json& object) { return dig_text(object, "kind") + " " + dig_text(object, "metadata.name"); }
std::string group_of_object(const Json& object) {
  const auto parts = split_at(dig_text(object, "apiVersion"), '/');
  return parts.size() > 1 ? parts.front() : "";
}
bool has_secret_data(const Json& object) {
  return dig_text(object, "kind") == "Secret" && group_of_object(object).empty() &&
         (!dig(object, "data").empty() || !dig(object, "stringData").empty());
}
bool is_dns_label(const std::string& text) {
  return !text.empty() && text.size() <= longest_dns_label && text.find_first_not_of(name_signs) == std::string::npos &&
         !text.starts_with('-') && !text.ends_with('-');
}

std::optional<bool> is_namespaced(const Json& object, const std::vector<Json>& all) {
  const auto group = group_of_object(object), kind = dig_text(object, "kind");
  if (const auto place = addons::builtin_place(group, kind)) return place->namespaced;
  for (const auto& crd : all)
    if (dig_text(crd, "spec.group") == group && dig_text(crd, "spec.names.kind") == kind)
      return dig_text(crd, "spec.scope") == "Namespaced";
  return std::nullopt;
}

// Helm ignores the namespace of a cluster-scoped object, and fields that are null.
void tidy_metadata(Json& object, std::optional<bool> namespaced, const std::string& name_space) {
  if (!dig(object, "metadata").is_object()) return;
  auto& meta = object["metadata"];
  for (const char* key : {"labels", "annotations", "namespace", "creationTimestamp"})
    if (dig(meta, key).is_null()) meta.erase(key);
  for (const char* key : {"uid", "resourceVersion", "managedFields"}) meta.erase(key);
  if (namespaced == false) meta.erase("namespace");
  if (namespaced == true && dig_text(meta, "namespace").empty()) meta["namespace"] = name_space.empty() ? "default" : name_space;
  object.erase("status");
}

// Takes the hooks out, and returns what is refused.
std::vector<std::string> sort_out(std::vector<Json>& objects, bool skips_hooks, std::vector<std::string>& notes) {
  std::vector<std::string> hooks, out;
  std::erase_if(objects, [&](const Json& object) {
    const auto hook = annotation_in(object, "helm.sh/hook");
    if (!hook.empty() && !hook.starts_with("test")) hooks.push_back(title_of_object(object) + " (" + hook + ")");
    return !hook.empty();
  });
  if (!hooks.empty() && skips_hooks) notes.push_back("these hooks are left out: " + join_with(hooks, ", "));
  if (!hooks.empty() && !skips_hooks)
    out.push_back("endstate runs no hooks, and the chart has " + join_with(hooks, ", ") +
                  ". Turn them off by its values or, if it works without them, add --skip-hooks");
  for (const auto& object : objects)
    if (dig_text(object, "kind") == "Job" && group_of_object(object) == "batch")
      out.push_back(title_of_object(object) + " would be applied again and again, and couldn't be updated: leave it out");
  return out;
}

// Asks the operator's own reader.
std::string why_unreadable(const AddonSource& source, const std::string& name_space, const std::string& manifest,
                           const std::string& secrets) {
  addons::Kinds kinds;
  return addons::read_manifests({{.name = source.name, .yaml = manifest, .name_space = name_space, .secrets = secrets}}, kinds).at(0).error;
}

Json secret_for(const std::string& name, const std::string& secrets) {
  Json out{{"apiVersion", "v1"}, {"kind", "Secret"}, {"immutable", true}};
  out["metadata"] = {{"name", name}, {"namespace", v1alpha1::system_namespace}};
  out["data"][std::string(v1alpha1::addon_secrets_key)] = reconcile::to_base64(secrets);
  return out;
}

std::map<std::string, Json> secret_values(const std::vector<Json>& objects) {
  std::map<std::string, Json> out;
  for (const auto& object : objects)
    for (const char* field : {"data", "stringData"})
      for (const auto& entry : dig(object, field).items())
        if (has_secret_data(object)) out[dig_text(object, "metadata.name") + "/" + entry.key()] = entry.value();
  return out;
}

}  // namespace

bool has_same_secrets(const MadeAddon& made, const Json& stored) {
  const auto given = [&](const Json& secret) {
    const auto text = reconcile::from_base64(reconcile::text_at(dig(secret, "data"), v1alpha1::addon_secrets_key));
    std::vector<Json> objects;
    for (const auto& document : reconcile::yaml_documents_to_json(text.value_or("")).value_or(std::vector<std::string>()))
      objects.push_back(Json::parse(document, nullptr, false));
    auto values = secret_values(objects);
    for (const auto& key : made.random_keys) values.erase(key);
    return values;
  };
  return given(made.secret) == given(stored);
}

Json addon_version_object(Json spec, const std::string& name) {
  auto version = reconcile::lower(dig_text(spec, "version"));
  const auto is_odd = [](char c) { return name_signs.find(c) == std::string_view::npos; };
  for (std::size_t i = 0; i < version.size(); ++i) {
    const bool is_between_digits =
        i > 0 && i + 1 < version.size() && std::isdigit(version[i - 1]) != 0 && std::isdigit(version[i + 1]) != 0;
    if (is_odd(version[i]) && (version[i] != '.' || !is_between_digits)) version[i] = '-';
  }
  const auto own =
      dig_text(spec, "addonName") + (version.empty() ? "" : "-" + version) + "-" + sha256_of_text(spec.dump()).substr(0, addon_hash_digits);
  Json out{{"apiVersion", "endstate.dev/v1alpha1"}, {"kind", "AddonVersion"}, {"spec", std::move(spec)}};
  out["metadata"]["name"] = name.empty() ? own : name;
  return out;
}

Result<MadeAddon> make_addon(const AddonSource& source, RenderedAddon rendered) {
  for (const auto* name : {&source.name, &std::as_const(rendered.name_space)})
    if ((name == &source.name || !name->empty()) && !is_dns_label(*name))
      return fail(Code::invalid, "'" + *name + "' can't name an add-on or a namespace: use letters in lower case, digits and '-'");
  MadeAddon out;
  std::vector<std::string> random;
  for (const auto& object : rendered.objects)
    if (!rendered.again.empty() && annotation_in(object, "helm.sh/hook").empty() && std::ranges::count(rendered.again, object) == 0)
      random.push_back(title_of_object(object));
  const auto again = secret_values(rendered.again);
  for (const auto& [key, value] : secret_values(rendered.objects))
    if (const auto other = again.find(key); other != again.end() && other->second != value) out.random_keys.insert(key);
  if (!random.empty())
    out.notes.push_back("the chart generates parts of " + join_with(random, ", ") +
                        ". All clusters with this version share them, and the next version replaces them");
  auto& objects = rendered.objects;
  if (const auto refusals = sort_out(objects, source.skip_hooks, out.notes); !refusals.empty())
    return fail(Code::invalid, join_with(refusals, "\n"));
  std::vector<Json> open, closed;
  for (auto object : objects) {
    tidy_metadata(object, is_namespaced(object, objects), rendered.name_space);
    (has_secret_data(object) ? closed : open).push_back(std::move(object));
  }
  for (const auto& secret : closed)
    if (const auto fault = reconcile::secret_fault(secret.dump()); !fault.empty())
      return fail(Code::invalid, title_of_object(secret) + ": " + fault);
  const auto manifest = open.empty() ? "---\n" : yaml_stream(open), secrets = yaml_stream(closed);
  if (manifest.size() > v1alpha1::max_addon_bytes) return fail(Code::invalid, "the add-on has more than 8 MiB");
  if (const auto why = why_unreadable(source, rendered.name_space, manifest, secrets); !why.empty()) return fail(Code::invalid, why);

  Json spec{{"addonName", source.name}, {"source", rendered.source}, {"manifest", manifest}};
  if (!rendered.version.empty()) spec["version"] = reconcile::cut(rendered.version, longest_dns_label);
  if (!rendered.name_space.empty()) spec["namespace"] = rendered.name_space;
  // The name is public, so it depends on no Secret's data.
  for (const auto& secret : closed) spec["secretRef"].push_back(dig(secret, "metadata"));
  out.version = addon_version_object(std::move(spec), source.version_name);
  auto& stored = out.version["spec"];
  if (!closed.empty()) {
    stored["secretRef"] = {{"name", "addon-" + dig_text(out.version, "metadata.name")}};
    out.secret = secret_for(dig_text(stored, "secretRef.name"), secrets);
  }
  if (manifest.size() <= v1alpha1::max_plain_addon) return out;
  stored.erase("manifest");
  stored["compressedManifest"] = addons::compressed_manifest(manifest);
  if (dig_text(stored, "compressedManifest").size() > v1alpha1::max_compressed_addon)
    return fail(Code::invalid, "the add-on has more than 750 kB when it is compressed: make two of it, such as one of its CRDs");
  return out;
}

}  // namespace endstate::kubectl
