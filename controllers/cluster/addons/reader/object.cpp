#include "controllers/cluster/addons/reader/object.hpp"

#include <nlohmann/json.hpp>

#include "controllers/cluster/addons/workloads.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {
namespace {

// Volumes, projections, env and envFrom all name their sources by these keys.
void collect_sources(const nlohmann::json& part, std::vector<std::string>& out) {
  if (!part.is_structured()) return;
  for (const auto& [key, value] : part.items()) {
    const bool is_map = key == "configMap" || key == "configMapRef" || key == "configMapKeyRef";
    if (is_map || key == "secret" || key == "secretRef" || key == "secretKeyRef")
      out.push_back((is_map ? "ConfigMap/" : "Secret/") + reconcile::text_at(value, "name") + reconcile::text_at(value, "secretName"));
    collect_sources(value, out);
  }
}

}  // namespace

std::string identify(std::string_view text, WantedObject& o) {
  using reconcile::value_at;
  constexpr int deepest = 200;
  const auto object = reconcile::parse_untrusted(text, deepest);
  const auto& meta = value_at(object, "/metadata");
  o.api_version = reconcile::text_at(object, "apiVersion");
  o.kind = reconcile::text_at(object, "kind");
  o.name = reconcile::text_at(meta, "name");
  o.name_space = reconcile::text_at(meta, "namespace");
  if (o.api_version.empty() || o.kind.empty()) return "it has no apiVersion or no kind";
  if (o.name.empty()) return "the " + o.kind + " has no metadata.name (generateName would make another one each time)";
  if (const auto& labels = value_at(meta, "/labels"); !labels.is_object() && !labels.is_null())
    return "the " + o.kind + "'s metadata.labels are no map";
  const auto slash = o.api_version.find('/');
  o.group = slash == std::string::npos ? std::string() : o.api_version.substr(0, slash);
  o.version = slash == std::string::npos ? o.api_version : o.api_version.substr(slash + 1);
  o.phase = phase_of(o.kind);
  o.is_kept = reconcile::text_at(value_at(meta, "/annotations"), keep_annotation) == "keep";
  if (is_workload(o.api_version, o.kind)) {
    const auto& pods = value_at(object, "/spec/template");
    o.content = reconcile::hash_of(pods.dump());
    o.has_pods = value_at(object, "/spec/replicas") != 0;
    collect_sources(value_at(pods, "/spec"), o.reads);
  } else if (o.group.empty() && (o.kind == "ConfigMap" || o.kind == "Secret")) {
    for (const char* field : {"/data", "/stringData", "/binaryData"}) {
      const auto& data = value_at(object, field);
      o.content += reconcile::hash_of(data.dump());
      if (!data.is_object()) continue;
      for (const auto& [key, value] : data.items()) o.keys[key] = reconcile::hash_of(value.dump());
    }
  }
  return {};
}

}  // namespace endstate::addons
