#include "src/kubectl/verify/administrator.hpp"

#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {

Result<std::string> as_administrator(const Session& s, const std::string& cluster, const std::string& kubeconfig,
                                     std::chrono::seconds life) {
  const auto secrets = list_json(s.client, core_resource::secret, s.name_space, std::string(v1alpha1::secret_files::label));
  if (!secrets) return reconcile::fail(secrets.error());
  auto config = Json::parse(reconcile::yaml_config_to_json(kubeconfig).value_or("{}"));
  std::string trusted;
  for (const auto& one : dig_items(config, "clusters"))
    trusted += reconcile::from_base64(dig_text(one, "cluster.certificate-authority-data")).value_or("");
  for (const auto& secret : *secrets) {
    const auto keys = MemberKeys::of_secret(secret);
    const cluster::KeyPair ca{keys.pki("ca.crt"), keys.pki("ca.key")};
    if (!dig_text(secret, "metadata.name").starts_with(cluster + "-") || ca.key.empty() ||
        trusted.find(ca.certificate) == std::string::npos)
      continue;
    const cluster::LeafSpec spec{.name = "verify",
                                 .common_name = "endstate:verify",
                                 .organization = "kubeadm:cluster-admins",
                                 .dns_names = {},
                                 .addresses = {},
                                 .client = true};
    const auto leaf = cluster::make_leaf(ca, spec, cluster::KeyType::ecdsa, s.client.now(), life);
    if (!leaf) return reconcile::fail(leaf.error());
    for (auto& user : config["users"])
      if (user.is_object())
        user["user"] = {{"client-certificate-data", reconcile::to_base64(leaf->certificate)},
                        {"client-key-data", reconcile::to_base64(leaf->key)}};
    return config.dump();
  }
  return reconcile::fail(reconcile::Code::not_found, "no Secret has the key of the cluster's CA");
}

}  // namespace endstate::kubectl
