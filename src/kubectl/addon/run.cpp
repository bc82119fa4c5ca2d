#include "src/kubectl/addon/run.hpp"

#include "apis/v1alpha1/addon_version.hpp"
#include "controllers/cluster/addons/reader/documents.hpp"
#include "src/catalog/templates.hpp"
#include "src/kubectl/addon/embedded.hpp"
#include "src/kubectl/addon/in_cluster.hpp"
#include "src/kubectl/addon/present_values.hpp"
#include "src/kubectl/addon/standard.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/objects/addon_names.hpp"
#include "src/kubectl/objects/balancer.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/objects/policies.hpp"
#include "src/kubectl/versions/lock.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

Result<std::vector<MadeAddon>> made_with_notes(const AddonSource& source, std::ostream& err, const PresentValues* present = nullptr) {
  auto made = make_addons(source, present);
  if (made)
    for (const auto& note : made->front().notes) err << "note: " << plain(note) << "\n";
  return made;
}

Json in_namespace(Json object, std::string_view name_space) {
  if (!object.is_null() && !name_space.empty()) object["metadata"]["namespace"] = name_space;
  return object;
}

// They belong into the namespace of each Cluster, which is unknown without --cluster.
Result<void> write_secrets(const MadeAddon& made, const std::string& file, const std::string& name_space = {}) {
  const auto& secret = made.secret.is_null() ? made.values_secret : made.secret;
  if (secret.is_null()) return {};
  if (file.empty()) return fail(Code::invalid, "the add-on has Secrets, which don't belong into Git: name a file with --secrets-out");
  return write_private(file, yaml_stream(std::vector<Json>(1, in_namespace(secret, name_space))));
}

// A cluster that was adopted earlier has policies that know no add-ons.
std::vector<Json> rights_for_addons() {
  auto out = template_documents(addon_rights_yaml());
  for (auto& policy : template_documents(policies_manifest()))
    if (const auto name = dig_text(policy, "metadata.name"); dig_text(policy, "kind") == "ValidatingAdmissionPolicy" &&
                                                             (name == "operator.endstate.dev" || name == "operator-secrets.endstate.dev"))
      out.push_back(std::move(policy));
  return out;
}

// Another zlib may compress the same manifest otherwise.
Json expanded_spec(const Json& version) {
  auto out = dig(version, "spec");
  const auto compressed = dig_text(out, "compressedManifest");
  if (compressed.empty()) return out;
  out.erase("compressedManifest");
  out["manifest"] = addons::manifest_of({.addon_name = {}, .compressed_manifest = compressed}).value_or(compressed);
  return out;
}

// What exists under these names is never changed, so it must be the same.
Result<void> check_stored(const Session& s, const MadeAddon& made) {
  const auto name = dig_text(made.version, "metadata.name");
  const auto version = get_json(s.client, resource_of<api::AddonVersion>, "", name);
  if (!version) return fail(version.error());
  if (!version->is_null() && expanded_spec(*version) != expanded_spec(made.version))
    return fail(Code::conflict, "the AddonVersion " + name + " exists with another content: give another --version-name");
  if (made.secret.is_null()) return {};
  const auto secret =
      get_json(s.client, resource_of_manifest(made.secret), std::string(api::system_namespace), dig_text(made.secret, "metadata.name"));
  if (!secret) return fail(secret.error());
  if (secret->is_null() || dig(*secret, "data") == dig(made.secret, "data")) return {};
  if (version->is_null())
    return fail(Code::conflict, "the Secret " + std::string(api::system_namespace) + "/" + dig_text(made.secret, "metadata.name") +
                                    " is left from another version of that name: delete it, or give another --version-name");
  return fail(Code::conflict,
              "the AddonVersion " + name + " keeps the Secrets that it was made with. For new ones, give another --version-name");
}

Result<void> check_addresses(const Session& s, const AddonArgs& args, const Json& cluster) {
  if (args.source.addresses.empty()) return {};
  auto used = ranges_of_balancers(s.client, s.name_space, args.cluster, is_the_meta_cluster(cluster));
  const auto hosts = used ? list_where_allowed(s.client, resource_of<api::Host>, s.name_space) : fail(used.error());
  if (!hosts) return fail(hosts.error());
  for (const auto& host : *hosts)
    used->push_back({range_of_address(dig_text(host, "spec.address")), "the address of Host " + dig_text(host, "metadata.name")});
  for (const std::string of : {"pods", "services"})
    for (const auto& range : dig_items(cluster, "spec.clusterNetwork." + of + ".cidrBlocks"))
      used->push_back({dig_text(range, ""), "the range of the cluster's " + of});
  for (const char* path : {"spec.controlPlane.endpoint.host", "status.controlPlane.endpoint.host"})
    used->push_back({range_of_address(dig_text(cluster, path)), "the cluster's endpoint"});
  const auto conflict = balancer_conflict(args.source.addresses, *used);
  return conflict.empty() ? Result<void>() : fail(Code::conflict, "--addresses: " + conflict);
}

// Returns the AddonVersion that the Cluster names for this add-on, or null.
Result<Json> present_version(const Session& s, const Json& cluster, const std::string& addon) {
  for (const auto& entry : dig_items(cluster, "spec.addons")) {
    const auto name = dig_text(entry, "versionRef.name");
    if (dig_text(entry, "name") == addon && !name.empty()) return get_json(s.client, resource_of<api::AddonVersion>, "", name);
  }
  return Result<Json>();
}

// A new range doesn't replace the MetalLB that runs.
bool changes_only_addresses(const AddonSource& source, const Json& cluster) {
  const auto* entry = element_named(dig_items(cluster, "spec.addons"), balancer_addon);
  return source.name == balancer_addon && !source.addresses.empty() && entry != nullptr && dig(*entry, "enabled") != false &&
         (source.chart + source.repository + source.version + source.registry + source.version_name).empty() && source.manifests.empty() &&
         source.value_files.empty() && source.value_sets.empty();
}

