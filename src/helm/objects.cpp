#include "src/helm/objects.hpp"

#include <algorithm>

#include "controllers/cluster/addons/reader/documents.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/parse/yaml_manifests.hpp"

namespace endstate {

reconcile::Result<void> for_each_object(std::string_view yaml, const std::function<reconcile::Result<void>(Json)>& take) {
  using reconcile::Code, reconcile::fail;
  constexpr int deepest = 100;
  for (const auto& document : addons::split_documents(yaml)) {
    const auto parsed = document.read_by(reconcile::yaml_manifests);
    if (!parsed) return fail(parsed.error());
    for (const auto& one : *parsed) {
      auto object = reconcile::parse_untrusted(one.json, deepest);
      if (object.is_object() && object.empty()) continue;
      const auto kind = dig_text(object, "kind");
      if (kind.empty()) return fail(Code::invalid, "line " + std::to_string(document.line) + ": the object has no kind");
      const bool is_list = kind.ends_with("List") && object.contains("items");
      auto items = is_list ? std::move(object["items"]) : Json::array();
      if (!is_list) items.push_back(std::move(object));
      for (auto& item : items)
        if (auto taken = take(std::move(item)); !taken) return taken;
    }
  }
  return {};
}

bool differs_only_at_random(const addons::WantedObject& before, const addons::WantedObject& first, const addons::WantedObject& second) {
  return before.keys.size() == first.keys.size() && std::ranges::all_of(first.keys, [&](const auto& entry) {
           const auto old = before.keys.find(entry.first), again = second.keys.find(entry.first);
           return old != before.keys.end() && (*old == entry || again == second.keys.end() || *again != entry);
         });
}

bool is_hook(const Json& object) { return !annotation_in(object, "helm.sh/hook").empty(); }

bool has_secret_data(const Json& object) {
  return dig_text(object, "kind") == "Secret" && dig_text(object, "apiVersion") == "v1" &&
         (!dig(object, "data").empty() || !dig(object, "stringData").empty());
}

std::string title_of_object(const Json& object) { return dig_text(object, "kind") + " " + dig_text(object, "metadata.name"); }

}  // namespace endstate
