// Computes the result of an apply, and the fields in which two objects differ. Pure; objects are passed as JSON text.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/describe.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

inline constexpr std::string_view last_applied = "kubectl.kubernetes.io/last-applied-configuration";

// Returns the merge patch that `kubectl apply` would send for a custom resource: the fields of the manifest that differ from the live
// object, and null for fields that the last applied manifest (in the annotation) has but this one doesn't
// (jsonmergepatch.CreateThreeWayJSONMergePatch of k8s.io/apimachinery). "{}" means no change. `last` may be empty. The annotation itself,
// the status and the fields that the API server sets are ignored.
std::string apply_patch(std::string_view last, std::string_view manifest, std::string_view live);
// Applies a merge patch (RFC 7386).
std::string merged(std::string_view object, std::string_view merge_patch);
// Returns the object with its spec.template replaced, not merged.
std::string with_template(std::string_view object, std::string_view template_);
// Returns the set with the spec.replicas of the live one, if it has none: the operator keeps that number.
std::string with_replicas_kept(std::string_view set, std::string_view live);
// Returns the object with its namespace replaced.
std::string with_namespace(std::string_view object, const std::string& name_space);
// Returns the value of an annotation, or "" if there is none.
std::string annotation_of(std::string_view object, std::string_view key);

struct Change {
  std::string path, before, after;  // `before` or `after` is empty if the field doesn't exist there
};
consteval auto describe(const Change*) {
  return reconcile::object("A field that differs.", reconcile::field<&Change::path>("path", "Where it is.", {.required = true}),
                           reconcile::field<&Change::before>("before", "Its value before.", {.required = true}),
                           reconcile::field<&Change::after>("after", "Its value after.", {.required = true}));
}
// Compares spec, labels and annotations. Entries of a list are identified by name if they have one:
// "spec.template.spec.packages[kubelet].versionRef.name".
std::vector<Change> changes_between(std::string_view before, std::string_view after);

// Returns the path of the first field in the JSON that the type doesn't have, or "" if there is none.
std::string unknown_field(std::string_view json, const reconcile::Type& type);

}  // namespace endstate::kubectl
