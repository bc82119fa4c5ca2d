#include "src/kubectl/helm/values.hpp"

#include "src/catalog/templates.hpp"
#include "src/kubectl/archive/state.hpp"
#include "src/kubectl/helm/embedded.hpp"

namespace endstate::kubectl {

Json bootstrap_values() { return template_documents(bootstrap_values_yaml()).at(0); }

Json values_beyond(const Json& values, const Json& base) {
  auto out = Json::object();
  if (!values.is_object()) return out;
  for (const auto& [key, value] : values.items()) {
    const auto other = base.find(key);
    if (other != base.end() && value.is_object() && other->is_object()) {
      if (auto inner = values_beyond(value, *other); !inner.empty()) out[key] = std::move(inner);
    } else if (other == base.end() || value != *other) {
      out[key] = value;
    }
  }
  return out;
}

Json chosen_values(const Json& secret) {
  auto out = values_beyond(parse_object(secret_value(secret, "values.json")), template_documents(chart_files().at("values.yaml")).at(0));
  out.erase("image");
  return out;
}

}  // namespace endstate::kubectl
