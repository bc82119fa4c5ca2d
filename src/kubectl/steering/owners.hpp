// Tells from metadata.managedFields which of the plugin's writes a GitOps tool would undo. Pure.
#pragma once
#include <string>
#include <string_view>

namespace endstate::kubectl {

struct FieldOwners {
  std::string of_pause{}, of_template{};  // "Flux" or "Argo CD" if it applies the field (or a channel's release), else ""
  // Flux applies the object, and will remove the annotation of its pause because a manager whose name begins with "kubectl" has set it.
  bool flux_ends_pause = false;
};
FieldOwners field_owners(std::string_view object);

}  // namespace endstate::kubectl
