#include "src/kubectl/bootstrap/meta_addons.hpp"

#include <array>
#include <set>

#include "controllers/cluster/addons/kinds.hpp"
#include "controllers/cluster/addons/variables.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/kubeadm_layout.hpp"
#include "reconcile/json/encode.hpp"
#include "src/catalog/templates.hpp"
#include "src/kubectl/bootstrap/embedded.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/objects/local_path.hpp"
#include "src/kubectl/wait/addon_progress.hpp"

namespace endstate::kubectl {
namespace {

std::vector<Json> network_objects(const MetaRequest& request, const CatalogPackages& catalog, const Json& config) {
  for (const auto& addon : dig_items(catalog.cluster, "spec.addons")) {
    if (dig_text(addon, "name") != "network") continue;
    addons::AddonVariables variables{{"podCIDR", dig_text(config, "networking.podSubnet")},
                                     {"serviceCIDR", dig_text(config, "networking.serviceSubnet")},
                                     {"apiHost", request.address},
                                     {"apiPort", "6443"},
                                     {"trust", ""}};
    for (const auto& value : dig_items(addon, "values")) variables["values." + dig_text(value, "name")] = dig_text(value, "default");
    auto objects = template_documents(addons::replace_variables(dig_text(addon, "manifest"), variables).value());
    std::erase_if(objects, [](const Json& object) { return dig_text(object, "metadata.name") == addons::reflector_daemons; });
    return objects;
  }
  return {};
}

bool gives_access(const Json& object) {
  const auto kind = dig_text(object, "kind");
  return kind == "Namespace" || kind == "ServiceAccount" || api_group_of(object) == "rbac.authorization.k8s.io";
}

MetaAddon meta_addon(std::string name, std::vector<Json> objects) {
  MetaAddon out{std::move(name)};
  for (auto& object : objects) {
    auto& part = gives_access(object) ? out.access : out.objects;
    part.push_back(std::move(object));
  }
  return out;
}

// The Cluster or its class has another version of the add-on, or none.
bool is_users_choice(const MetaAddon& addon, const Json& cluster) {
  const auto effective = with_effective_spec(cluster);
  const auto* entry = element_named(dig_items(effective, "spec.addons"), addon.name);
  return entry != nullptr &&
         (dig(*entry, "enabled") == false || !dig_text(*entry, "versionRef.name").starts_with(meta_package_prefix + addon.name + "."));
}

// The operator may write just these objects, and those of the versions that still run. A server-side apply names its object, also when it
// creates that.
std::vector<Json> rights_for(const std::vector<MetaAddon>& all, const Json& cluster) {
  std::set<std::array<std::string, 3>> objects;
  for (const auto& addon : all) {
    for (const auto& o : addon.objects)
      objects.insert(
          {api_group_of(o), addons::builtin_place(api_group_of(o), dig_text(o, "kind")).value().plural, dig_text(o, "metadata.name")});
    const auto* status = element_named(dig_items(cluster, "status.addons"), addon.name);
    if (status == nullptr || !dig_text(*status, "rollout.version").starts_with(meta_package_prefix)) continue;
    for (const auto& o : dig_items(*status, "objects"))
      if (!gives_access(o)) objects.insert({api_group_of(o), dig_text(o, "resource"), dig_text(o, "name")});
  }
  auto out = template_documents(bootstrap_addon_rights_yaml());
  for (const auto& [group, resource, name] : objects)
    out.front()["rules"].push_back(
        {{"apiGroups", {group}}, {"resources", {resource}}, {"resourceNames", {name}}, {"verbs", {"get", "create", "patch", "delete"}}});
  return out;
}

bool was_rejected(const Json& entry, const Json& cluster) {
  const auto* rollout = element_named(dig_items(cluster, "status.controlPlane.addonRollouts"), dig_text(entry, "name"));
  return rollout != nullptr && dig(*rollout, "rejected") == entry;
}

}  // namespace

Json MetaAddon::version() const {
  const auto manifest = yaml_stream(objects);
  return {{"apiVersion", "endstate.dev/v1alpha1"},
          {"kind", "AddonVersion"},
          {"metadata", {{"name", meta_package_prefix + name + "." + reconcile::hash_of(manifest)}}},
          {"spec", {{"addonName", name}, {"source", "bootstrap"}, {"manifest", manifest}}}};
}

std::vector<MetaAddon> meta_addons(const MetaRequest& request, const MetaSources& sources, const Json& config) {
  return {meta_addon(addons::network_addon, network_objects(request, sources.catalog, config)),
          meta_addon(addons::storage_addon, storage_objects(request.args.source.registry))};
}

// The operator can't start without the network, so it can't repair that while it doesn't run.
std::vector<Json> meta_objects(const std::vector<MetaAddon>& all, const Json& cluster, bool has_operator) {
  auto out = rights_for(all, cluster);
  out.push_back(template_documents(system_namespace_yaml()).at(0));
  for (const auto& addon : all) {
    if (is_users_choice(addon, cluster)) continue;
    const auto* entry = element_named(dig_items(cluster, "spec.addons"), addon.name);
    out.insert(out.end(), addon.access.begin(), addon.access.end());
    if (entry == nullptr || !has_operator) out.insert(out.end(), addon.objects.begin(), addon.objects.end());
  }
  return out;
}

Json with_meta_addons(const std::vector<MetaAddon>& all, const Json& cluster) {
  Json out = dig_items(cluster, "spec.addons");
  for (const auto& addon : all) {
    if (is_users_choice(addon, cluster)) continue;
    const Json version{{"name", dig_text(addon.version(), "metadata.name")}};
    if (element_named(out, addon.name) == nullptr) out.push_back({{"name", addon.name}, {"versionRef", version}, {"takeOwnership", true}});
    for (auto& entry : out) {
      if (dig_text(entry, "name") != addon.name) continue;
      entry["versionRef"] = version;
      if (was_rejected(entry, cluster)) entry["attempt"] = entry.value("attempt", 1) + 1;
    }
  }
  return out;
}

// A freeze may hold a version for days, and the former one runs meanwhile. A first version can't be rolled back, so its trial isn't
// awaited.
Awaited look_at_meta_addons(const std::vector<MetaAddon>& all, const v1alpha1::Cluster& cluster, std::string& failure) {
  const auto& by = cluster.status.blocked_by;
  const auto hold = is_paused(cluster) ? "the Cluster is paused" : by && by->kind == "ChangeBudget" ? by->message.str() : "";
  Awaited out{.lines = {}, .is_done = true};
  for (const auto& addon : all) {
    const auto* wanted = addons::entry_named(cluster.spec.addons, addon.name);
    if (wanted == nullptr || version_of(*wanted) != dig_text(addon.version(), "metadata.name")) continue;
    const auto* status = addons::entry_named(cluster.status.addons, addon.name);
    const auto* past = addons::entry_named(cluster.status.control_plane.addon_rollouts, addon.name);
    const bool is_new = !has_begun(status, *wanted), has_failed = is_rejected(past, *wanted);
    const bool is_on_trial = !is_new && past != nullptr && past->last_good && status->rollout->result != v1alpha1::AddonResult::complete;
    if (!has_failed && ((is_new && !hold.empty()) || (is_on_trial && is_paused(cluster))))
      out.lines.emplace_back(addon.name, "waits: " + hold);
    else if (is_new || has_failed || is_on_trial)
      look_at_addon(cluster, *wanted, out, failure);
    else {
      out.lines.emplace_back(addon.name, status->health.problem.empty() ? "runs" : status->health.problem.str());
      out.is_done = out.is_done && status->health.problem.empty();
    }
  }
  return out;
}

}  // namespace endstate::kubectl
