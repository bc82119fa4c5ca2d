#include "src/kubectl/archive/state.hpp"

#include "apis/v1alpha1/addon_version.hpp"
#include "apis/v1alpha1/all/kinds.hpp"
#include "controllers/cluster/hosted/children/own_settings.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/pki/encryption.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::resource_of;

constexpr int deepest_state_object = 200;
constexpr reconcile::Resource cron_job_resource{"batch", "v1", "cronjobs", "CronJob"};

// HostAssignments live in the business clusters. Ledgers, the Fence, Approvals and restores are valid in one meta cluster only.
constexpr std::array all_state_resources{&core_resource::name_space,
                                         &core_resource::secret,
                                         &core_resource::config_map,
                                         &cron_job_resource,
                                         &resource_of<v1alpha1::ClusterPackageVersion>,
                                         &resource_of<v1alpha1::MachinePackageVersion>,
                                         &resource_of<v1alpha1::AddonVersion>,
                                         &resource_of<v1alpha1::ClusterClass>,
                                         &resource_of<v1alpha1::ChangeBudget>,
                                         &resource_of<v1alpha1::MetricSource>,
                                         &resource_of<v1alpha1::RepairPolicy>,
                                         &resource_of<v1alpha1::ReleaseChannel>,
                                         &resource_of<v1alpha1::Cluster>,
                                         &resource_of<v1alpha1::MachineSet>,
                                         &resource_of<reconcile::ControllerRevision>,
                                         &resource_of<v1alpha1::Machine>,
                                         &resource_of<v1alpha1::Host>,
                                         &resource_of<v1alpha1::Repair>,
                                         &resource_of<v1alpha1::BackupTarget>};

struct ObjectHead {
  reconcile::Text api_version, kind;
  reconcile::ObjectMeta metadata;
  reconcile::Json spec;
};
consteval auto describe(const ObjectHead*) {
  using reconcile::field;
  return reconcile::object("An object without its status.", field<&ObjectHead::api_version>("apiVersion", ""),
                           field<&ObjectHead::kind>("kind", ""), field<&ObjectHead::metadata>("metadata", ""),
                           field<&ObjectHead::spec>("spec", ""));
}

const char* kind_in_field(std::string_view field) {
  for (const auto* name : {"secretRef", "basicAuthRef", "webhookSecretRef", "kubeconfigSecret", "imagePullSecrets", "drillKeyRef"})
    if (field == name) return "Secret";
  if (field == "caRef" || field == "configRef" || field == "policyRef") return "ConfigMap";
  return field == "installerRef" ? "CronJob" : nullptr;
}

// The Jobs of probes run in the business cluster.
void collect_references(const Json& value, const char* kind, const std::string& name_space, std::set<StateReference>& out) {
  if (const auto name = kind ? dig_text(value, "name") : ""; !name.empty()) out.insert({kind, name_space, name});
  if (value.is_array())
    for (const auto& item : value) collect_references(item, kind, name_space, out);
  if (value.is_object())
    for (const auto& field : value.items())
      if (field.key() != "probes") collect_references(field.value(), kind_in_field(field.key()), name_space, out);
}

}  // namespace

std::span<const reconcile::Resource* const> state_resources() { return all_state_resources; }

const reconcile::Resource* state_resource(std::string_view kind) {
  for (const auto* resource : all_state_resources)
    if (resource->kind == kind) return resource;
  return nullptr;
}

StateReference reference_to(const Json& object) {
  return {dig_text(object, "kind"), dig_text(object, "metadata.namespace"), dig_text(object, "metadata.name")};
}

std::vector<StateReference> key_secrets(const Json& object) {
  const auto& plane = dig(object, "status.controlPlane");
  std::vector<StateReference> out;
  const auto add = [&](std::string_view suffix) {
    out.push_back({"Secret", dig_text(object, "metadata.namespace"), (dig_text(object, "metadata.name") + "-").append(suffix)});
  };
  const auto type = dig_text(object, "spec.controlPlane.type");
  if (type == "Machines" && !dig(plane, "encryption").is_null()) add(cluster::encryption_suffix);
  if (type != "Hosted" || dig_items(plane, "certificates").empty()) return out;
  for (const auto ca : cluster::all_cas) add(secret_suffix(ca));
  add(cluster::service_account_suffix);
  if (!dig(plane, "encryption").is_null()) add(cluster::encryption_suffix);
  if (const auto id = cluster::files_in(dig_text(plane, "settings.current")); !id.empty()) add(std::string(cluster::settings_prefix) + id);
  return out;
}

std::set<StateReference> references_of(const Json& object) {
  const auto own = reference_to(object);
  // What a class names is in the namespaces of its Clusters, whose effective specs name it, too.
  if (!dig_text(object, "apiVersion").starts_with(v1alpha1::group) || own.kind == "ClusterClass") return {};
  std::set<StateReference> out;
  if (!own.name_space.empty()) out.insert({"Namespace", "", own.name_space});
  if (own.kind == "Cluster")
    for (auto& secret : key_secrets(object)) out.insert(std::move(secret));
  const bool is_in_system = own.name_space.empty() && own.kind != "MachinePackageVersion" && own.kind != "AddonVersion";
  for (const char* running : {"status.controlPlane.addons", "status.controlPlane.addonRollouts"})  // a rollback's values, too
    collect_references(dig(object, running), nullptr, own.name_space, out);
  const Json effective = own.kind == "Cluster" ? with_effective_spec(object) : Json();
  collect_references(dig(effective.is_null() ? object : effective, "spec"), nullptr,
                     is_in_system ? std::string(v1alpha1::system_namespace) : own.name_space, out);
  return out;
}

std::string check_state(const std::vector<std::string>& objects, const Json& manifest) {
  if (dig(manifest, "objects") != objects.size()) return "it has another number of objects than its manifest says";
  std::set<StateReference> present, named, keys;
  for (const auto& text : objects) {
    const auto object = parse_head(text);
    const auto own = reference_to(object);
    if (!state_resource(own.kind) || own.name.empty()) return "one of its objects can't be read";
    present.insert(own);
    named.merge(references_of(object));
    if (own.kind == "Cluster")
      for (auto& secret : key_secrets(object)) keys.insert(std::move(secret));
  }
  const auto& missing = dig_items(manifest, "missing");
  for (const auto& one : named) {
    const bool is_optional = one.kind == "Secret" && one.name_space.empty();
    const bool was_missing = !keys.contains(one) && std::find(missing.begin(), missing.end(), one.str()) != missing.end();
    if (!present.contains(one) && !is_optional && !was_missing) return "it lacks the " + one.str();
  }
  return {};
}

Json parse_object(std::string_view text) { return reconcile::parse_untrusted(text, deepest_state_object); }

Json parse_head(std::string_view text) {
  reconcile::Pool pool;
  const auto head = reconcile::decode<ObjectHead>(text, pool);
  return parse_object(head && (head->kind == "Machine" || head->kind == "Host") ? std::string_view(reconcile::encode(*head)) : text);
}

std::string secret_value(const Json& secret, std::string_view key) {
  return reconcile::from_base64_lines(reconcile::text_at(dig(secret, "data"), key)).value_or("");
}

}  // namespace endstate::kubectl
