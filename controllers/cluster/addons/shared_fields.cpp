#include "controllers/cluster/addons/shared_fields.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {
namespace {

using nlohmann::json;

// They set first values, as endstate does. One from which an object was taken over stays a manager of the fields that didn't change.
constexpr std::array installers{"endstate", "kubectl", "helm", "kustomize-controller", "argocd"};

constexpr std::string_view addons_manager = "endstate-addons", pod_security_prefix = "pod-security.kubernetes.io/";

// Of the items of a list, managedFields names the one with these keys as k:{"name":"a"}.
json* item_with_keys(json& list, std::string_view keys_text) {
  const auto keys = json::parse(keys_text, nullptr, false);
  if (!list.is_array() || !keys.is_object()) return nullptr;
  for (auto& item : list) {
    bool has_all = item.is_object();
    for (const auto& [key, value] : keys.items()) has_all = has_all && item.value(key, json()) == value;
    if (has_all) return &item;
  }
  return nullptr;
}

void drop_owned(json& wanted, const json& owned, bool is_aggregated) {
  if (!owned.is_object()) return;
  for (const auto& [step, below] : owned.items()) {
    const auto name = step.substr(std::min<std::size_t>(2, step.size()));
    if (step.starts_with("k:")) {
      if (auto* item = item_with_keys(wanted, name)) drop_owned(*item, below, false);
    } else if (step.starts_with("f:") && wanted.is_object() && wanted.contains(name)) {
      if (name == "replicas" || name == "caBundle" || (name == "rules" && is_aggregated))
        wanted.erase(name);
      else
        drop_owned(wanted[name], below, false);
    }
  }
}

void drop_pod_security(json& wanted, const json& entry) {
  const json::json_pointer labels("/metadata/labels");
  if (!wanted.contains(labels) || !wanted[labels].is_object()) return;
  const auto owned = reconcile::value_at(entry, "/fieldsV1/f:metadata/f:labels");
  for (const auto& label : owned.items())
    if (label.key().starts_with("f:" + std::string(pod_security_prefix))) wanted[labels].erase(label.key().substr(2));
}

}  // namespace

bool sets_pod_security(const WantedObject& object) { return object.kind == "Namespace" && object.body.contains(pod_security_prefix); }

bool may_be_shared(const WantedObject& object) {
  if (object.kind == "CustomResourceDefinition") return object.body.find(R"("caBundle":")") != std::string::npos;
  return std::ranges::any_of(std::array{R"("replicas":)", R"("caBundle":)", R"("aggregationRule":)"},
                             [&](const char* field) { return object.body.find(field) != std::string::npos; });
}

std::string without_fields_of_others(const std::string& body, const std::string& stored) {
  auto wanted = json::parse(body, nullptr, false);
  const auto object = json::parse(stored, nullptr, false);
  const json::json_pointer managers("/metadata/managedFields");
  if (!wanted.is_object() || !object.is_object() || !object.contains(managers)) return body;
  for (const auto& entry : object[managers]) {
    const auto manager = reconcile::text_at(entry, "manager");
    const bool is_other = !manager.empty() && std::ranges::none_of(installers, [&](const char* own) { return manager.starts_with(own); });
    if (is_other) drop_owned(wanted, entry.value("fieldsV1", json()), wanted.contains("aggregationRule"));
    if (manager != addons_manager && reconcile::text_at(wanted, "kind") == "Namespace") drop_pod_security(wanted, entry);
  }
  return wanted.dump();
}

std::string with_fields_of_installers(const std::string& stored) {
  constexpr std::array<std::string_view, 9> former{
      "kubectl", "kubectl-client-side-apply", "kubectl-create",   "kubectl-endstate", "endstate.dev/kubectl", "before-first-apply",
      "helm",    "kustomize-controller",      "argocd-controller"};
  const auto object = json::parse(stored, nullptr, false);
  if (!reconcile::text_at(reconcile::value_at(object, "/metadata/labels"), v1alpha1::label::addon).empty()) return {};
  json out = json::array(), joined;
  bool has_former = false;
  for (const auto& entry : reconcile::list_at(object, "/metadata/managedFields")) {
    const auto manager = reconcile::text_at(entry, "manager");
    const bool is_former = std::ranges::count(former, manager) > 0;
    if (entry.contains("subresource") || !(is_former || (manager == addons_manager && reconcile::text_at(entry, "operation") == "Apply"))) {
      out.push_back(entry);
      continue;
    }
    has_former = has_former || is_former;
    joined.merge_patch(entry);
  }
  if (!has_former) return {};
  joined.update({{"manager", addons_manager}, {"operation", "Apply"}});
  out.push_back(std::move(joined));
  return out.dump();
}

std::string with_stored_versions(const std::string& body, const std::string& stored) {
  auto wanted = json::parse(body, nullptr, false);
  const auto object = json::parse(stored, nullptr, false);
  const json::json_pointer versions("/spec/versions");
  if (!wanted.contains(versions) || !object.contains(versions)) return body;
  wanted[versions] = object[versions];
  return wanted.dump();
}

}  // namespace endstate::addons
