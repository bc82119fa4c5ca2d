// The marks that Flux, Helm and Argo CD leave on the objects that they apply. Pure.
#pragma once
#include <array>
#include <string>

#include "reconcile/kube/kind.hpp"

namespace endstate {

struct ApplierMark {
  bool is_label;  // or else an annotation
  const char *key, *applier;
};
// Not the label app.kubernetes.io/managed-by, which charts set themselves.
inline constexpr std::array applier_marks{ApplierMark{true, "helm.toolkit.fluxcd.io/name", "Flux's HelmRelease "},
                                          ApplierMark{true, "kustomize.toolkit.fluxcd.io/name", "Flux's Kustomization "},
                                          ApplierMark{false, "meta.helm.sh/release-name", "the Helm release "},
                                          ApplierMark{false, "argocd.argoproj.io/tracking-id", "Argo CD, as "}};

// Returns a text such as "the Helm release cilium", or "".
inline std::string applier_of(const reconcile::ObjectMeta& meta) {
  for (const auto& mark : applier_marks)
    if (const auto name = (mark.is_label ? meta.labels : meta.annotations).get(mark.key); !name.empty())
      return mark.applier + std::string(name);
  return {};
}

}  // namespace endstate
