#include "controllers/cluster/hosted/children/child_fit.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "controllers/cluster/hosted/children/covers.hpp"
#include "controllers/cluster/hosted/children/own_settings.hpp"
#include "controllers/common/quantity.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"

namespace endstate::cluster {
namespace {

using Object = nlohmann::ordered_json;

const Object::json_pointer storage("/resources/requests/storage");

bool is_larger(const Object& there, const Object& wanted) {
  if (!there.contains(storage) || !wanted.contains(storage) || !there[storage].is_string() || !wanted[storage].is_string()) return false;
  const auto a = parse_quantity(there[storage].get<std::string>()), b = parse_quantity(wanted[storage].get<std::string>());
  return a && b && *a > *b;
}

// A volume can grow, but not shrink.
std::string fit_claim(Object& spec, const Object& there) {
  std::string lost;
  if (spec.contains("storageClassName") && there.contains("storageClassName") && spec["storageClassName"] != there["storageClassName"])
    lost = "it is of storageClassName " + there["storageClassName"].dump() + ", and a volume doesn't move between classes";
  for (const auto* name : {"accessModes", "storageClassName"})
    if (there.contains(name)) spec[name] = there[name];
  if (is_larger(there, spec)) spec[storage] = there[storage];
  return lost;
}

std::string fit_volumes(Object& spec, const Object& there) {
  constexpr auto name = "volumeClaimTemplates";
  if (!spec.contains(name) || !there.contains(name)) return {};
  const bool same = covers(there[name].dump(), spec[name].dump());
  spec[name] = there[name];
  return same ? std::string() : "its volumes stay as they were made";
}

// A Service keeps the class of its load balancer, also one that a webhook of the cloud has set.
std::string fit_balancer(Object& spec, const Object& there) {
  constexpr auto name = "loadBalancerClass";
  const auto had = there.value(name, ""), asked = spec.value(name, "");
  spec.erase(name);
  if (!had.empty()) spec[name] = had;
  if (asked.empty() || asked == had) return {};
  return "Kubernetes can't change the loadBalancerClass of a Service. Delete the Service to have it made anew, which may change its "
         "address";
}

// Returns whether the stored list has an entry whose key isn't wanted.
bool has_surplus(const Object& there, const Object& wanted, const char* path, const char* key, std::string_view prefix = {}) {
  const auto had = reconcile::list_at(there, path), asked = reconcile::list_at(wanted, path);
  return std::any_of(had.begin(), had.end(), [&](const Object& entry) {
    if (!entry.contains(key) || (!prefix.empty() && !entry.value(key, "").starts_with(prefix))) return false;
    return std::none_of(asked.begin(), asked.end(), [&](const Object& one) { return one.contains(key) && one[key] == entry[key]; });
  });
}
// The tunnel's server comes with an annotation.
bool has_surplus_note(const Object& there, const Object& wanted) {
  const auto note = Object::json_pointer("/template/metadata/annotations") / std::string(tunnel_certificate);
  return there.is_object() && there.contains(note) && !wanted.contains(note);
}

bool has_surplus_amount(const Object& there, const Object& wanted) {
  const Object::json_pointer resources("/template/spec/containers/0/resources");
  const auto had = there.is_object() && there.contains(resources) ? there[resources].flatten() : Object::object();
  for (auto at = had.begin(); at != had.end(); ++at)
    if (!at->is_null() && !wanted.contains(resources / Object::json_pointer(at.key()))) return true;
  return false;
}

std::optional<reconcile::write::Operation> service_removal(const ChildObject& wanted, const reconcile::ObjectMeta& meta,
                                                           const Object& there) {
  reconcile::MergePatch changes;
  const auto keys = "," + std::string(meta.annotations.get(exposure_keys)) + ",";
  for (const auto& [key, value] : meta.annotations)
    if (keys.find("," + key.str() + ",") != std::string::npos && !wanted.metadata.annotations.has(key.view()))
      changes.remove({"metadata", "annotations", key.str()});
  const auto spec = Object::parse(wanted.spec.raw.view());
  if (changes.empty() && has_surplus(there, spec, "/ports", "port")) changes.set({"spec", "ports"}, reconcile::Json{spec["ports"].dump()});
  if (changes.empty()) return std::nullopt;
  return reconcile::write::Patch{std::move(changes)};
}

// The template is replaced in one write, so that the pods are replaced once.
std::optional<reconcile::write::Operation> template_removal(const ChildObject& wanted, const Object& there) {
  const auto spec = Object::parse(wanted.spec.raw.view());
  const bool loses_amount = wanted.metadata.annotations.has(own_settings_note) && has_surplus_amount(there, spec);
  if (!loses_amount && !has_surplus_note(there, spec) && !has_surplus(there, spec, "/template/spec/containers/0/ports", "containerPort") &&
      !has_surplus(there, spec, "/template/spec/containers/0/env", "name", "ETCD_"))
    return std::nullopt;
  reconcile::JsonPatch steps;
  steps.replace("/spec/template", reconcile::Json{spec["template"].dump()});
  for (const auto& [key, value] : wanted.metadata.annotations) steps.add("/metadata/annotations/" + reconcile::pointer(key.view()), value);
  return reconcile::write::PatchSteps{std::move(steps)};
}

}  // namespace

std::optional<reconcile::write::Operation> removal(const ChildObject& wanted, const reconcile::ObjectMeta& there,
                                                   const reconcile::Json& spec) {
  const auto stored = Object::parse(spec.raw.view(), nullptr, false);
  if (wanted.kind == &reconcile::kind_of<reconcile::Service>) return service_removal(wanted, there, stored);
  const bool workload =
      wanted.kind == &reconcile::kind_of<reconcile::Deployment> || wanted.kind == &reconcile::kind_of<reconcile::StatefulSet>;
  return workload && !there.annotations.empty() ? template_removal(wanted, stored) : std::nullopt;
}

Fitted fit(const ChildObject& wanted, const reconcile::Json& found) {
  const bool claim = wanted.kind == &reconcile::kind_of<reconcile::PersistentVolumeClaim>;
  const bool balancer = wanted.kind == &reconcile::kind_of<reconcile::Service> && wanted.metadata.annotations.has(exposure_keys);
  if (!claim && !balancer && wanted.kind != &reconcile::kind_of<reconcile::StatefulSet>) return {wanted, {}};
  const auto there = Object::parse(found.raw.view(), nullptr, false);
  if (!there.is_object()) return {wanted, {}};
  auto spec = Object::parse(wanted.spec.raw.view());
  auto lost = claim ? fit_claim(spec, there) : balancer ? fit_balancer(spec, there) : fit_volumes(spec, there);
  return {{wanted.kind, wanted.metadata, {spec.dump()}}, std::move(lost)};
}

std::string mark_of(const ChildObject& wanted, const reconcile::ObjectMeta& there) {
  const auto version = there.generation ? std::to_string(*there.generation) : "v" + there.resource_version.str();
  return std::string(child_mark) + std::string(wanted.kind->resource->plural) + "/" + wanted.metadata.name + "/" +
         reconcile::hash_of(reconcile::encode(wanted)) + "/" + version;
}

void remember(std::set<std::string, std::less<>>& applied, std::string_view mark) {
  const auto object = mark.substr(0, mark.rfind('/', mark.rfind('/') - 1) + 1);
  for (auto it = applied.lower_bound(object); it != applied.end() && it->starts_with(object);) it = applied.erase(it);
  applied.emplace(mark);
}

}  // namespace endstate::cluster
