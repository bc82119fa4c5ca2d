#include "src/kubectl/addon/present_values.hpp"

#include "apis/v1alpha1/addon_version.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "src/helm/values.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/previews/addon_changes.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

Json entry_that_counts(const Session& s, const Json& cluster, const std::string& addon) {
  const auto* entry = element_named(dig_items(cluster, "spec.addons"), addon);
  const auto* past = element_named(dig_items(cluster, "status.controlPlane.addonRollouts"), addon);
  if (entry == nullptr) return {};
  if (past == nullptr || !past->contains("rejected") || !past->contains("lastGood")) return *entry;
  const auto& good = dig(*past, "lastGood");
  if (dig(good, "chartValues") != dig(*entry, "chartValues") || dig(good, "secretRef") != dig(*entry, "secretRef"))
    s.err << "note: the values that were rolled back are dropped\n";
  return good;
}

Result<void> add_values(const Result<std::string>& yaml, Json& into) {
  const auto tree = yaml ? parse_chart_values(*yaml) : fail(yaml.error());
  if (!tree) return fail(Code::invalid, "the Cluster's values can't be kept, and --reset-values would drop them: " + tree.error().message);
  merge_chart_values(into, *tree);
  return {};
}

void drop_overridden(Json& values, const Json& later) {
  for (const auto& [key, value] : later.items())
    if (values.contains(key) && values[key].is_object() && value.is_object())
      drop_overridden(values[key], value);
    else
      values.erase(key);
}

Result<bool> has_only_members(const Session& s, const Json& cluster) {
  const auto members = dig_text(cluster, "spec.controlPlane.machineSetRef.name");
  if (members.empty()) return false;
  const auto set = get_json(s.client, resource_of<api::MachineSet>, s.name_space, members);
  if (!set) return fail(set.error());
  return dig(*set, "status.replicas") == dig(cluster, "status.machines.replicas");
}

}  // namespace

Result<PresentValues> present_values(const Session& s, const AddonArgs& args, const Json& cluster) {
  PresentValues out{.cluster = args.cluster};
  if (!args.source.manifests.empty()) return out;
  if (const auto* entry = element_named(dig_items(cluster, "spec.addons"), args.source.name)) out.entry = *entry;
  const auto only_members = has_only_members(s, cluster);
  if (!only_members) return fail(only_members.error());
  out.has_only_members = *only_members;
  if (args.resets_values) return out;
  const auto entry = entry_that_counts(s, cluster, args.source.name);
  const auto name = dig_text(entry, "versionRef.name");
  const auto version = name.empty() ? Result<Json>() : get_json(s.client, resource_of<api::AddonVersion>, "", name);
  if (!version) return fail(version.error());
  out.chart_values = dig(entry, "chartValues");
  out.secret_ref = dig(entry, "secretRef");
  out.has_foreign_secrets = dig(*version, "spec").contains("chart") && dig(*version, "spec").contains("secretRef");
  const auto secret = [&](const std::string& of) {
    return of.empty() ? Result<std::string>() : chart_values_in_secret(s.client, s.name_space, of);
  };
  auto done = add_values(dig_text(*version, "spec.chart.values"), out.of_version);
  if (done && out.has_foreign_secrets) done = add_values(secret(dig_text(*version, "spec.secretRef.name")), out.own.secret);
  if (done) done = add_values(dig_text(entry, "chartValues"), out.own.open);
  drop_overridden(out.own.secret, out.own.open);
  if (done) done = add_values(secret(dig_text(entry, "secretRef.name")), out.own.secret);
  if (!done) return fail(done.error());
  return out;
}

}  // namespace endstate::kubectl