// New values don't take MetalLB to endstate's default version.
bool keeps_version(const AddonSource& source) {
  return source.name == balancer_addon && source.chart.empty() && source.manifests.empty() && source.version.empty();
}

// An upgrade doesn't move an add-on.
Result<std::vector<MadeAddon>> made_for_cluster(const Session& s, const AddonArgs& args, const Json& cluster, const Json& present) {
  auto source = args.source;
  if (source.name_space.empty()) source.name_space = dig_text(present, "spec.namespace");
  if (changes_only_addresses(source, cluster) && !args.resets_values && !source.skip_hooks && !source.is_irreversible) {
    auto made = addresses_addon(source);
    if (!made) return fail(made.error());
    return std::vector<MadeAddon>{std::move(*made)};
  }
  if (keeps_version(source)) {
    const auto* entry = element_named(dig_items(cluster, "spec.addons"), balancer_addon);
    const auto named = entry != nullptr && dig(*entry, "enabled") != false ? dig_text(*entry, "versionRef.name") : "";
    if (present.is_null() && !named.empty())
      return fail(Code::invalid, "the Cluster names the AddonVersion " + named + ", which doesn't exist: give --version");
    source.version = dig_text(present, "spec.version");
  }
  if (cluster.is_null()) return made_with_notes(source, s.err);
  const auto values = present_values(s, args, cluster);
  return values ? made_with_notes(source, s.err, &*values) : fail(values.error());
}

// -o yaml prints what is written, and Git needs a version also if it is stored already.
Result<void> print_if_stored(const Session& s, const Json& version) {
  const auto same = patch_json(s.client, resource_of<api::AddonVersion>, "", dig_text(version, "metadata.name"), Json::object());
  return same || same.error().code == Code::not_found ? Result<void>() : fail(same.error());
}

int add_addon(const Session& s, AddonArgs args, std::istream& answers) {
  if (!args.source.addresses.empty() && args.cluster.empty()) return s.fail("--addresses needs --cluster", exit_code::usage);
  const auto cluster = (args.cluster.empty() ? Result<Json>() : existing_cluster(s, args.cluster)).transform(with_effective_spec);
  if (!cluster) return report_addon_error(s, cluster.error());
  if (args.source.kubernetes.empty()) args.source.kubernetes = dig_text(*cluster, "status.controlPlane.version");
  const bool needs_present = args.source.name_space.empty() || keeps_version(args.source);
  const auto present = needs_present ? present_version(s, *cluster, args.source.name) : Result<Json>();
  if (!present) return s.fail(present.error());
  const auto made = made_for_cluster(s, args, *cluster, *present);
  if (!made) return report_catalog_error(made.error(), s.err);
  auto done = check_addresses(s, args, *cluster);
  for (const auto& one : *made) done = then(done, [&] { return check_stored(s, one); });
  if (s.client.is_dry_run() && args.secrets_out.empty() && !(made->front().secret.is_null() && made->front().values_secret.is_null()))
    s.err << "note: the add-on has Secrets, which aren't printed: --secrets-out writes them into a file\n";
  if (!args.secrets_out.empty())
    done = then(done, [&] { return write_secrets(made->front(), args.secrets_out, args.cluster.empty() ? "" : s.name_space); });
  std::vector<Json> entries;
  const auto delivery = s.client.is_dry_run() ? Delivery::dry_run_server : Delivery::create;
  for (const auto& one : *made) {
    for (const auto& object : {in_namespace(one.secret, api::system_namespace), in_namespace(one.values_secret, s.name_space), one.version})
      if (done && !object.is_null()) done = create_missing(s.client, object, delivery, s.out);
    if (done && s.client.is_dry_run()) done = print_if_stored(s, one.version);
    entries.push_back(addon_entry(one.version, one.settings));
  }
  if (!done) return report_addon_error(s, done.error());
  return args.cluster.empty() ? exit_code::good : set_addons(s, args, entries, answers);
}

}  // namespace

bool needs_cluster(const AddonArgs& args, const Common& common) {
  return args.verb != AddonVerb::rights && (args.verb != AddonVerb::add || !common.prints_yaml || !args.cluster.empty());
}

int print_addon(const AddonArgs& args, std::ostream& out, std::ostream& err) {
  if (args.verb == AddonVerb::rights) {
    out << yaml_stream(rights_for_addons());
    return exit_code::good;
  }
  const auto made = made_with_notes(args.source, err);
  if (!made) return report_catalog_error(made.error(), err);
  if (const auto written = write_secrets(made->front(), args.secrets_out); !written) return report_catalog_error(written.error(), err);
  for (const auto& one : *made) {
    out << yaml_stream(std::vector<Json>(1, one.version));
    if (!one.settings.empty())
      err << "note: the Cluster's spec.addons needs " << plain(addon_entry(one.version, one.settings).dump()) << "\n";
  }
  return exit_code::good;
}

int run_addon(const Session& s, const AddonArgs& args, std::istream& answers) {
  if (args.verb == AddonVerb::add) return add_addon(s, args, answers);
  if (args.verb == AddonVerb::remove) return remove_addon(s, args, answers);
  const auto version = get_json(s.client, resource_of<api::AddonVersion>, "", args.source.name);
  if (!version) return s.fail(version.error());
  if (version->is_null())
    return s.fail("there is no AddonVersion " + args.source.name + ": kubectl get addonversions lists them", exit_code::no);
  return set_addons(s, args, std::vector<Json>(1, addon_entry(*version, nullptr)), answers);
}

}  // namespace endstate::kubectl
