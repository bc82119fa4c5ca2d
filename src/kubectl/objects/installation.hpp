// The objects by which commands find out how endstate is installed. All are in its system namespace.
#pragma once
#include <optional>

#include "apis/v1alpha1/names.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {

inline constexpr const char* operator_deployment = "endstate-operator";
inline constexpr const char* meta_cluster_name = v1alpha1::meta_cluster_name.data();
inline constexpr const char* meta_package_prefix = "meta-";                         // of its packages
inline constexpr const char* bootstrap_repository = "localhost/endstate-operator";  // of the image that it copies to the members
inline constexpr const char* values_secret = "endstate-values";                     // the chart writes its values into it

inline bool is_the_meta_cluster(const Json& cluster) {
  return dig_text(cluster, "spec.controlPlane.type") != "Hosted" && dig(cluster, "spec.controlPlane.kubeconfigSecret").is_null();
}
inline Result<Json> get_operator(Client& client) {
  return get_json(client, core_resource::deployment, std::string(v1alpha1::system_namespace), operator_deployment);
}

// Returns the rest of the operator's argument that begins with `start`, such as "--flag=".
inline std::optional<std::string> operator_argument(const Json& deployment, std::string_view start) {
  for (const auto& container : dig_items(deployment, "spec.template.spec.containers"))
    for (const auto& argument : dig_items(container, "args"))
      if (const auto text = dig_text(argument, ""); text.starts_with(start)) return text.substr(start.size());
  return std::nullopt;
}

inline std::string operator_image(const Json& deployment) { return operator_argument(deployment, "--job-image=").value_or(""); }
inline bool is_bootstrapped(const Json& deployment) { return operator_image(deployment).starts_with(bootstrap_repository); }

}  // namespace endstate::kubectl
