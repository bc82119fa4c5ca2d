#include "controllers/cluster/hosted/children/safeguards.hpp"

#include <algorithm>
#include <optional>

namespace endstate::cluster {
namespace {

struct Safeguard {
  std::string_view flag;
  std::string_view must_list, must_not_list;  // both empty: any other value may take it away
  std::string_view what;
};
constexpr Safeguard safeguards[] = {
    {"--disable-admission-plugins", {}, node_restriction, "NodeRestriction"},
    {"--authorization-mode", "Node", {}, "the Node authorizer"},
    {"--authorization-mode", "RBAC", "AlwaysAllow", "RBAC"},
    {"--client-ca-file", {}, {}, "the check of clients by the cluster's CA"},
    {"--kubelet-certificate-authority", {}, {}, "the check of kubelets' certificates"},
    {"--requestheader-allowed-names", "front-proxy-client", {}, "the check of who may speak for a user"},
    {"--requestheader-client-ca-file", {}, {}, "the check of who may speak for a user"},
    {"--use-service-account-credentials", "true", {}, "the controllers' own accounts"},
    {"--controllers", "tokencleaner", {}, "the removal of expired bootstrap tokens"},
    {"--client-cert-auth", "true", {}, "etcd's check of its clients"},
    {"--trusted-ca-file", {}, {}, "etcd's check of its clients"},
    {"--peer-client-cert-auth", "true", {}, "etcd's check of its members"},
    {"--peer-trusted-ca-file", {}, {}, "etcd's check of its members"},
    {"--agent-service-account", {}, {}, "the tunnel's check of its agents"},
    {"--authentication-audience", {}, {}, "the tunnel's check of its agents"},
};

// Returns the values of all of its occurrences as one list.
std::optional<std::string> given_value(const v1alpha1::Component& component, std::string_view flag) {
  std::optional<std::string> out;
  for (const auto& arg : component.args) {
    const auto equals = arg.view().find('=');
    if (arg.view().substr(0, equals) != flag) continue;
    out = (out ? *out + "," : "") + (equals == std::string_view::npos ? "true" : arg.str().substr(equals + 1));
  }
  return out;
}

bool is_kept_by(const Safeguard& s, const std::string& value) {
  if (s.must_list.empty() && s.must_not_list.empty()) return false;
  return (s.must_list.empty() || lists(value, s.must_list)) && (s.must_not_list.empty() || !lists(value, s.must_not_list));
}

}  // namespace

bool lists(std::string_view list, std::string_view item) {
  return ("," + std::string(list) + ",").find("," + std::string(item) + ",") != std::string::npos;
}

bool needs_our_admission_flag(const v1alpha1::Component& api_server) {
  const auto enabled = given_value(api_server, admission_flag);
  return enabled && !lists(*enabled, node_restriction) &&
         !lists(given_value(api_server, "--disable-admission-plugins").value_or(""), node_restriction);
}

std::string lost_safeguards(const v1alpha1::Components& c) {
  std::string out;
  const auto tunnel = c.konnectivity_server.value_or(v1alpha1::Component{});
  for (const auto* component : {&c.etcd, &c.kube_api_server, &c.kube_controller_manager, &c.kube_scheduler, &tunnel})
    for (const auto& s : safeguards)
      if (const auto value = given_value(*component, s.flag); value && !is_kept_by(s, *value))
        out.append(out.empty() ? "" : "; ").append(s.flag).append("=").append(*value).append(" replaces ").append(s.what);
  return out;
}

}  // namespace endstate::cluster
