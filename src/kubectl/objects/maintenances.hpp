// Reads the maintenances of a Host that is JSON.
#pragma once
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

inline std::vector<std::string> maintenance_reasons_in(const Json& host) {
  std::vector<std::string> out;
  if (const auto& first = dig(host, "spec.maintenance"); !first.is_null()) out.push_back(dig_text(first, "reason"));
  for (const auto& further : dig(host, "spec.maintenances")) out.push_back(dig_text(further, "reason"));
  return out;
}

}  // namespace endstate::kubectl
