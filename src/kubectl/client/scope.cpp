#include "src/kubectl/client/scope.hpp"

#include <nlohmann/json.hpp>

#include "reconcile/json/untrusted.hpp"
#include "reconcile/transport/url.hpp"

namespace endstate::kubectl {

Result<std::vector<ScopedObject>> objects_in(const Session& s, const std::vector<ObjectArg>& targets, const ListScope& scope) {
  std::vector<ScopedObject> out;
  for (const auto& target : targets) {
    if (!target.name.empty()) {
      out.push_back({target.kind, s.name_space, target.name});
      continue;
    }
    const auto* resource = find_kind(target.kind)->resource;
    const auto listed =
        s.client.each({.verb = reconcile::Verb::list,
                       .resource = resource,
                       .name_space = scope.all_namespaces || !resource->namespaced ? "" : s.name_space,
                       .query = reconcile::encode_query({{"labelSelector", scope.selector}})},
                      [&](std::string_view item) -> Result<void> {
                        auto object = reconcile::parse_untrusted(item, 100);
                        if (!object.is_object()) return reconcile::fail(reconcile::Code::unavailable, "a list has no objects");
                        const auto& meta = object["metadata"];
                        out.push_back({target.kind, resource->namespaced ? reconcile::text_at(meta, "namespace") : s.name_space,
                                       reconcile::text_at(meta, "name")});
                        return {};
                      });
    if (!listed) return reconcile::fail(listed.error());
  }
  return out;
}

std::string scope_text(const Session& s, const ListScope& scope, bool namespaced) {
  return (scope.selector.empty() ? "" : " with the labels " + scope.selector) + (!namespaced ? ""
                                                                                 : scope.all_namespaces
                                                                                     ? " in any namespace"
                                                                                     : " in the namespace " + s.name_space);
}

int fail_to_list(const Session& s, const ListScope& scope, const reconcile::Error& error) {
  return error.code == reconcile::Code::invalid && !scope.selector.empty() ? s.fail("-l: " + error.message, exit_code::usage)
                                                                           : s.fail(error);
}

}  // namespace endstate::kubectl
