#include "src/agent/kubeadm/api.hpp"

#include <format>

#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/credentials.hpp"
#include "src/agent/kubeadm/etcd_members.hpp"
#include "src/agent/kubeadm/paths.hpp"

namespace endstate::agent::kubeadm {
namespace {

constexpr auto kubeadm_config_path = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";
constexpr int deepest_config = 32;

Result<NodeReply> ask_api(KubeadmNode& node, const ApiAccess& access, const std::string& method, const std::string& path,
                          const std::string& body) {
  return node.call({.url = access.server + path,
                    .method = method,
                    .body = body,
                    .ca_file = access.is_local ? "" : in(at::pki, "ca.crt"),
                    .client_pem = access.client_pem,
                    .retries = 4});
}

Result<std::string> body_if_good(const Result<NodeReply>& reply, const std::string& what) {
  if (!reply) return fail(reply.error());
  if (reply->status / 100 == 2) return reply->body;
  const auto why = reconcile::text_at(reconcile::parse_untrusted(reply->body, deepest_config), "message");
  return fail(reply->status == 404   ? Code::not_found
              : reply->status == 409 ? Code::exists
                                     : Code::unavailable,
              std::format("{} answers {}: {}", what, reply->status, why));
}

struct KubeadmConfig {
  nlohmann::json map, cluster;
};
Result<KubeadmConfig> read_kubeadm_config(KubeadmNode& node, const ApiAccess& access) {
  const auto text = call_api(node, access, "GET", kubeadm_config_path);
  if (!text) return fail(text.error());
  auto map = reconcile::parse_untrusted(*text, deepest_config);
  const auto inner = reconcile::yaml_config_to_json(reconcile::text_at(reconcile::value_at(map, "/data"), "ClusterConfiguration"));
  auto cluster = reconcile::parse_untrusted(inner.value_or("null"), deepest_config);
  if (!cluster.is_object()) return fail(Code::invalid, "the ClusterConfiguration in the ConfigMap kubeadm-config can't be read");
  return KubeadmConfig{std::move(map), std::move(cluster)};
}

}  // namespace

Result<ApiAccess> access_by(const KubeadmNode& node, const std::string& kubeconfig) {
  const auto text = node.read(kubeconfig);
  if (!text) return fail(text.error());
  if (!*text) return fail(Code::not_found, "there is no " + kubeconfig);
  const auto read = reconcile::parse_kubeconfig(**text, "", at::kubernetes, kubeconfig);
  if (!read) return fail(read.error());
  return ApiAccess{read->server, read->client_certificate.text + "\n" + read->client_key.text};
}

Result<std::string> call_api(KubeadmNode& node, const ApiAccess& access, const std::string& method, const std::string& path,
                             const std::string& body) {
  return body_if_good(ask_api(node, access, method, path, body), path);
}

Result<void> leave_etcd(KubeadmNode& node, const ApiAccess& access, const std::string& peer_url) {
  std::string client;
  for (const char* name : {"etcd/healthcheck-client.crt", "etcd/healthcheck-client.key"}) {
    const auto part = node.read(in(at::pki, name));
    if (!part) return fail(part.error());
    if (!*part) return fail(Code::not_found, "there is no " + in(at::pki, name));
    client.append(**part) += '\n';
  }
  const auto api = [&](const std::string& path) -> Result<std::string> {
    const auto reply = ask_api(node, access, "GET", path, "");
    return reply && reply->status == 404 ? Result<std::string>(reply->body) : body_if_good(reply, path);
  };
  const auto etcd = [&](const std::string& url, const std::string& body) {
    return body_if_good(node.call({url, body.empty() ? "GET" : "POST", body, in(at::pki, "etcd/ca.crt"), client}), url);
  };
  return remove_from_etcd({api, etcd}, peer_url);
}

Result<std::string> cluster_version(KubeadmNode& node, const ApiAccess& access) {
  const auto config = read_kubeadm_config(node, access);
  if (!config) return fail(config.error());
  return reconcile::text_at(config->cluster, "kubernetesVersion");
}

// The rest of the text stays as people have written it.
Result<void> set_cluster_version(KubeadmNode& node, const ApiAccess& access, const std::string& version) {
  auto config = read_kubeadm_config(node, access);
  if (!config) return fail(config.error());
  const auto former = reconcile::text_at(config->cluster, "kubernetesVersion");
  if (former == version) return {};
  auto& text = config->map["data"]["ClusterConfiguration"].get_ref<std::string&>();
  const auto place = text.find(former, text.find("kubernetesVersion"));
  if (former.empty() || place == std::string::npos) return fail(Code::invalid, "the ConfigMap kubeadm-config names no version");
  text.replace(place, former.size(), version);
  const auto written = call_api(node, access, "PUT", kubeadm_config_path, config->map.dump());
  return written ? Result<void>() : fail(written.error());
}

}  // namespace endstate::agent::kubeadm
