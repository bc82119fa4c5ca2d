#include "controllers/cluster/hosted/children/child_backups.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/children/child_parts.hpp"

namespace endstate::cluster {
namespace {

Object backup_jobs() {
  return {{"namespaceSelector", {{"matchLabels", {{"kubernetes.io/metadata.name", v1alpha1::system_namespace}}}}},
          {"podSelector", {{"matchLabels", {{std::string(v1alpha1::label::component), backup_component}}}}}};
}
Object rule_for(const char* direction, Object peers, int port) {
  return Object::array({{{direction, std::move(peers)}, {"ports", Object::array({{{"port", port}, {"protocol", "TCP"}}})}}});
}

ChildObject etcd_for_backups(const Site& s) {
  return child(reconcile::kind_of<reconcile::NetworkPolicy>, metadata(s, s.child("etcd-backup"), suffix(ControlPlanePart::etcd)),
               {{"podSelector", {{"matchLabels", selector(s, suffix(ControlPlanePart::etcd))}}},
                {"policyTypes", Object::array({"Ingress"})},
                {"ingress", rule_for("from", Object::array({backup_jobs()}), 2379)}});
}

ChildObject among_restore_jobs(const Site& s) {
  const Object own{{"podSelector", {{"matchLabels", selector(s, restore_component)}}}};
  return child(reconcile::kind_of<reconcile::NetworkPolicy>, metadata(s, s.child(restore_component), restore_component),
               {{"podSelector", own["podSelector"]},
                {"policyTypes", Object::array({"Ingress", "Egress"})},
                {"ingress", rule_for("from", Object::array({own}), source_port)},
                {"egress", rule_for("to", Object::array({own, backup_jobs()}), source_port)}});
}

}  // namespace

std::vector<ChildObject> backup_policies(const Site& site, const HostedFacts& facts) {
  std::vector<ChildObject> out;
  if (facts.backups.takes_etcd) out.push_back(etcd_for_backups(site));
  if (facts.restore) out.push_back(among_restore_jobs(site));
  return out;
}

}  // namespace endstate::cluster
