#include "controllers/enrolment/loop/token.hpp"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include <array>
#include <map>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/enrolment/token_request.hpp"
#include "controllers/pki/encryption.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/tls/credentials.hpp"

namespace endstate::enrolment {

namespace names = v1alpha1::enrolment;
using cluster::from_base64, reconcile::to_base64;
using nlohmann::json;
using reconcile::Code, reconcile::fail, reconcile::Result;

namespace {

constexpr std::size_t secret_size = 16;  // bootstrap tokens are [a-z0-9]{6}.[a-z0-9]{16}; the second half has 82 random bits

Result<std::string> new_token(const std::string& id) {
  constexpr std::string_view alphabet = "abcdefghijklmnopqrstuvwxyz0123456789";
  std::string out = id + ".";
  while (out.size() < id.size() + 1 + secret_size) {
    unsigned char byte = 0;
    if (RAND_bytes(&byte, 1) != 1) return fail(Code::unavailable, "OpenSSL has no randomness");
    if (byte < alphabet.size() * 7) out += alphabet[byte % alphabet.size()];  // below 252, all 36 characters are equally likely
  }
  return out;
}

// Returns the decoded data[key] of the only Secret.
Result<std::string> data_of(const std::vector<std::string>& secrets, std::string_view key) {
  const auto object = secrets.size() == 1 ? json::parse(secrets[0], nullptr, false) : json();
  const auto data = object.is_object() ? object.value("data", json::object()) : json();
  if (!data.is_object() || !data.contains(key) || !data[std::string(key)].is_string())
    return fail(Code::invalid, "the Secret has no data." + std::string(key));
  return from_base64(data[std::string(key)].get<std::string>());
}

Result<json> kubeconfig_for_host(const std::string& of_operator, const std::string& token) {
  const auto c = reconcile::parse_kubeconfig(of_operator, {}, {}, "kubeconfig Secret");
  if (!c) return fail(c.error());
  if (c->insecure)
    return fail(Code::invalid, "the kubeconfig Secret has insecure-skip-tls-verify: hosts are told whom to trust, put the CA into it");
  json server{{"server", c->server}};
  if (!c->ca.text.empty()) server["certificate-authority-data"] = to_base64(c->ca.text);
  if (!c->tls_server_name.empty()) server["tls-server-name"] = c->tls_server_name;
  if (!c->proxy_url.empty()) server["proxy-url"] = c->proxy_url;
  return json{{"apiVersion", "v1"},
              {"kind", "Config"},
              {"clusters", {{{"name", "endstate"}, {"cluster", server}}}},
              {"users", {{{"name", "endstate"}, {"user", {{"token", token}}}}}},
              {"contexts", {{{"name", "endstate"}, {"context", {{"cluster", "endstate"}, {"user", "endstate"}}}}}},
              {"current-context", "endstate"}};
}

// The Secret with a new token, for the enrolment or a hand-over.
Result<SecretObject> token_object(const TokenRequest& request, const std::vector<std::string>& secrets) {
  auto token = new_token(request.token_id.str());
  if (!token) return fail(token.error());
  auto object = request.object;
  object.data.set(names::token_key, to_base64(*token));
  if (request.make == TokenSecret::hand_over) {
    const auto of_operator = data_of(secrets, "value");
    if (!of_operator) return fail(of_operator.error());
    const auto kubeconfig = kubeconfig_for_host(*of_operator, *token);
    if (!kubeconfig) return fail(kubeconfig.error());
    object.data.set(names::kubeconfig_key, to_base64(kubeconfig->dump()));
  }
  OPENSSL_cleanse(token->data(), token->size());
  return object;
}

// https://kubernetes.io/docs/reference/access-authn-authz/bootstrap-tokens/#bootstrap-token-secret-format
Result<SecretObject> bootstrap_object(const TokenRequest& request, const std::vector<std::string>& secrets) {
  const auto token = data_of(secrets, names::token_key);
  if (!token) return fail(token.error());
  const auto dot = token->find('.');
  if (dot == std::string::npos) return fail(Code::invalid, "the Secret holds no token");
  auto object = request.object;
  object.type = "bootstrap.kubernetes.io/token";
  object.data.set("token-id", to_base64(token->substr(0, dot)));
  object.data.set("token-secret", to_base64(token->substr(dot + 1)));
  object.data.set("expiration", to_base64(request.expires));
  object.data.set("usage-bootstrap-authentication", to_base64("true"));
  object.data.set("auth-extra-groups", to_base64(request.extra_groups));
  return object;
}

Result<SecretObject> copied_object(const TokenRequest& request, const std::vector<std::string>& secrets) {
  const auto from = secrets.size() == 1 ? json::parse(secrets[0], nullptr, false) : json();
  if (!from.is_object()) return fail(Code::invalid, "there is no Secret to copy");
  auto object = request.object;
  const auto data = from.value("data", json::object());
  for (const auto& [key, value] : data.items())
    if (value.is_string()) object.data.set(key, value.get<std::string>());
  return object;
}

// A Secret that could change would reach hosts without a canary. That of a cluster's encryption has a new key for each content.
Result<SecretObject> files_object(const TokenRequest& request, const std::vector<std::string>& secrets) {
  namespace files = v1alpha1::secret_files;
  std::map<std::string, json> by_name;
  for (const auto& text : secrets)
    if (const auto secret = json::parse(text, nullptr, false); secret.is_object())
      by_name[secret.value("/metadata/name"_json_pointer, "")] = secret;
  auto object = request.object;
  for (const auto& key : request.keys) {
    const auto ref = files::ref_of(key);
    const auto& from = by_name.try_emplace(ref.name.str(), json::object()).first->second;
    const auto refuse = [&](const std::string& why) { return fail(Code::invalid, "Secret " + ref.name.str() + " " + why); };
    if (from.value("/metadata/labels"_json_pointer, json::object()).value(std::string(files::label), "") != "true")
      return refuse("isn't copied to hosts without the label " + std::string(files::label) + "=true");
    const bool is_of_encryption = reconcile::value_at(from, "/metadata/annotations").contains(cluster::encryption_note);
    if (!from.value("immutable", false) && !is_of_encryption) return refuse("isn't copied to hosts without 'immutable: true'");
    const auto data = from.value("data", json::object());
    if (!data.contains(ref.key.str())) return refuse("has no key " + ref.key.str());
    object.data.set(key, data.at(ref.key.str()).get<std::string>());
  }
  return object;
}

Result<SecretObject> generate_object(const TokenRequest& request, const std::vector<std::string>& secrets) {
  switch (request.make) {
    case TokenSecret::enrolment:
    case TokenSecret::hand_over: return token_object(request, secrets);
    case TokenSecret::bootstrap: return bootstrap_object(request, secrets);
    case TokenSecret::copy: return copied_object(request, secrets);
    case TokenSecret::files: return files_object(request, secrets);
  }
  return fail(Code::invalid, "the request doesn't say what to generate");
}

}  // namespace

Result<std::string> generate(const reconcile::Value& wanted, const std::vector<std::string>& secrets, reconcile::WallTime) {
  const auto* request = wanted.as<TokenRequest>();
  if (request == nullptr) return fail(Code::invalid, "this isn't a request for a token");
  const auto object = generate_object(*request, secrets);
  if (!object) return fail(object.error());
  return reconcile::encode_object("v1", "Secret", reconcile::type_of<SecretObject>, &*object);
}

}  // namespace endstate::enrolment
