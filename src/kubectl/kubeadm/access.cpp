#include "src/kubectl/kubeadm/access.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/pki/keys/token_secret.hpp"
#include "controllers/pki/operator_token.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/catalog/templates.hpp"
#include "src/kubectl/kubeadm/embedded.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using namespace std::chrono_literals;

using cluster::operator_account;
constexpr auto server_patience = 60s;

Result<std::string> token_of_operator(Client& cluster) {
  static constexpr reconcile::Resource accounts{"", "v1", "serviceaccounts", "ServiceAccount", true};
  Json request{{"apiVersion", "authentication.k8s.io/v1"}, {"kind", "TokenRequest"}};
  request["spec"]["expirationSeconds"] = cluster::operator_token_life.count();
  return cluster.send({.verb = reconcile::Verb::create,
                       .resource = &accounts,
                       .name_space = std::string(v1alpha1::system_namespace),
                       .name = std::string(operator_account),
                       .subresource = "token",
                       .body = request.dump()});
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

std::vector<Json> access_objects() { return template_documents(business_manifest()); }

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

Result<Json> open_cluster(Client& cluster, const reconcile::Credentials& credentials, std::ostream& notes) {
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
  config["users"].push_back({{"name", operator_account}});
  config["contexts"].push_back({{"name", "endstate"}, {"context", {{"cluster", "cluster"}, {"user", operator_account}}}});
  Json secret{{"apiVersion", "v1"}, {"kind", "Secret"}, {"data", {{"value", reconcile::to_base64(config.dump())}}}};
  secret["metadata"]["labels"][std::string(v1alpha1::label::component)] = "access";
  const auto patch = cluster::token_patch(secret.dump(), *token, cluster.now());
  if (!patch) return reconcile::fail(patch.error());
  secret.merge_patch(Json::parse(*patch));
  if (!get_json(cluster, core_resource::secret, std::string(v1alpha1::system_namespace), "endstate-operator-token")
           .value_or(Json())
           .is_null())
    notes << "note: the operator's earlier token doesn't expire. After the next backup, delete the Secret "
             "endstate-system/endstate-operator-token in the adopted cluster\n";
  return Result<Json>(std::in_place, std::move(secret));
}

}  // namespace endstate::kubectl
