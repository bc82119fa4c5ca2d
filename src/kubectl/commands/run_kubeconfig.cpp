#include "reconcile/kube/core.hpp"
#include "reconcile/kube/workloads.hpp"
#include "src/kubectl/client/oidc.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/commands/run.hpp"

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
  if (args.output.empty()) {
    s.out << *kubeconfig;
    return exit_code::good;
  }
  if (const auto written = write_private(args.output, *kubeconfig); !written) return s.fail(written.error().message, exit_code::usage);
  return exit_code::good;
}

}  // namespace endstate::kubectl
