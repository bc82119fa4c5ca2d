#include "src/kubectl/versions/source.hpp"

#include "apis/v1alpha1/names.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

std::string certificates_in_pem(const std::string& text) {
  constexpr std::string_view first = "-----BEGIN CERTIFICATE-----", last = "-----END CERTIFICATE-----";
  std::string out;
  for (auto begin = text.find(first); begin != std::string::npos; begin = text.find(first, begin + 1))
    if (const auto end = text.find(last, begin); end != std::string::npos) out.append(text, begin, end + last.size() - begin).append("\n");
  return out;
}

// The ConfigMap takes the place of the source that the operator has used so far, so it keeps what the flags leave out.
Result<CatalogOptions> with_source_so_far(Client& client, CatalogOptions options) {
  const auto control_planes = client.list<v1alpha1::ClusterPackageVersion>("");
  const auto packages = control_planes ? client.list<v1alpha1::MachinePackageVersion>("") : reconcile::fail(control_planes.error());
  if (!packages) return reconcile::fail(packages.error());
  const auto so_far = source_of_newest(*control_planes, *packages);
  if (options.mirror.empty()) options.mirror = so_far.mirror;
  if (options.registry.empty()) options.registry = so_far.registry;
  return options;
}

// Returns null if there is none, or the user may not read it.
Result<Ref<reconcile::ConfigMap>> stored_config_map(Client& client) {
  auto stored = client.get<reconcile::ConfigMap>(v1alpha1::system_namespace, catalog_config_map);
  if (stored || (stored.error().code != reconcile::Code::not_found && stored.error().code != reconcile::Code::forbidden)) return stored;
  return Ref<reconcile::ConfigMap>();
}

}  // namespace

Result<std::optional<CatalogSource>> stored_source(Client& client) {
  const auto stored = stored_config_map(client);
  if (!stored) return reconcile::fail(stored.error());
  return *stored ? std::optional(source_in(**stored)) : std::nullopt;
}

Result<CatalogOptions> with_source(CatalogOptions options, const CatalogSource& source) {
  if (options.mirror.empty()) options.mirror = source.mirror;
  if (options.registry.empty()) options.registry = source.registry;
  if (options.archs.empty() && options.lock.empty()) options.archs = source.architectures;
  if (options.ca_file.empty() && options.mirror == source.mirror && options.registry == source.registry) options.ca = source.ca;
  auto checked = checked_options(std::move(options));
  if (!checked) checked.error().message.insert(0, "the ConfigMap " + std::string(catalog_config_map) + " has a wrong value: ");
  return checked;
}

Result<CatalogOptions> with_stored_source(Client& client, const CatalogOptions& options) {
  const auto source = stored_source(client);
  if (!source) return reconcile::fail(source.error());
  return with_source(options, source->value_or(CatalogSource()));
}

Json source_config_map(const CatalogOptions& options) {
  Json out{{"apiVersion", "v1"}, {"kind", "ConfigMap"}};
  out["metadata"] = {{"name", catalog_config_map}, {"namespace", v1alpha1::system_namespace}};
  const auto put = [&](std::string_view key, const std::string& value) {
    if (!value.empty()) out["data"][std::string(key)] = value;
  };
  put(mirror_key, options.mirror);
  put(registry_key, options.registry);
  put(ca_key, options.ca_file.empty() ? options.ca : certificates_in_pem(read_whole_file(options.ca_file).value_or("")));
  put(architectures_key, join_with(options.archs, ","));
  if (!out.contains("data") || options.layout == Layout::kubeadm) return out;
  for (const auto key : {mirror_key, registry_key}) out["data"].emplace(std::string(key), "");
  return out;
}

void store_source(Client& client, const CatalogOptions& options, std::ostream& err) {
  if (client.is_dry_run() || (options.mirror.empty() && options.registry.empty() && options.ca_file.empty())) return;
  const auto name = "the ConfigMap " + std::string(v1alpha1::system_namespace) + "/" + std::string(catalog_config_map);
  const auto stored = stored_config_map(client).value_or(nullptr);
  const auto differs = [&](const std::string& given, std::string_view key) {
    return !given.empty() && stored->data.has(key) && given != stored->data.get(key);
  };
  if (stored && (differs(options.mirror, mirror_key) || differs(options.registry, registry_key))) {
    err << "note: later versions come from another mirror or registry, unless you edit " << name << "\n";
    return;
  }
  const auto whole = stored ? options : with_source_so_far(client, options);
  if (!whole) {
    err << "note: this source isn't stored, because the versions can't be listed: " << plain(whole.error().message) << "\n";
    return;
  }
  auto wanted = source_config_map(*whole);
  if (stored && !wanted.contains("data")) return;
  if (stored) {
    for (const auto key : {mirror_key, registry_key, ca_key})
      if (stored->data.has(key) || wanted["data"].value(std::string(key), "").empty()) wanted["data"].erase(std::string(key));
    wanted["data"].erase(std::string(architectures_key));
    if (wanted["data"].empty()) return;
  }
  const auto made = stored ? patch_json(client, core_resource::config_map, std::string(v1alpha1::system_namespace),
                                        std::string(catalog_config_map), {{"data", wanted["data"]}})
                           : create_json(client, core_resource::config_map, wanted);
  if (made)
    err << "note: " << name << " now has this source, so later commands and the operator need no flags for it\n";
  else if (made.error().code != reconcile::Code::exists && made.error().code != reconcile::Code::forbidden)
    err << "note: this source couldn't be stored in " << name << ": " << plain(made.error().message) << "\n";
}

}  // namespace endstate::kubectl
