#include "controllers/cluster/addons/pruner.hpp"

#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {
namespace {

using nlohmann::json;
using reconcile::text_at;
using namespace std::chrono_literals;

std::string group_of(std::string_view api_version) {
  const auto slash = api_version.find('/');
  return slash == std::string_view::npos ? std::string() : std::string(api_version.substr(0, slash));
}

}  // namespace

std::string id_of(const api::AddonObject& o) {
  return group_of(o.api_version.view()) + "/" + o.kind.str() + "/" + o.name_space.str() + "/" + o.name.str();
}

std::string mark_of_object(const api::Cluster& cluster, std::string_view group, std::string_view kind, std::string_view space,
                           std::string_view name) {
  std::string out = std::string(connection_of(cluster).empty() ? meta_addon_mark : addon_mark) + cluster.metadata.uid.str() + "/";
  for (const auto part : {group, kind, space.empty() ? std::string_view("default") : space, name}) out.append(part).append("/");
  return out;
}

void look_again_after(reconcile::Plan& plan, std::chrono::nanoseconds time) {
  reconcile::look_again(plan.again, std::max(std::chrono::ceil<std::chrono::milliseconds>(time), 200ms));
}

AddonPruner::AddonPruner(const AddonsSnapshot& s, reconcile::Plan& plan) : s_(s), plan_(plan), connection_(connection_of(*s.cluster)) {}

bool AddonPruner::is_gone(const api::AddonStatus& a, const api::AddonObject& o) {
  if (holds_data(o.kind.view())) {
    plan_.events.push_back({.warning = false,
                            .reason = api::reason::applying_addons,
                            .action = "Prune",
                            .note = text_of(o) + " is no part of add-on " + a.name.str() +
                                    " any more, but stays, because it may contain other data. Delete it yourself if it isn't needed",
                            .regarding = {}});
    return true;
  }
  if (asked_++ >= max_prunes) {
    look_again_after(plan_, 1s);
    return false;
  }
  const auto* kind = kind_of(o);
  if (!kind) return false;
  const auto id = "is there: " + id_of(o);
  const auto fact = s_.memory->facts.find(id);
  plan_.queries.push_back({.id = id,
                           .cluster = connection_,
                           .resource = kind->resource,
                           .name_space = o.name_space.str(),
                           .name = o.name.str(),
                           .max_age = 5s});
  look_again_after(plan_, 6s);
  if (fact == s_.memory->facts.end()) return false;
  if (!fact->second.body) return fact->second.body.error().code == reconcile::Code::not_found;
  const auto object = json::parse(*fact->second.body, nullptr, false);
  const auto meta = object.is_object() ? object.value("metadata", json::object()) : json();
  const auto uid = text_at(meta, "uid");
  if (uid.empty()) return false;
  const auto label = text_at(meta.value("labels", json::object()), api::label::addon);
  if (label != a.name.view() && label != own_label_of(a.name.view())) return true;  // it has another owner now
  if (text_at(meta.value("annotations", json::object()), "helm.sh/resource-policy") == "keep") return true;
  if (!meta.contains("deletionTimestamp")) remove(o, *kind, uid);
  return false;
}

const reconcile::Kind* AddonPruner::kind_of(const api::AddonObject& o) const {
  const auto group = group_of(o.api_version.view());
  const auto version = group.empty() ? o.api_version.str() : o.api_version.str().substr(group.size() + 1);
  return s_.kinds->get(group, version, o.kind.view(), {o.resource.str(), !o.name_space.empty()});
}

void AddonPruner::remove(const api::AddonObject& o, const reconcile::Kind& kind, const std::string& uid) {
  if (plan_.actions.size() >= max_actions) return;
  plan_.actions.push_back(
      {.operation = reconcile::write::Delete{},
       .kind = &kind,
       .cluster = connection_,
       .name_space = o.name_space,
       .name = o.name,
       .uid = uid,
       .why = "its package doesn't have it any more",
       .mark = mark_of_object(*s_.cluster, kind.resource->group, o.kind.view(), o.name_space.view(), o.name.view()) + "gone"});
}

}  // namespace endstate::addons
