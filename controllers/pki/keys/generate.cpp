#include "controllers/pki/keys/generate.hpp"

#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/pki/key_request.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "controllers/pki/keys/server_files.hpp"
#include "controllers/pki/keys/token_secret.hpp"
#include "controllers/pki/operator_token.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::cluster {
namespace {

using nlohmann::json;
using reconcile::Code, reconcile::fail, reconcile::Result;
using Data = std::vector<std::pair<std::string, std::string>>;  // the decoded data of a Secret; an empty value removes its key

struct Ca {  // also used for signing keys; their certificates are public keys
  KeyPair issuing, next;
  std::string trusted;
};

Result<Ca> read_ca(const std::vector<std::string>& secrets) {
  const auto object = secrets.size() == 1 ? json::parse(secrets[0], nullptr, false) : json();
  const auto data = object.is_object() ? object.value("data", json::object()) : json();
  if (!data.is_object()) return fail(Code::invalid, "the CA's Secret holds no data");
  const auto read = [&](const char* key) {
    return from_base64(data.contains(key) && data[key].is_string() ? data[key].get<std::string>() : "");
  };
  Ca ca;
  for (const auto& [key, to] : {std::pair{"tls.crt", &ca.issuing.certificate},
                                {"tls.key", &ca.issuing.key},
                                {"ca.crt", &ca.trusted},
                                {"next.crt", &ca.next.certificate},
                                {"next.key", &ca.next.key}}) {
    auto value = read(key);
    if (!value) return fail(Code::invalid, std::string("the CA's Secret: ") + key + " is not base64");
    *to = std::move(*value);
  }
  if (ca.trusted.empty()) ca.trusted = ca.issuing.certificate;  // signing keys that were never replaced
  if (!fits(ca.issuing)) return fail(Code::invalid, "the CA's Secret: tls.key isn't the key of tls.crt");
  return ca;
}

// A complete Secret, or a merge patch if it exists.
std::string body(const KeyRequest& request, const Data& data) {
  const bool patch = request.metadata.name.empty();
  auto out = json::object();
  if (!patch)
    out = {{"apiVersion", "v1"}, {"kind", "Secret"}, {"metadata", json::parse(reconcile::encode(request.metadata))}, {"type", "Opaque"}};
  if (!request.made_for.empty()) out["metadata"]["annotations"][std::string(v1alpha1::annotation::made_for)] = request.made_for;
  for (const auto& [key, value] : data)
    if (patch || !value.empty()) out["data"][key] = value.empty() ? json() : json(reconcile::to_base64(value));
  return out.dump();
}

json kubeconfig(const std::string& name, const json& cluster, const json& user) {
  return {{"apiVersion", "v1"},
          {"kind", "Config"},
          {"clusters", {{{"name", name}, {"cluster", cluster}}}},
          {"users", {{{"name", "endstate"}, {"user", user}}}},
          {"contexts", {{{"name", name}, {"context", {{"cluster", name}, {"user", "endstate"}}}}}},
          {"current-context", name}};
}

void add_kubeconfig(const KubeconfigRequest& wanted, const Ca& ca, const KeyPair& pair, Data& data) {
  if (wanted.inside) {  // paths are relative to the kubeconfig; client-go reloads files that change
    data.emplace_back("kubeconfig", kubeconfig(wanted.cluster, {{"server", wanted.server}, {"certificate-authority", "ca.crt"}},
                                               {{"client-certificate", "client.crt"}, {"client-key", "client.key"}})
                                        .dump());
    return;
  }
  json cluster{{"server", wanted.server}, {"certificate-authority-data", reconcile::to_base64(ca.trusted)}};
  if (!wanted.server_name.empty()) cluster["tls-server-name"] = wanted.server_name;
  data.emplace_back("value", kubeconfig(wanted.cluster, cluster,
                                        {{"client-certificate-data", reconcile::to_base64(pair.certificate)},
                                         {"client-key-data", reconcile::to_base64(pair.key)}})
                                 .dump());
}

Result<std::string> leaf(const KeyRequest& request, const Ca& ca, WallTime now) {
  const auto pair = make_leaf(ca.issuing, request.leaf, request.key_type, now);
  if (!pair) return fail(pair.error());
  Data data{{"tls.crt", pair->certificate}, {"tls.key", pair->key}};
  if (request.kubeconfig) add_kubeconfig(*request.kubeconfig, ca, *pair, data);
  return body(request, data);
}

Result<std::string> new_ca(const KeyRequest& request, WallTime now) {
  const auto pair = make_ca(request.common_name, request.key_type, now);
  if (!pair) return fail(pair.error());
  return body(request, {{"tls.crt", pair->certificate}, {"tls.key", pair->key}, {"ca.crt", pair->certificate}});
}

Result<std::string> new_keys(const KeyRequest& request) {
  const auto pair = make_signing_keys(request.key_type);
  if (!pair) return fail(pair.error());
  return body(request, {{"tls.crt", pair->certificate}, {"tls.key", pair->key}});
}

Result<std::string> trust(const KeyRequest& request, const Ca& ca, WallTime now) {
  if (!ca.next.certificate.empty()) return fail(Code::invalid, "the CA's Secret holds a next CA already");
  // The new CA gets a name of its own: a client that looks up the issuer by name could otherwise find the old one (RFC 5280, 4.1.2.4).
  const auto name = request.common_name + "-" + std::to_string(std::chrono::floor<std::chrono::seconds>(now).time_since_epoch().count());
  const auto pair = make_ca(name, request.key_type, now);
  if (!pair) return fail(pair.error());
  return body(request, {{"next.crt", pair->certificate}, {"next.key", pair->key}, {"ca.crt", ca.trusted + pair->certificate}});
}

Result<std::string> trust_keys(const KeyRequest& request, const Ca& keys) {
  if (!keys.next.certificate.empty()) return fail(Code::invalid, "the Secret of the signing keys holds next ones already");
  const auto pair = make_signing_keys(request.key_type);
  if (!pair) return fail(pair.error());
  return body(request, {{"next.crt", pair->certificate}, {"next.key", pair->key}, {"ca.crt", keys.trusted + pair->certificate}});
}

Result<std::string> switch_over(const KeyRequest& request, const Ca& ca) {
  if (!fits(ca.next)) return fail(Code::invalid, "the CA's Secret: next.key isn't the key of next.crt");
  return body(request, {{"tls.crt", ca.next.certificate}, {"tls.key", ca.next.key}, {"next.crt", ""}, {"next.key", ""}});
}

}  // namespace

