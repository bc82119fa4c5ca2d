#include "src/kubectl/objects/clusters.hpp"

#include "apis/v1alpha1/effective_spec.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/decision.hpp"

namespace endstate::kubectl {

Json with_effective_spec(Json cluster) {
  if (!cluster.is_object()) return cluster;
  reconcile::Pool pool;
  const auto decoded = reconcile::decode<v1alpha1::Cluster>(cluster.dump(), pool);
  if (decoded && needs_resolving(*decoded)) cluster["spec"].merge_patch(Json::parse(reconcile::encode(decoded->spec)));
  return cluster;
}

Result<Json> existing_cluster(const Session& s, const std::string& name) {
  auto found = get_json(s.client, reconcile::resource_of<v1alpha1::Cluster>, s.name_space, name);
  if (found && found->is_null())
    return reconcile::fail(
        reconcile::Error{reconcile::Code::conflict, "there is no Cluster " + name + " in the namespace " + s.name_space});
  return found;
}

// The list is written as a whole, and the operator writes the same object's status.
Result<Json> edit_addons(const Session& s, const std::string& name, const std::function<Result<void>(const Json&, Json&)>& edit) {
  for (int tries_left = 8;; --tries_left) {
    auto cluster = existing_cluster(s, name);
    if (!cluster) return cluster;
    Json patch{{"metadata", {{"resourceVersion", dig(*cluster, "metadata.resourceVersion")}}}};
    auto& list = patch["spec"]["addons"] = dig_items(*cluster, "spec.addons");
    if (const auto edited = edit(*cluster, list); !edited) return reconcile::fail(edited.error());
    if (list.empty()) list = nullptr;
    auto written = patch_json(s.client, reconcile::resource_of<v1alpha1::Cluster>, s.name_space, name, patch);
    if (written || written.error().code != reconcile::Code::conflict || tries_left == 0) return written;
  }
}

Result<std::optional<StoredPool>> pool_of_set(Client& client, const Json& set) {
  const auto name = reconcile::text_at(dig(set, "metadata.labels"), v1alpha1::label::pool);
  if (name.empty()) return std::optional<StoredPool>();
  const auto cluster =
      get_json(client, reconcile::resource_of<v1alpha1::Cluster>, dig_text(set, "metadata.namespace"), dig_text(set, "spec.clusterName"));
  if (!cluster) return reconcile::fail(cluster.error());
  const auto& pools = dig_items(*cluster, "spec.workers");
  for (std::size_t i = 0; i < pools.size(); ++i)
    if (dig_text(pools[i], "name") == name) return std::optional(StoredPool{*cluster, i});
  return std::optional<StoredPool>();
}

Result<void> write_pool_field(Client& client, const StoredPool& pool, const std::string& field, const Json& value, bool dry_run) {
  auto wanted = pool.written();
  wanted[field] = value;
  if (value.is_null()) wanted.erase(field);
  const auto path = "/spec/workers/" + std::to_string(pool.index);
  auto patch = Json::array();
  patch.push_back({{"op", "test"}, {"path", path}, {"value", pool.written()}});
  patch.push_back({{"op", "replace"}, {"path", path}, {"value", wanted}});
  const auto done = client.send({.verb = reconcile::Verb::json_patch,
                                 .resource = &reconcile::resource_of<v1alpha1::Cluster>,
                                 .name_space = dig_text(pool.cluster, "metadata.namespace"),
                                 .name = dig_text(pool.cluster, "metadata.name"),
                                 .query = reconcile::encode_query({{"fieldManager", field_manager}, {"dryRun", dry_run ? "All" : ""}}),
                                 .body = patch.dump()});
  return done ? Result<void>() : reconcile::fail(done.error());
}

Result<void> await_set_of_pool(Client& client, const Json& set, const std::function<bool(const Json&)>& has_edit) {
  const auto name_space = dig_text(set, "metadata.namespace"), name = dig_text(set, "metadata.name");
  for (const auto end = client.mono() + std::chrono::minutes(1); client.mono() < end; client.sleep(std::chrono::milliseconds(250)))
    if (const auto now = get_json(client, reconcile::resource_of<v1alpha1::MachineSet>, name_space, name); now && has_edit(*now)) return {};
  return reconcile::fail(reconcile::Code::unavailable, "the pool's edit is stored, but MachineSet " + name +
                                                           " doesn't have it yet: `kubectl endstate describe -n " + name_space +
                                                           " cluster/" + dig_text(set, "spec.clusterName") + "` says why");
}

Result<void> scale_set(Client& client, const std::string& name_space, const std::string& name, std::int64_t replicas) {
  const auto& resource = reconcile::resource_of<v1alpha1::MachineSet>;
  const auto set = get_json(client, resource, name_space, name);
  const auto pool = set ? pool_of_set(client, *set) : reconcile::fail(set.error());
  if (!pool) return reconcile::fail(pool.error());
  if (*pool && (*pool)->written().contains("replicas")) {
    if (auto written = write_pool_field(client, **pool, "replicas", replicas); !written) return written;
    return await_set_of_pool(client, *set, [&](const Json& now) { return dig(now, "spec.replicas") == replicas; });
  }
  const auto done = patch_json(client, resource, name_space, name, {{"spec", {{"replicas", replicas}}}});
  return done ? Result<void>() : reconcile::fail(done.error());
}

}  // namespace endstate::kubectl
