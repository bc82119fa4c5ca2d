#include "src/kubectl/enrolment/enrol.hpp"

#include <charconv>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "reconcile/json/patch.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::kubectl {

namespace names = v1alpha1::enrolment;
using reconcile::Code, reconcile::fail, reconcile::Result;

bool is_enrolled(const v1alpha1::Host& host) { return reconcile::is_true(host.status.conditions, v1alpha1::condition::enrolled); }

bool waits_for_enrolment(const v1alpha1::Host& host) {
  if (host.metadata.deleting() || is_enrolled(host)) return false;
  if (reconcile::find_condition(host.status.conditions, v1alpha1::condition::enrolled) != nullptr) return true;
  return host.status.phase != v1alpha1::HostPhase::ready && !host.status.agent && !host.spec.consumer_ref;
}

std::string request_token(const v1alpha1::Host& host, const std::string& request) {
  reconcile::MergePatch patch;
  patch.set({"metadata", "uid"}, host.metadata.uid).set({"metadata", "annotations", std::string(names::wanted)}, request);
  return patch.json();
}

std::optional<Token> token_for(const reconcile::SecretData& secret, const std::string& request) {
  const auto& annotations = secret.metadata.annotations;
  if (annotations.get(names::wanted) != request || annotations.get(names::published) != "true") return std::nullopt;
  auto token = reconcile::from_base64(secret.data.get(names::token_key));
  if (!token) return std::nullopt;
  Token out{.text = std::move(*token), .expires = reconcile::parse_rfc3339(annotations.get(names::token_expires))};
  const auto number = annotations.get(names::identity);
  std::from_chars(number.data(), number.data() + number.size(), out.identity);
  return out;
}

Result<std::string> enrolment_text(const v1alpha1::Host& host, const Token& token, const EnrolArgs& args,
                                   const reconcile::Credentials& credentials, const std::string& ca_pem) {
  const auto address = args.server.empty() ? credentials.server : args.server;
  const auto endpoint = reconcile::parse_server(address);
  if (!endpoint) return fail(Code::invalid, "--server " + endpoint.error().message);
  if (endpoint->loopback)
    return fail(Code::invalid,
                "a host can't reach the API server at " + address + ": give --server https://... as it is reached from there");
  if (credentials.insecure)
    return fail(Code::invalid, "the kubeconfig has insecure-skip-tls-verify: hosts need the CA of the API server, so use one that has it");
  nlohmann::ordered_json server{{"address", address}};
  if (!ca_pem.empty()) server["ca"] = ca_pem;
  const auto name = args.tls_server_name.empty() ? credentials.tls_server_name : args.tls_server_name;
  if (!name.empty()) server["tlsServerName"] = name;
  nlohmann::ordered_json text{{"hostUID", v1alpha1::identity_of(host.metadata).view()},
                              {"namespace", host.metadata.name_space.view()},
                              {"host", host.metadata.name.view()},
                              {"token", token.text},
                              {"server", std::move(server)}};
  if (token.identity > 0) text["identity"] = token.identity;
  return text.dump() + "\n";
}

}  // namespace endstate::kubectl
