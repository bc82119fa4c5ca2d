#include "controllers/cluster/addons/custom_resources.hpp"

#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "controllers/cluster/addons/pass.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {
namespace {

struct CustomResource {
  reconcile::ObjectMeta metadata;
  reconcile::Json status;
};
consteval auto describe(const CustomResource*) {
  return reconcile::object("An object of a CRD.", reconcile::field<&CustomResource::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&CustomResource::status>("status", "The observed state."));
}
constexpr reconcile::Resource resource(const CustomResource*) { return {"example.com", "v1", "any", "Any"}; }

const CustomResource& custom_resource_in(const void* item) { return *static_cast<const CustomResource*>(item); }

struct ObjectsOfKind {
  std::vector<std::pair<const api::AddonStatus*, const api::AddonObject*>> objects;
  std::set<reconcile::Key> keys;
};

reconcile::Query custom_resource_query(const reconcile::Resource& kind, const std::set<reconcile::Key>& keys) {
  std::string names;
  for (const auto& key : keys) names += key.str() + " ";
  const auto& first = keys.begin()->name_space;
  return {.id = "status of " + std::string(kind.plural) + "." + std::string(kind.version) + "." + std::string(kind.group) + " " +
                reconcile::hash_of(names),
          .resource = &kind,
          .name_space = first == keys.rbegin()->name_space ? first.str() : "",
          .items = &reconcile::kind_of<CustomResource>,
          .keep = [keys](const void* item) { return keys.contains(custom_resource_in(item).metadata.key()); }};
}

std::string fault_in(const reconcile::Fact& list, const api::AddonObject& o) {
  if (!list.body) return "can't be read: " + list.body.error().message;
  for (const auto& item : list.items)
    if (const auto& found = custom_resource_in(item.get()); found.metadata.key() == reconcile::Key{o.name_space, o.name})
      return why_not_current(found.metadata, found.status.raw.view());
  return "is missing";
}

}  // namespace

std::string why_not_current(const reconcile::ObjectMeta& meta, std::string_view status_json) {
  using reconcile::text_at;
  if (meta.deleting()) return "is being deleted";
  const auto status = nlohmann::json::parse(status_json, nullptr, false);
  if (const auto& seen = reconcile::value_at(status, "/observedGeneration");
      seen.is_number_integer() && meta.generation && seen < *meta.generation)
    return "has a change that its controller hasn't seen";
  for (const auto& condition : reconcile::list_at(status, "/conditions")) {
    const auto type = text_at(condition, "type"), message = text_at(condition, "message");
    const bool holds = text_at(condition, "status") == "True";
    if (type == "Ready" ? !holds : holds && (type == "Stalled" || type == "Reconciling"))
      return (holds ? "is " : "isn't ") + type + (message.empty() ? "" : ": " + message);
  }
  return {};
}

void judge_custom_resources(const AddonsSnapshot& s, const std::vector<api::AddonStatus>& addons, reconcile::MonoTime changed,
                            WorkloadsReport& report) {
  if (report.queries.empty()) return;  // custom resources may own workloads, so there are none
  const AddonPass pass(s);
  std::map<std::string, ObjectsOfKind> kinds;
  for (const auto& addon : addons)
    for (const auto& o : addon.objects) {
      if (!addon.rollout || addon.state != api::AddonState::applied || !is_custom(group_of(o), o.kind.view())) continue;
      auto& of_kind = kinds[o.api_version.str() + " " + o.kind.str()];
      of_kind.objects.emplace_back(&addon, &o);
      of_kind.keys.insert({o.name_space, o.name});
    }
  const auto first = report.queries.size();
  for (const auto& [name, of_kind] : kinds) {
    const auto* kind = pass.kind_of(*of_kind.objects.front().second);
    if (kind == nullptr) continue;
    auto& query = report.queries.emplace_back(custom_resource_query(*kind->resource, of_kind.keys));
    query.cluster = pass.connection;
    const auto fact = s.memory->facts.find(query.id);
    if (fact == s.memory->facts.end() || fact->second.at <= changed) {
      report.known = false;
      report.again = std::min(report.again, workloads_at_once);
      continue;
    }
    for (const auto& [addon, o] : of_kind.objects)
      if (const auto fault = fault_in(fact->second, *o); !fault.empty()) report.faults.push_back({addon->name, text_of(*o) + " " + fault});
  }
  for (auto i = first; i < report.queries.size(); ++i) report.queries[i].max_age = report.again * 3 / 4;
}

}  // namespace endstate::addons
