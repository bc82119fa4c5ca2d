#include "controllers/rehearsal/loop/kubeadm_config.hpp"

#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::rehearsal {

reconcile::Result<std::string> etcd_tag_in(const reconcile::Result<std::string>& kubeadm_config) {
  constexpr int deepest_configuration = 16;
  if (!kubeadm_config) return kubeadm_config;
  reconcile::Pool pool;
  const auto map = reconcile::decode<reconcile::ConfigMap>(*kubeadm_config, pool);
  if (!map) return reconcile::fail(map.error());
  auto text = reconcile::yaml_config_to_json(map->data.get("ClusterConfiguration"));
  if (!text) return text;
  const auto all = reconcile::parse_untrusted(*text, deepest_configuration);
  if (!all.is_object()) return reconcile::fail(reconcile::Code::invalid, "there is no ClusterConfiguration");
  return reconcile::text_at(reconcile::value_at(all, "/etcd/local"), "imageTag");
}

}  // namespace endstate::rehearsal
