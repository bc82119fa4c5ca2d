#include "src/kubectl/upgrade/own_parts.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::kubectl {
namespace {

const Json* addon_of(const Json& version, const std::string& name) {
  for (const auto& addon : dig_items(version, "spec.addons"))
    if (dig_text(addon, "name") == name) return &addon;
  return nullptr;
}

std::string without_tag(const std::string& image) { return image.substr(0, image.find_first_of(":@", image.rfind('/') + 1)); }

std::vector<std::string> images_in(const std::string& manifest) {
  constexpr std::string_view key = "image: ";
  std::vector<std::string> out;
  for (auto at = manifest.find(key); at != std::string::npos; at = manifest.find(key, at + 1))
    if (const auto begin = manifest.find_first_not_of("\"' ", at + key.size()); begin != std::string::npos)
      out.push_back(manifest.substr(begin, manifest.find_first_of("\"' ,}\n", begin) - begin));
  return out;
}

// kube-proxy must follow Kubernetes, also in an edited manifest.
std::string with_images_of(const std::string& newer, std::string manifest) {
  for (const auto& to : images_in(newer))
    for (const auto& from : images_in(manifest))
      for (auto at = manifest.find(from); without_tag(from) == without_tag(to) && at != std::string::npos;
           at = manifest.find(from, at + to.size()))
        if (manifest.compare(at, to.size(), to) != 0) manifest.replace(at, from.size(), to);
  return manifest;
}

void carry_components(const Json& present, CarriedVersion& out) {
  auto& components = out.version["spec"]["components"];
  for (const auto& item : dig(present, "spec.components").items()) {
    auto own = item.value();
    const auto image = dig_text(dig(components, item.key()), "image");
    if (!image.empty() && without_tag(image) != without_tag(dig_text(own, "image")))
      out.notes.push_back(item.key() + " gets the catalog's image instead of " + dig_text(own, "image"));
    if (!image.empty()) own["image"] = image;
    if (own != components[item.key()]) out.notes.push_back(item.key() + " keeps your settings");
    components[item.key()] = own;
  }
}

void carry_addons(const Json& present, const Json& target, const std::vector<Json>& originals, CarriedVersion& out) {
  auto& addons = out.version["spec"]["addons"] = Json::array();
  for (auto own : dig_items(present, "spec.addons")) {
    const auto name = dig_text(own, "name");
    const auto* next = addon_of(target, name);
    const auto has_it = [&](const Json& original) { return addon_of(original, name) != nullptr && *addon_of(original, name) == own; };
    if (next != nullptr && std::ranges::any_of(originals, has_it)) own = *next;
    if (next != nullptr) own["manifest"] = with_images_of(dig_text(*next, "manifest"), dig_text(own, "manifest"));
    if (next == nullptr || own != *next)
      out.notes.push_back("your add-on " + name +
                          (next == nullptr ? " is kept" : " is kept; only the catalog's images in it are upgraded"));
    addons.push_back(std::move(own));
  }
  for (const auto& addon : dig_items(target, "spec.addons"))
    if (addon_of(present, dig_text(addon, "name")) == nullptr)
      out.notes.push_back("the catalog's add-on " + dig_text(addon, "name") + " stays left out");
}

}  // namespace

bool has_catalog_name(std::string_view name, const std::string& stem) {
  const auto dash = name.rfind('-');
  return name.substr(0, dash).ends_with(stem) && name.size() - dash - 1 == reconcile::hash_of(stem).size();
}

bool is_catalog_version(const Json& control_plane) {
  return dig(control_plane, "metadata.labels").contains(v1alpha1::label::catalog) &&
         has_catalog_name(dig_text(control_plane, "metadata.name"), dig_text(control_plane, "spec.kubernetesVersion"));
}

CarriedVersion with_own_parts(const Json& present, const Json& target, const std::vector<Json>& originals) {
  CarriedVersion out{target};
  if (is_catalog_version(present)) return out;
  carry_components(present, out);
  carry_addons(present, target, originals, out);
  if (dig(out.version, "spec") == dig(target, "spec")) return out;
  const auto own = "own-" + reconcile::hash_of(dig(out.version, "spec").dump());
  auto& meta = out.version["metadata"];
  meta["name"] = dig_text(target, "metadata.name") + "-" + own;
  meta["labels"] = {{v1alpha1::label::line, own}};  // no way to it leads through a version without these parts
  return out;
}

}  // namespace endstate::kubectl
