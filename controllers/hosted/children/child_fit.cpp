#include "controllers/hosted/children/child_fit.hpp"

#include <nlohmann/json.hpp>

#include "controllers/common/quantity.hpp"
#include "controllers/hosted/children/covers.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {
namespace {

using Object = nlohmann::ordered_json;

const Object::json_pointer storage("/resources/requests/storage");

bool is_larger(const Object& there, const Object& wanted) {
  if (!there.contains(storage) || !wanted.contains(storage) || !there[storage].is_string() || !wanted[storage].is_string()) return false;
  const auto a = parse_quantity(there[storage].get<std::string>()), b = parse_quantity(wanted[storage].get<std::string>());
  return a && b && *a > *b;
}

// A volume can grow, but not shrink.
std::string fit_claim(Object& spec, const Object& there) {
  std::string lost;
  if (spec.contains("storageClassName") && there.contains("storageClassName") && spec["storageClassName"] != there["storageClassName"])
    lost = "it is of storageClassName " + there["storageClassName"].dump() + ", and a volume doesn't move between classes";
  for (const auto* name : {"accessModes", "storageClassName"})
    if (there.contains(name)) spec[name] = there[name];
  if (is_larger(there, spec)) spec[storage] = there[storage];
  return lost;
}

std::string fit_volumes(Object& spec, const Object& there) {
  constexpr auto name = "volumeClaimTemplates";
  if (!spec.contains(name) || !there.contains(name)) return {};
  const bool same = covers(there[name].dump(), spec[name].dump());
  spec[name] = there[name];
  return same ? std::string() : "its volumes stay as they were made";
}

}  // namespace

Fitted fit(const ChildObject& wanted, const reconcile::Json& found) {
  const bool claim = wanted.kind == &reconcile::kind_of<reconcile::PersistentVolumeClaim>;
  if (!claim && wanted.kind != &reconcile::kind_of<reconcile::StatefulSet>) return {wanted, {}};
  const auto there = Object::parse(found.raw.view(), nullptr, false);
  if (!there.is_object()) return {wanted, {}};
  auto spec = Object::parse(wanted.spec.raw.view());
  auto lost = claim ? fit_claim(spec, there) : fit_volumes(spec, there);
  return {{wanted.kind, wanted.metadata, {spec.dump()}}, std::move(lost)};
}

std::string mark_of(const ChildObject& wanted, const reconcile::ObjectMeta& there) {
  const auto version = there.generation ? std::to_string(*there.generation) : "v" + there.resource_version.str();
  return std::string(child_mark) + std::string(wanted.kind->resource->plural) + "/" + wanted.metadata.name + "/" +
         reconcile::hash_of(reconcile::encode(wanted)) + "/" + version;
}

void remember(std::set<std::string, std::less<>>& applied, std::string_view mark) {
  const auto object = mark.substr(0, mark.rfind('/', mark.rfind('/') - 1) + 1);
  for (auto it = applied.lower_bound(object); it != applied.end() && it->starts_with(object);) it = applied.erase(it);
  applied.emplace(mark);
}

}  // namespace endstate::cluster
