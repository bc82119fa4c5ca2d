#include "controllers/pki/keys/server_files.hpp"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>

#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::cluster {
namespace {

using nlohmann::json;
using reconcile::Code, reconcile::fail, reconcile::Result, reconcile::text_at;
using KeysByName = std::map<std::string, std::string>;  // in base64

constexpr int deepest_file = 32;

json data_of_secret(std::string_view secret) { return reconcile::value_at(reconcile::parse_untrusted(secret, deepest_file), "/data"); }
std::string file_in(const json& data, std::string_view key) { return reconcile::from_base64_lines(text_at(data, key)).value_or(""); }

json new_secret(const reconcile::ObjectMeta& metadata) {
  return {{"apiVersion", "v1"}, {"kind", "Secret"}, {"metadata", json::parse(reconcile::encode(metadata))}, {"type", "Opaque"}};
}

// ---- encryption ----

KeysByName keys_in(const std::string& config) {
  KeysByName out;
  const auto parsed = reconcile::parse_untrusted(config, deepest_file);
  for (const auto& resource : reconcile::value_at(parsed, "/resources"))
    for (const auto& provider : reconcile::value_at(resource, "/providers"))
      for (const auto& key : reconcile::value_at(reconcile::value_at(provider, "/secretbox"), "/keys"))
        out[text_at(key, "name")] = text_at(key, "secret");
  return out;
}

Result<std::string> secretbox_key() {
  std::array<unsigned char, 32> bytes{};
  if (RAND_priv_bytes(bytes.data(), static_cast<int>(bytes.size())) != 1) return fail(Code::unavailable, "no key could be made");
  auto out = reconcile::to_base64({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  OPENSSL_cleanse(bytes.data(), bytes.size());
  return out;
}

// The first provider writes, with its first key, and all of them read (k8s.io/apiserver pkg/server/options/encryptionconfig).
Result<std::string> encryption_config(const EncryptionState& state, const KeysByName& secrets) {
  auto keys = json::array();
  for (const auto& key : state.keys) {
    const auto secret = secrets.find(key.name.str());
    if (secret == secrets.end() || secret->second.empty()) return fail(Code::invalid, "the Secret lacks the key " + key.name.str());
    keys.insert(key.name == state.writer ? keys.begin() : keys.end(), json{{"name", secret->first}, {"secret", secret->second}});
  }
  const json box{{"secretbox", {{"keys", keys}}}}, plain{{"identity", json::object()}};
  auto resources = json::array();
  for (const auto resource : v1alpha1::encryptable_resources) {
    const bool encrypts = std::ranges::any_of(state.resources, [&](const auto& one) { return one.view() == resource; });
    resources.push_back(
        {{"resources", json::array({resource})}, {"providers", encrypts ? json::array({box, plain}) : json::array({plain, box})}});
  }
  return json{{"apiVersion", "apiserver.config.k8s.io/v1"}, {"kind", "EncryptionConfiguration"}, {"resources", resources}}.dump();
}

// ---- the webhook ----

// Returns the first key of the object that isn't listed, or "".
std::string unlisted_key(const json& object, std::initializer_list<std::string_view> allowed) {
  if (!object.is_object()) return {};
  for (const auto& item : object.items())
    if (std::ranges::find(allowed, std::string_view(item.key())) == allowed.end()) return item.key();
  return {};
}

std::string forbidden_field(const json& config) {
  auto found = unlisted_key(config, {"apiVersion", "kind", "clusters", "users", "contexts", "current-context", "preferences"});
  const auto look = [&](const char* list, const char* part, std::initializer_list<std::string_view> allowed) {
    for (const auto& entry : reconcile::value_at(config, std::string("/") + list)) {
      if (found.empty()) found = unlisted_key(entry, {"name", part});
      if (found.empty()) found = unlisted_key(reconcile::value_at(entry, std::string("/") + part), allowed);
    }
  };
  look("clusters", "cluster", {"server", "certificate-authority-data", "tls-server-name", "insecure-skip-tls-verify"});
  look("users", "user", {"token", "username", "password", "client-certificate-data", "client-key-data"});
  return found;
}

}  // namespace

Result<std::string> encryption_secret(const EncryptionRequest& request, const std::vector<std::string>& secrets) {
  const auto data = secrets.empty() ? json::object() : data_of_secret(secrets[0]);
  auto keys = keys_in(file_in(data, request.former_file));
  if (request.new_key) {
    const auto made = secretbox_key();
    if (!made) return fail(made.error());
    keys[request.state.keys.front().name.str()] = *made;
  }
  const auto config = encryption_config(request.state, keys);
  if (!config) return fail(config.error());
  auto out = request.metadata.name.empty() ? json::object() : new_secret(request.metadata);
  out["metadata"]["annotations"][std::string(encryption_note)] = reconcile::encode(request.state);
  for (const auto& file : data.items())
    if (file.key() != request.former_file) out["data"][file.key()] = nullptr;
  out["data"][config_file(request.state)] = reconcile::to_base64(*config);
  return out.dump();
}

Result<WebhookKubeconfig> read_webhook(std::string_view secret) {
  const auto text = file_in(data_of_secret(secret), "value");
  if (text.empty()) return fail(Code::invalid, "it has no key `value`");
  // The parser's message may quote a token.
  const auto config = reconcile::parse_untrusted(reconcile::yaml_config_to_json(text).value_or(""), deepest_file);
  if (!config.is_object()) return fail(Code::invalid, "its `value` is no kubeconfig in YAML or JSON");
  if (const auto field = forbidden_field(config); !field.empty())
    return fail(Code::invalid,
                "its kubeconfig may have only servers and inline credentials, such as certificate-authority-data and token: "
                "remove `" +
                    field.substr(0, 40) + "`");
  WebhookKubeconfig out{.json = config.dump(), .servers = {}};
  for (const auto& entry : reconcile::value_at(config, "/clusters"))
    out.servers.push_back(text_at(reconcile::value_at(entry, "/cluster"), "server"));
  if (out.servers.empty()) return fail(Code::invalid, "its kubeconfig names no server");
  return out;
}

Result<std::string> settings_secret(const ServerSettingsRequest& request, const std::vector<std::string>& secrets) {
  auto out = new_secret(request.metadata);
  out["immutable"] = true;
  const auto add = [&](std::string_view file, const std::string& text) {
    if (!text.empty()) out["data"][std::string(file)] = reconcile::to_base64(text);
  };
  add(authentication_file, request.authentication);
  add(audit_policy_file, request.audit_policy);
  if (request.webhook_hash.empty()) return out.dump();
  const auto webhook = read_webhook(secrets.empty() ? std::string_view() : secrets[0]);
  if (!webhook || reconcile::hash_of(webhook->json) != request.webhook_hash)
    return fail(Code::unavailable, "the Secret of the audit webhook has changed meanwhile");
  add(audit_webhook_file, webhook->json);
  return out.dump();
}

}  // namespace endstate::cluster
