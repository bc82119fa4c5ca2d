#include "src/kubectl/objects/signing.hpp"

#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

Json parsed_kubeconfig(const std::string& text) { return Json::parse(reconcile::yaml_config_to_json(text).value_or("{}")); }

// The stored certificate has the group of the administrators, which is system:masters in clusters that have no binding for another.
Result<ClusterSigner> hosted_signer(const Session& s, const std::string& name, const Json& config) {
  const auto secret = get_json(s.client, core_resource::secret, s.name_space, name + "-ca");
  if (!secret) return reconcile::fail(secret.error());
  if (secret->is_null()) return reconcile::fail(reconcile::Code::not_found, "the Secret " + name + "-ca is gone");
  const auto file = [&](const char* key) { return reconcile::from_base64(dig(*secret, "data").value(key, "")).value_or(""); };
  ClusterSigner out{{file("tls.crt"), file("tls.key")}, std::string(cluster::admins_group)};
  for (const auto& user : dig_items(config, "users"))
    if (const auto stored = cluster::read_certificates(reconcile::from_base64(dig_text(user, "user.client-certificate-data")).value_or("")))
      out.administrators = stored->front().organization;
  return out;
}

Result<ClusterSigner> members_signer(const Session& s, const std::string& name, const Json& config) {
  const auto secrets = list_json(s.client, core_resource::secret, s.name_space, std::string(v1alpha1::secret_files::label));
  if (!secrets) return reconcile::fail(secrets.error());
  std::string trusted;
  for (const auto& one : dig_items(config, "clusters"))
    trusted += reconcile::from_base64(dig_text(one, "cluster.certificate-authority-data")).value_or("");
  for (const auto& secret : *secrets) {
    const auto keys = MemberKeys::of_secret(secret);
    cluster::KeyPair ca{keys.pki("ca.crt"), keys.pki("ca.key")};
    if (dig_text(secret, "metadata.name").starts_with(name + "-") && !ca.key.empty() && trusted.find(ca.certificate) != std::string::npos)
      return ClusterSigner{std::move(ca), "kubeadm:cluster-admins"};
  }
  return reconcile::fail(reconcile::Code::not_found, "no Secret has the key of the cluster's CA");
}

}  // namespace

Result<ClusterSigner> signer_of(const Session& s, const v1alpha1::Cluster& of, const std::string& kubeconfig) {
  const bool is_hosted = of.spec.control_plane.type == v1alpha1::ControlPlaneType::hosted;
  return (is_hosted ? hosted_signer : members_signer)(s, of.metadata.name.str(), parsed_kubeconfig(kubeconfig));
}

Result<std::string> signed_kubeconfig(const std::string& kubeconfig, const cluster::KeyPair& ca, const Bearer& bearer,
                                      reconcile::WallTime now) {
  const auto is_too_long = [](const std::string& name) { return name.size() > longest_subject; };
  if (is_too_long(bearer.user) || std::ranges::any_of(bearer.groups, is_too_long))
    return reconcile::fail(reconcile::Code::invalid, "a certificate takes no user or group of more than 64 characters");
  auto config = parsed_kubeconfig(kubeconfig);
  if (dig_items(config, "users").empty()) return reconcile::fail(reconcile::Code::invalid, "the Cluster's kubeconfig names no user");
  const cluster::LeafSpec spec{
      .name = "of " + bearer.user, .common_name = bearer.user, .organization = {}, .dns_names = {}, .addresses = {}, .client = true};
  const auto leaf = cluster::make_leaf(ca, spec, cluster::KeyType::ecdsa, now, bearer.life, bearer.groups);
  if (!leaf) return reconcile::fail(leaf.error());
  for (auto& user : config["users"])
    if (user.is_object())
      user["user"] = {{"client-certificate-data", reconcile::to_base64(leaf->certificate)},
                      {"client-key-data", reconcile::to_base64(leaf->key)}};
  return config.dump() + "\n";
}

}  // namespace endstate::kubectl
