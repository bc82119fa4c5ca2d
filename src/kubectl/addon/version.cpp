#include "src/kubectl/addon/version.hpp"

#include "reconcile/base/strings.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/catalog/web.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::size_t longest_dns_label = 63, addon_hash_digits = 8;
constexpr std::string_view name_signs = "abcdefghijklmnopqrstuvwxyz0123456789-";

bool is_dns_label(const std::string& text) {
  return !text.empty() && text.size() <= longest_dns_label && text.find_first_not_of(name_signs) == std::string::npos &&
         !text.starts_with('-') && !text.ends_with('-');
}

}  // namespace

reconcile::Result<Json> addon_spec_of(const AddonSource& source, const std::string& version) {
  for (const auto* name : {&source.name, &source.name_space})
    if ((name == &source.name || !name->empty()) && !is_dns_label(*name))
      return reconcile::fail(reconcile::Code::invalid,
                             "'" + *name + "' can't name an add-on or a namespace: use letters in lower case, digits and '-'");
  Json out{{"addonName", source.name}};
  if (!version.empty()) out["version"] = reconcile::cut(version, longest_dns_label);
  if (!source.name_space.empty()) out["namespace"] = source.name_space;
  if (source.is_irreversible) out["irreversible"] = true;
  return reconcile::Result<Json>(std::in_place, std::move(out));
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

Json addon_secret(const std::string& name, std::string_view key, const std::string& content) {
  Json out{{"apiVersion", "v1"}, {"kind", "Secret"}, {"immutable", true}, {"metadata", {{"name", name}}}};
  out["data"][std::string(key)] = reconcile::to_base64(content);
  return out;
}

void give_secret(MadeAddon& made, std::string_view key, const std::string& content) {
  const auto name = "addon-" + dig_text(made.version, "metadata.name");
  made.version["spec"]["secretRef"] = {{"name", name}};
  made.secret = addon_secret(name, key, content);
}

}  // namespace endstate::kubectl
