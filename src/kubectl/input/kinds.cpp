#include "src/kubectl/input/kinds.hpp"

#include "apis/v1alpha1/names.hpp"
#include "reconcile/base/strings.hpp"
#include "src/kubectl/args/targets.hpp"

namespace endstate::kubectl {

const reconcile::Kind* kind_named(std::string_view api_version, std::string_view kind) {
  for (const auto& k : own_kinds())
    if (k.resource->kind == kind && reconcile::api_version(*k.resource) == api_version) return k.kind;
  return nullptr;
}

std::string mistyped_kind(const std::string& api_version, const std::string& kind) {
  constexpr std::size_t most_typos = 2;
  const auto right_version = std::string(v1alpha1::group) + "/" + std::string(v1alpha1::version);
  const auto group = reconcile::lower(api_version.substr(0, api_version.find('/')));
  const auto* meant = probable_kind(kind);
  const bool is_kind_right = meant != nullptr && meant->resource->kind == kind;
  if (is_kind_right && api_version == right_version) return {};
  if (meant == nullptr) {
    if (group != v1alpha1::group) return {};
    std::string all;
    for (const auto& k : kinds_of_users()) all.append(all.empty() ? "" : ", ").append(k);
    return (kind.empty() ? "the kind is missing" : "there is no kind " + kind) + " in " + api_version + "; its kinds are " + all;
  }
  const bool is_like_ours = group.find("endstate") != std::string::npos || typo_distance(group, v1alpha1::group) <= most_typos ||
                            typo_distance(api_version, right_version) <= most_typos;
  // The group of a custom resource has a dot, and Kubernetes' own groups have none of our kinds.
  const bool is_nobodys = group.find('.') == std::string::npos && find_kind(kind) != nullptr;
  if (!is_like_ours && !is_nobodys) return {};
  return (api_version.empty() ? "a " + kind + " has no apiVersion" : "there is no kind " + kind + " in " + api_version) +
         "; did you mean " + std::string(meant->resource->kind) + " in " + right_version + "?";
}

}  // namespace endstate::kubectl
