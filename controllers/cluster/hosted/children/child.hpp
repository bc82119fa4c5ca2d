// ChildObject: an object that a Hosted control plane consists of, as it should be (children.hpp) or as it was found (found.hpp). Pure data.
#pragma once
#include "reconcile/kube/kind.hpp"

namespace endstate::cluster {

// The spec is kept as text, because it is compared, hashed and partly replaced as a whole (covers.hpp, child_fit.hpp). `kind` isn't a part
// of the described object: a write has it as Action::kind.
struct ChildObject {
  const reconcile::Kind* kind = nullptr;
  reconcile::ObjectMeta metadata;
  reconcile::Json spec;
  friend bool operator==(const ChildObject&, const ChildObject&) = default;
};
consteval auto describe(const ChildObject*) {
  using reconcile::field;
  return reconcile::object("An object of a Hosted control plane.", field<&ChildObject::metadata>("metadata", "Standard object metadata."),
                           field<&ChildObject::spec>("spec", "The desired state."));
}

}  // namespace endstate::cluster
