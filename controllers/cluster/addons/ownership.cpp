#include "controllers/cluster/addons/ownership.hpp"

#include <array>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {

std::string other_owner_of(const std::string& stored) {
  struct OwnerMark {
    const char *place, *key, *owner;
  };
  // Not the label app.kubernetes.io/managed-by, which charts set themselves.
  static constexpr std::array marks{OwnerMark{"labels", "helm.toolkit.fluxcd.io/name", "Flux's HelmRelease "},
                                    OwnerMark{"labels", "kustomize.toolkit.fluxcd.io/name", "Flux's Kustomization "},
                                    OwnerMark{"annotations", "meta.helm.sh/release-name", "the Helm release "},
                                    OwnerMark{"annotations", "argocd.argoproj.io/tracking-id", "Argo CD, as "}};
  const auto object = nlohmann::json::parse(stored, nullptr, false);
  const auto meta = object.is_object() ? object.value("metadata", nlohmann::json::object()) : nlohmann::json::object();
  const auto value_at = [&](const char* place, std::string_view key) {
    return reconcile::text_at(meta.value(place, nlohmann::json()), key);
  };
  if (!value_at("labels", v1alpha1::label::addon).empty()) return {};  // it was taken over before
  for (const auto& mark : marks)
    if (const auto name = value_at(mark.place, mark.key); !name.empty()) return mark.owner + name;
  return reconcile::text_at(object, "kind") == "Namespace" ? "" : "somebody else";  // a rollback would delete it
}

}  // namespace endstate::addons
