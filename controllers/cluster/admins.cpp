#include "controllers/cluster/admins.hpp"

#include <nlohmann/json.hpp>

#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/keys.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/marks.hpp"

namespace endstate::cluster {
namespace {

// Kinds of their own, because no cache has these objects: the runtime must not wait until one shows the write.
template <int Which>
struct AdminsObject {
  reconcile::ObjectMeta metadata;
  friend bool operator==(const AdminsObject&, const AdminsObject&) = default;
};
template <int Which>
consteval auto describe(const AdminsObject<Which>*) {
  return reconcile::object("An object that is only written.",
                           reconcile::field<&AdminsObject<Which>::metadata>("metadata", "Its metadata."));
}
using AdminsBinding = AdminsObject<0>;
using AdminsRecord = AdminsObject<1>;
constexpr reconcile::Resource resource(const AdminsBinding*) {
  return {"rbac.authorization.k8s.io", "v1", "clusterrolebindings", "ClusterRoleBinding", false, "admins"};
}
constexpr reconcile::Resource resource(const AdminsRecord*) { return {"", "v1", "configmaps", "ConfigMap", true, "admins"}; }

constexpr std::string_view record_namespace = "kube-system", record_name = "endstate-cluster-admins";

template <class T>
reconcile::Action apply_once(const ClusterSnapshot& s, std::string_view name_space, std::string_view name, nlohmann::json body) {
  body["apiVersion"] = reconcile::api_version(reconcile::resource_of<T>);
  body["kind"] = reconcile::resource_of<T>.kind;
  body["metadata"]["name"] = name;
  if (!name_space.empty()) body["metadata"]["namespace"] = name_space;
  return {.operation = reconcile::write::Apply{reconcile::Value::raw(body.dump())},
          .kind = &reconcile::kind_of<T>,
          .cluster = connection_of(*s.cluster),
          .name_space = name_space,
          .name = name,
          .why = "the administrator's kubeconfig gets its rights, once",
          .mark = std::string(addon_mark) + "admins"};
}

reconcile::Action bind_admins(const ClusterSnapshot& s) {
  const auto rbac = reconcile::resource_of<AdminsBinding>.group;
  return apply_once<AdminsBinding>(
      s, {}, admins_group,
      {{"roleRef", {{"apiGroup", rbac}, {"kind", "ClusterRole"}, {"name", "cluster-admin"}}},
       {"subjects", nlohmann::json::array({{{"apiGroup", rbac}, {"kind", "Group"}, {"name", admins_group}}})}});
}
reconcile::Action record_admins(const ClusterSnapshot& s) {
  const auto note = "endstate has created the ClusterRoleBinding " + std::string(admins_group) + ", and doesn't create it again.";
  return apply_once<AdminsRecord>(s, record_namespace, record_name, {{"data", {{"note", note}}}});
}

bool is_absent(const std::optional<reconcile::Fact>& answer) {
  return answer && !answer->body && answer->body.error().code == reconcile::Code::not_found;
}

}  // namespace

AdminsPlan plan_admins(const ClusterSnapshot& s) {
  const auto& cluster = *s.cluster;
  const auto leaf = s.hosted.leaves.find("kubeconfig");
  const bool in_group = leaf != s.hosted.leaves.end() && leaf->second.certificate && leaf->second.certificate->organization == admins_group;
  const bool done =
      reconcile::is_true(cluster.status.conditions, api::condition::admins_bound) || (s.admins_record && s.admins_record->body);
  AdminsPlan out;
  if (done) out.line = {api::ConditionStatus::true_, api::reason::ready, {}};
  if (done || !in_group || cluster.metadata.deleting()) return out;
  out.line = {
      api::ConditionStatus::false_, api::reason::admins_not_bound,
      "the administrator's kubeconfig has no rights yet: the ClusterRoleBinding " + std::string(admins_group) + " is being created"};
  if (s.connection.reachable != api::ConditionStatus::true_) return out;
  const auto connection = connection_of(cluster);
  out.queries = {{.id = std::string(admins_record_question),
                  .cluster = connection,
                  .resource = &reconcile::resource_of<AdminsRecord>,
                  .name_space = std::string(record_namespace),
                  .name = std::string(record_name)},
                 {.id = std::string(admins_binding_question),
                  .cluster = connection,
                  .resource = &reconcile::resource_of<AdminsBinding>,
                  .name = std::string(admins_group)}};
  if (is_paused(cluster) || !is_absent(s.admins_record)) return out;
  if (is_absent(s.admins_binding))
    out.action = bind_admins(s);
  else if (s.admins_binding && s.admins_binding->body)
    out.action = record_admins(s);
  return out;
}

}  // namespace endstate::cluster
