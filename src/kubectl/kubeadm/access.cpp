#include "src/kubectl/kubeadm/access.hpp"

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/catalog/templates.hpp"
#include "src/kubectl/kubeadm/embedded.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using namespace std::chrono_literals;

constexpr const char *operator_account = "endstate-operator", *operator_token = "endstate-operator-token";
constexpr auto server_patience = 60s;

Result<std::string> token_of_operator(Client& cluster) {
  for (const auto end = cluster.mono() + server_patience; cluster.mono() < end; cluster.sleep(300ms)) {
    const auto secret = get_json(cluster, core_resource::secret, std::string(v1alpha1::system_namespace), operator_token);
    if (!secret) return reconcile::fail(secret.error());
    if (auto token = reconcile::from_base64(dig_text(*secret, "data.token"))) return std::move(*token);
  }
  return reconcile::fail(reconcile::Code::unavailable, "the cluster makes no token for the operator: does its controller manager run?");
}

}  // namespace

Result<KubeadmCluster> read_kubeadm(Client& cluster) {
  constexpr int deepest_config = 32;
  KubeadmCluster out;
  for (auto [name, key, into] :
       {std::tuple{"kubeadm-config", "data.ClusterConfiguration", &out.config}, {"kubelet-config", "data.kubelet", &out.kubelet_config}}) {
    const auto map = get_json(cluster, core_resource::config_map, "kube-system", name);
    if (!map) return reconcile::fail(map.error());
    const auto text = dig_text(*map, key);
    *into = reconcile::parse_untrusted(reconcile::yaml_config_to_json(text).value_or("null"), deepest_config);
    if (!into->is_object())
      return reconcile::fail(reconcile::Code::conflict, std::string("kubeadm hasn't made this cluster: it has no ConfigMap kube-system/") +
                                                            name + " that can be read");
    if (into == &out.config) out.config_text = text;
  }
  return out;
}

std::vector<Json> access_objects() {
  auto out = template_documents(business_manifest());
  Json token{{"apiVersion", "v1"}, {"kind", "Secret"}, {"type", "kubernetes.io/service-account-token"}};
  token["metadata"] = {{"name", operator_token}, {"namespace", v1alpha1::system_namespace}};
  token["metadata"]["annotations"]["kubernetes.io/service-account.name"] = operator_account;
  out.push_back(std::move(token));
  return out;
}

Result<void> apply_all(Client& client, const std::vector<Json>& objects) {
  for (const auto& object : objects)
    for (const auto end = client.mono() + server_patience;; client.sleep(1s)) {
      auto applied = apply_json(client, object);
      if (applied) break;
      const auto code = applied.error().code;
      if (client.mono() >= end || code == reconcile::Code::invalid || code == reconcile::Code::forbidden) return applied;
    }
  return {};
}

Result<std::string> open_cluster(Client& cluster, const reconcile::Credentials& credentials) {
  const auto secrets = reconcile::load_secrets(credentials);
  if (!secrets) return reconcile::fail(secrets.error());
  if (const auto applied = apply_all(cluster, access_objects()); !applied) return reconcile::fail(applied.error());
  const auto token = token_of_operator(cluster);
  if (!token) return reconcile::fail(token.error());
  Json server{{"server", credentials.server}};
  if (!secrets->ca_pem.empty()) server["certificate-authority-data"] = reconcile::to_base64(secrets->ca_pem);
  if (!credentials.tls_server_name.empty()) server["tls-server-name"] = credentials.tls_server_name;
  Json config{{"apiVersion", "v1"}, {"kind", "Config"}, {"current-context", "endstate"}};
  config["clusters"].push_back({{"name", "cluster"}, {"cluster", server}});
  config["users"].push_back({{"name", operator_account}, {"user", {{"token", *token}}}});
  config["contexts"].push_back({{"name", "endstate"}, {"context", {{"cluster", "cluster"}, {"user", operator_account}}}});
  return yaml_stream({config});
}

}  // namespace endstate::kubectl
