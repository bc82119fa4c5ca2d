#include "src/kubectl/addon/manifests.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include "controllers/cluster/addons/reader/documents.hpp"
#include "controllers/cluster/addons/reader/manifest.hpp"
#include "reconcile/transport/secret_error.hpp"
#include "src/helm/objects.hpp"
#include "src/kubectl/input/csv.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result;

std::optional<bool> is_namespaced(const Json& object, const std::vector<Json>& all) {
  const auto group = api_group_of(object), kind = dig_text(object, "kind");
  if (const auto place = addons::builtin_place(group, kind)) return place->namespaced;
  for (const auto& crd : all)
    if (dig_text(crd, "spec.group") == group && dig_text(crd, "spec.names.kind") == kind)
      return dig_text(crd, "spec.scope") == "Namespaced";
  return std::nullopt;
}

// `kubectl create` ignores a field that is null, and server-side apply refuses it in a custom resource.
void drop_nulls(Json& part) {
  if (!part.is_structured()) return;
  for (auto it = part.begin(); it != part.end();)
    if (part.is_object() && it->is_null())
      it = part.erase(it);
    else
      drop_nulls(*it++);
}

// kubectl ignores the namespace of a cluster-scoped object.
void tidy_object(Json& object, std::optional<bool> namespaced, const std::string& name_space) {
  if (!dig(object, "metadata").is_object()) return;
  if (addons::builtin_place(api_group_of(object), dig_text(object, "kind"))) {
    for (const char* key : {"labels", "annotations", "namespace", "creationTimestamp"})
      if (dig(object["metadata"], key).is_null()) object["metadata"].erase(key);
  } else {
    drop_nulls(object);
  }
  auto& meta = object["metadata"];
  for (const char* key : {"uid", "resourceVersion", "managedFields"}) meta.erase(key);
  if (namespaced == false) meta.erase("namespace");
  if (namespaced == true && dig_text(meta, "namespace").empty()) meta["namespace"] = name_space.empty() ? "default" : name_space;
  object.erase("status");
}

// Returns why endstate can't apply it, or "".
std::string refusal_of(const Json& object) {
  if (is_hook(object)) return "it is a hook, which only Helm runs: give the chart with --chart, or add --skip-hooks";
  if (dig_text(object, "kind") == "Job" && api_group_of(object) == "batch")
    return "it would be applied again and again, and couldn't be updated: leave it out, or make a chart of these files";
  return has_secret_data(object) ? reconcile::secret_fault(object.dump()) : "";
}

Result<void> read_manifest_file(const std::string& path, std::size_t& size, std::vector<Json>& out) {
  const auto bytes = read_whole_file(path);
  auto text = bytes ? table_text(*bytes) : bytes;  // PowerShell redirects as UTF-16
  if (!text) return fail(text.error());
  if (size += text->size(); size > v1alpha1::max_addon_bytes) return fail(Code::invalid, "the add-on has more than 8 MiB");
  if (text->find('\n') == std::string::npos) std::ranges::replace(*text, '\r', '\n');  // else all but one document would be lost
  return for_each_object(*text, [&](Json object) -> Result<void> {
    out.push_back(std::move(object));
    if (out.size() < v1alpha1::max_addon_objects) return {};
    return fail(Code::invalid, "the add-on has more than " + std::to_string(v1alpha1::max_addon_objects - 1) + " objects: make two of it");
  });
}

}  // namespace

Result<std::vector<Json>> read_manifest_files(const std::vector<std::string>& files_and_folders) {
  std::set<std::string> paths;
  for (const auto& given : files_and_folders) {
    std::error_code no_folder;
    for (const auto& entry : std::filesystem::directory_iterator(given, no_folder))
      if (const auto ending = entry.path().extension(); ending == ".yaml" || ending == ".yml" || ending == ".json")
        paths.insert(entry.path());
    if (no_folder) paths.insert(given);
  }
  std::vector<Json> out;
  std::size_t size = 0;
  for (const auto& path : paths)
    if (const auto read = read_manifest_file(path, size, out); !read) return fail(Code::invalid, path + ": " + read.error().message);
  return Result<std::vector<Json>>(std::in_place, std::move(out));
}

Result<MadeAddon> make_manifest_addon(const AddonSource& source, const std::vector<Json>& objects) {
  auto spec = addon_spec_of(source, source.version);
  if (!spec) return fail(spec.error());
  std::vector<Json> open, closed;
  for (auto object : objects) {
    if (is_hook(object) && (source.skip_hooks || annotation_in(object, "helm.sh/hook").starts_with("test"))) continue;
    if (const auto why = refusal_of(object); !why.empty()) return fail(Code::invalid, title_of_object(object) + ": " + why);
    tidy_object(object, is_namespaced(object, objects), source.name_space);
    (has_secret_data(object) ? closed : open).push_back(std::move(object));
  }
  const auto manifest = open.empty() ? "---\n" : yaml_stream(open), secrets = yaml_stream(closed);
  if (manifest.size() > v1alpha1::max_addon_bytes) return fail(Code::invalid, "the add-on has more than 8 MiB");
  addons::Kinds kinds;
  const auto read =
      addons::read_manifests({{.name = source.name, .yaml = manifest, .name_space = source.name_space, .secrets = secrets}}, kinds);
  if (!read.at(0).error.empty()) return fail(Code::invalid, read.at(0).error);

  (*spec)["source"] = source.manifests.empty() ? "endstate's manifests" : "manifests";
  (*spec)["manifest"] = manifest;
  for (const auto& secret : closed) (*spec)["secretRef"].push_back(dig(secret, "metadata"));  // for the name
  MadeAddon out{.version = addon_version_object(std::move(*spec), source.version_name)};
  if (!closed.empty()) give_secret(out, v1alpha1::addon_secrets_key, secrets);
  if (manifest.size() <= v1alpha1::max_plain_addon) return out;
  const auto compressed = addons::compressed_manifest(manifest);
  out.version["spec"].erase("manifest");
  out.version["spec"]["compressedManifest"] = compressed;
  if (compressed.size() <= v1alpha1::max_compressed_addon) return out;
  return fail(Code::invalid, "the add-on has " + std::to_string(compressed.size() * 3 / 4'000) +
                                 " kB when it is compressed, and may have 750 kB: make two of it, such as one of its CRDs");
}

}  // namespace endstate::kubectl