Result<std::string> generate(const reconcile::Value& wanted, const std::vector<std::string>& secrets, WallTime now) {
  if (const auto* files = wanted.as<EncryptionRequest>()) return encryption_secret(*files, secrets);
  if (const auto* files = wanted.as<ServerSettingsRequest>()) return settings_secret(*files, secrets);
  if (wanted.as<TokenRenewal>() != nullptr) return token_patch(secrets.at(0), secrets.at(1), now);
  const auto* request = wanted.as<KeyRequest>();
  if (request == nullptr) return fail(Code::invalid, "this isn't a request for keys");
  const bool first = request->step == KeyStep::make_ca || request->step == KeyStep::make_signing_keys;
  const auto ca = first ? Result<Ca>(Ca{}) : read_ca(secrets);
  if (!ca) return fail(ca.error());
  switch (request->step) {
    case KeyStep::make_ca: return new_ca(*request, now);
    case KeyStep::make_signing_keys: return new_keys(*request);
    case KeyStep::make_leaf: return leaf(*request, *ca, now);
    case KeyStep::trust: return request->signing_keys ? trust_keys(*request, *ca) : trust(*request, *ca, now);
    case KeyStep::switch_: return switch_over(*request, *ca);
    case KeyStep::retire: return body(*request, {{"ca.crt", ca->issuing.certificate}});
  }
  return fail(Code::invalid, "the request has no known step");
}

}  // namespace endstate::cluster
