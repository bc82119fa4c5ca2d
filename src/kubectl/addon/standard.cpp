#include "src/kubectl/addon/standard.hpp"

#include "src/catalog/sources.hpp"
#include "src/catalog/templates.hpp"
#include "src/kubectl/addon/embedded.hpp"
#include "src/kubectl/addon/manifests.hpp"
#include "src/kubectl/objects/addon_names.hpp"
#include "src/kubectl/objects/balancer.hpp"
#include "src/kubectl/objects/local_path.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result;

constexpr const char *metallb_namespace = "metallb-system", *metallb_version = "0.15.2";

// Without FRR, which only BGP needs.
void as_metallb(AddonSource& source, const PresentValues* present) {
  if (source.chart.empty() && source.version.empty()) source.version = metallb_version;
  if (source.chart.empty()) source.chart = "metallb";
  if (source.chart == "metallb" && source.repository.empty()) source.repository = "https://metallb.github.io/metallb";
  if (source.name_space.empty()) source.name_space = metallb_namespace;
  Json values;
  values["speaker"]["frr"]["enabled"] = values["frrk8s"]["enabled"] = false;
  if (present != nullptr && dig(present->of_version, "speaker.frr.enabled") == true) values["speaker"]["frr"]["enabled"] = true;
  if (present != nullptr && dig(present->of_version, "frrk8s.enabled") == true) values["frrk8s"]["enabled"] = true;
  if (present != nullptr && present->has_only_members) values["speaker"]["ignoreExcludeLB"] = true;  // kubeadm gives members that label
  if (!source.registry.empty())
    for (const std::string part : {"controller", "speaker"})
      values[part]["image"]["repository"] = image_name("quay.io/metallb/" + part + ":-", source.registry).repository();
  source.default_values = values.dump();
}

}  // namespace

Result<MadeAddon> addresses_addon(const AddonSource& metallb) {
  if (const auto fault = balancer_range_fault(metallb.addresses); !fault.empty()) return fail(Code::invalid, fault);
  const auto documents = template_documents(addon_addresses_yaml());
  auto spec = documents.at(0);
  spec["namespace"] = metallb.name_space.empty() ? metallb_namespace : metallb.name_space;
  if (spec["namespace"] == metallb_namespace) spec["manifest"] = dig_text(spec, "manifest") + "---\n" + documents.at(1).dump() + "\n";
  return MadeAddon{.version = addon_version_object(std::move(spec)), .settings = {{"values", {{"addresses", metallb.addresses}}}}};
}

Result<std::vector<MadeAddon>> make_addons(AddonSource source, const PresentValues* present) {
  const bool has_source = !source.chart.empty() || !source.manifests.empty();
  const bool is_metallb =
      source.name == balancer_addon && source.manifests.empty() && (!has_source || !source.addresses.empty() || !source.registry.empty());
  const bool is_storage = source.name == storage_addon && !has_source;
  if (!has_source && !is_metallb && !is_storage)
    return fail(Code::invalid, "give --chart or --manifests; only local-path and metallb need neither");
  if (!source.addresses.empty() && !is_metallb) return fail(Code::invalid, "--addresses is for the add-on metallb");
  if (!source.registry.empty() && !is_metallb && !is_storage) return fail(Code::invalid, "--registry is for local-path and metallb");
  auto addresses = source.addresses.empty() ? Result<MadeAddon>(MadeAddon{}) : addresses_addon(source);
  if (!addresses) return fail(addresses.error());
  if (is_metallb) as_metallb(source, present);
  const auto objects =
      is_storage ? Result<std::vector<Json>>(std::in_place, storage_objects(source.registry)) : read_manifest_files(source.manifests);
  if (!objects) return fail(objects.error());
  auto made = source.chart.empty() ? make_manifest_addon(source, *objects) : make_chart_addon(source, present);
  if (!made) return fail(made.error());
  std::vector<MadeAddon> out{std::move(*made)};
  if (!source.addresses.empty()) out.push_back(std::move(*addresses));
  return out;
}

Json addon_entry(const Json& version, const Json& settings) {
  Json out{{"name", dig(version, "spec.addonName")}, {"versionRef", {{"name", dig(version, "metadata.name")}}}};
  if (!settings.is_null()) out.update(settings);
  return out;
}

Result<OwnAddons> addons_for_creation(const CreateClusterArgs& args) {
  std::vector<AddonSource> sources;
  if (args.local_storage) sources.push_back({.name = storage_addon, .registry = args.source.registry});
  if (!args.load_balancer.empty())
    sources.push_back({.name = balancer_addon,
                       .chart = args.load_balancer_chart,
                       .version = metallb_version,
                       .ca_file = args.load_balancer_chart.empty() ? "" : args.source.ca_file,
                       .registry = args.source.registry,
                       .addresses = args.load_balancer});
  OwnAddons out;
  for (const auto& source : sources) {
    const auto made = make_addons(source);
    if (!made) return fail(Code::invalid, "the add-on " + source.name + ": " + made.error().message);
    for (const auto& one : *made) {
      out.versions.push_back(one.version);
      out.entries.push_back(addon_entry(one.version, one.settings));
    }
  }
  return out;
}

}  // namespace endstate::kubectl
