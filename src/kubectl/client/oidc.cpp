#include "src/kubectl/client/oidc.hpp"

#include <nlohmann/json.hpp>

#include "apis/v1alpha1/api_server.hpp"
#include "reconcile/json/bounds.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::kubectl {
namespace {

constexpr int deepest_config = 32;

}  // namespace

// v1beta1 is the version that every supported Kubernetes reads; v1 came with 1.34.
std::string authentication_config(const OidcIssuer& issuer) {
  nlohmann::json jwt;
  jwt["issuer"] = {{"url", issuer.url}, {"audiences", nlohmann::json::array({issuer.client_id})}};
  if (!issuer.ca.empty()) jwt["issuer"]["certificateAuthority"] = issuer.ca;
  jwt["claimMappings"]["username"] = {{"claim", "sub"}, {"prefix", "oidc:"}};
  jwt["claimMappings"]["groups"] = {{"claim", "groups"}, {"prefix", "oidc:"}};
  const nlohmann::json config{
      {"apiVersion", "apiserver.config.k8s.io/v1beta1"}, {"kind", "AuthenticationConfiguration"}, {"jwt", nlohmann::json::array({jwt})}};
  return reconcile::json_to_yaml(config.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)).value_or("");
}

reconcile::Result<OidcIssuer> first_issuer(std::string_view config_map) {
  const auto data = reconcile::value_at(reconcile::parse_untrusted(config_map, deepest_config), "/data");
  const auto text = reconcile::text_at(data, data.is_object() && data.size() == 1 ? data.begin().key() : v1alpha1::authentication_key);
  const auto converted = reconcile::yaml_to_json(text);
  if (!converted) return reconcile::fail(converted.error());
  const auto jwt = reconcile::value_at(reconcile::parse_untrusted(*converted, deepest_config), "/jwt/0");
  const auto issuer = reconcile::value_at(jwt, "/issuer");
  const auto audience = reconcile::value_at(issuer, "/audiences/0");
  if (reconcile::text_at(issuer, "url").empty() || !audience.is_string())
    return reconcile::fail(reconcile::Code::invalid, "it has no issuer with a url and an audience");
  OidcIssuer out{reconcile::text_at(issuer, "url"), audience.get<std::string>(), reconcile::text_at(issuer, "certificateAuthority")};
  // OpenID Connect Core 1.0, 5.4. `groups` is no standard scope, and many issuers refuse a login that asks for it.
  const auto mappings = reconcile::value_at(jwt, "/claimMappings").dump();
  if (reconcile::matches_pattern(R"re(("claim":"|claims[.])email)re", mappings)) out.scopes.emplace_back("email");
  if (reconcile::matches_pattern(R"re(("claim":"|claims[.])(preferred_username|name|nickname))re", mappings))
    out.scopes.emplace_back("profile");
  return out;
}

reconcile::Result<std::string> oidc_kubeconfig(std::string_view administrators, const OidcIssuer& issuer) {
  using nlohmann::json;
  const auto cluster = reconcile::value_at(
      reconcile::parse_untrusted(reconcile::yaml_config_to_json(administrators).value_or(""), deepest_config), "/clusters/0");
  const auto name = reconcile::text_at(cluster, "name"), user = name + "-oidc";
  if (name.empty()) return reconcile::fail(reconcile::Code::invalid, "the administrator's kubeconfig names no cluster");
  auto args = json::array({"oidc-login", "get-token", "--oidc-issuer-url=" + issuer.url, "--oidc-client-id=" + issuer.client_id});
  for (const auto& scope : issuer.scopes) args.push_back("--oidc-extra-scope=" + scope);
  if (!issuer.ca.empty()) args.push_back("--certificate-authority-data=" + reconcile::to_base64(issuer.ca));
  const json exec{
      {"apiVersion", "client.authentication.k8s.io/v1"}, {"command", "kubectl"}, {"args", args}, {"interactiveMode", "IfAvailable"}};
  const json config{{"apiVersion", "v1"},
                    {"kind", "Config"},
                    {"clusters", json::array({cluster})},
                    {"users", json::array({{{"name", user}, {"user", {{"exec", exec}}}}})},
                    {"contexts", json::array({{{"name", name}, {"context", {{"cluster", name}, {"user", user}}}}})},
                    {"current-context", name}};
  return reconcile::json_to_yaml(config.dump());
}

}  // namespace endstate::kubectl
