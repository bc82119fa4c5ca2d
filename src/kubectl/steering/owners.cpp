#include "src/kubectl/steering/owners.hpp"

#include <nlohmann/json.hpp>

#include "reconcile/json/untrusted.hpp"

namespace endstate::kubectl {

FieldOwners field_owners(std::string_view object) {
  using Pointer = nlohmann::json::json_pointer;
  const auto parsed = reconcile::parse_untrusted(object, 100);
  const Pointer entries("/metadata/managedFields");
  FieldOwners out;
  if (!parsed.contains(entries)) return out;
  bool by_flux = false, by_kubectl = false;
  for (const auto& entry : parsed[entries]) {
    const auto manager = reconcile::text_at(entry, "manager");
    const auto owns = [&](const std::string& path) { return entry.contains(Pointer("/fieldsV1" + path)); };
    const bool annotates = owns("/f:metadata/f:annotations/f:endstate.dev~1paused");
    by_flux = by_flux || manager == "kustomize-controller";
    by_kubectl = by_kubectl || (annotates && manager.starts_with("kubectl"));
    const bool is_flux = manager == "kustomize-controller" || manager == "helm-controller";
    if (!is_flux && !manager.starts_with("argocd-")) continue;
    if (annotates || owns("/f:spec/f:paused")) out.of_pause = is_flux ? "Flux" : "Argo CD";
    if (owns("/f:spec/f:template") || owns("/f:spec/f:release")) out.of_template = is_flux ? "Flux" : "Argo CD";
  }
  out.flux_ends_pause = by_flux && by_kubectl;
  return out;
}

}  // namespace endstate::kubectl
