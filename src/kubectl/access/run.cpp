#include "src/kubectl/access/run.hpp"

#include "controllers/common/cut.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/workloads.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/oidc.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/client/who.hpp"
#include "src/kubectl/objects/signing.hpp"

namespace endstate::kubectl {
namespace {

reconcile::Result<std::string> kubeconfig_for_users(const Session& s, const v1alpha1::Cluster& cluster, std::string_view administrators,
                                                    const std::vector<std::string>& scopes) {
  const auto& authentication = cluster.spec.control_plane.authentication;
  if (!authentication) return reconcile::fail(reconcile::Code::invalid, "the Cluster has no spec.controlPlane.authentication");
  const auto name = authentication->config_ref.name.str();
  const auto map = s.client.send(
      {.verb = reconcile::Verb::get, .resource = &reconcile::resource_of<reconcile::ConfigMap>, .name_space = s.name_space, .name = name});
  auto issuer = map ? first_issuer(*map) : reconcile::Result<OidcIssuer>(reconcile::fail(map.error()));
  if (!issuer) return reconcile::fail(issuer.error().code, "ConfigMap " + name + ": " + issuer.error().message);
  for (const auto& scope : scopes)
    if (std::ranges::count(issuer->scopes, scope) == 0) issuer->scopes.push_back(scope);
  return oidc_kubeconfig(administrators, *issuer);
}

// Kubernetes and endstate give rights to names of their own, which a user of the meta cluster must not get by chance.
reconcile::Result<std::string> name_of_caller(Client& client) {
  auto name = own_user_name(client);
  if (!name || name->empty())
    return reconcile::fail(reconcile::Code::invalid, "the meta cluster doesn't say who you are: give --user and --group");
  if (name->starts_with("system:") || name->starts_with("endstate:")) name->insert(0, "meta:");
  return std::string(cut(*name, longest_subject));
}

reconcile::Result<std::string> kubeconfig_for_bearer(const Session& s, const v1alpha1::Cluster& cluster, const std::string& stored,
                                                     const KubeconfigArgs& args) {
  const auto signer = signer_of(s, cluster, stored);
  if (!signer)
    return reconcile::fail(signer.error().code,
                           "no certificate can be signed: " + signer.error().message + ". --admin gives the Cluster's lasting kubeconfig");
  const auto user = args.user.empty() ? name_of_caller(s.client) : args.user;
  if (!user) return reconcile::fail(user.error());
  const Bearer bearer{*user, args.user.empty() && args.groups.empty() ? std::vector{signer->administrators} : args.groups, args.ttl};
  const auto now = s.client.now();
  auto made = signed_kubeconfig(stored, signer->ca, bearer, now);
  if (made)
    s.err << "Note: the kubeconfig is for the user " << plain(bearer.user) << " in "
          << (bearer.groups.empty() ? "no group" : plain(join_with(bearer.groups, ", "))) << ", until "
          << reconcile::format_rfc3339(now + bearer.life) << ".\n";
  return made;
}

}  // namespace

int run_kubeconfig(const Session& s, const KubeconfigArgs& args) {
  const auto found = s.client.get<v1alpha1::Cluster>(s.name_space, args.target.name);
  if (!found) return s.fail(found.error());
  const auto name = kubeconfig_secret(**found);
  if (!name) return s.fail(name.error().message, exit_code::no);
  const auto secret = s.client.send(
      {.verb = reconcile::Verb::get, .resource = &reconcile::resource_of<reconcile::Secret>, .name_space = s.name_space, .name = *name});
  if (!secret && secret.error().code == reconcile::Code::not_found &&
      (*found)->spec.control_plane.type == v1alpha1::ControlPlaneType::hosted)
    return s.fail(why_no_kubeconfig(**found), exit_code::no);
  if (!secret) return s.fail(secret.error());
  auto kubeconfig = kubeconfig_of(*secret);
  if (!kubeconfig) return s.fail("Secret " + *name + ": " + kubeconfig.error().message, exit_code::no);
  if (args.oidc) kubeconfig = kubeconfig_for_users(s, **found, *kubeconfig, args.scopes);
  if (!kubeconfig) return s.fail("--oidc: " + kubeconfig.error().message, exit_code::no);
  if (!args.oidc && !args.admin) kubeconfig = kubeconfig_for_bearer(s, **found, *kubeconfig, args);
  if (!kubeconfig) return s.fail(kubeconfig.error().message, exit_code::no);
  if (args.output.empty()) {
    s.out << *kubeconfig;
    return exit_code::good;
  }
  if (const auto written = write_private(args.output, *kubeconfig); !written) return s.fail(written.error().message, exit_code::usage);
  return exit_code::good;
}

}  // namespace endstate::kubectl
