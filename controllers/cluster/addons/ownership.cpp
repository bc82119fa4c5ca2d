#include "controllers/cluster/addons/ownership.hpp"

#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/common/appliers.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {

std::string other_owner_of(const std::string& stored) {
  const auto object = nlohmann::json::parse(stored, nullptr, false);
  const auto meta = object.is_object() ? object.value("metadata", nlohmann::json::object()) : nlohmann::json::object();
  const auto value_at = [&](const char* place, std::string_view key) {
    return reconcile::text_at(meta.value(place, nlohmann::json()), key);
  };
  if (!value_at("labels", v1alpha1::label::addon).empty()) return {};  // it was taken over before
  for (const auto& mark : applier_marks)
    if (const auto name = value_at(mark.is_label ? "labels" : "annotations", mark.key); !name.empty()) return mark.applier + name;
  return reconcile::text_at(object, "kind") == "Namespace" ? "" : "somebody else";  // a rollback would delete it
}

}  // namespace endstate::addons
