#include "controllers/pki/keys/server_files.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "reconcile/json/encode.hpp"
#include "reconcile/tls/base64.hpp"

using namespace endstate::cluster;
using Catch::Contains;
using nlohmann::json;

namespace {

std::string secret_with(const std::string& kubeconfig) { return json{{"data", {{"value", reconcile::to_base64(kubeconfig)}}}}.dump(); }
std::string webhook_for(const std::string& user, const std::string& cluster = "server: 'https://sink'") {
  return secret_with("clusters: [{name: c, cluster: {" + cluster + "}}]\nusers: [{name: u, user: {" + user + "}}]\n");
}

}  // namespace

TEST_CASE("keys of encryption keep their secrets, and a new one writes only after the switch", "[pki][encryption]") {
  EncryptionState state{.keys = {{"one"}}, .writer = "one", .resources = {"secrets"}};
  auto secret = json::parse(encryption_secret({.state = state, .new_key = true, .metadata = {.name = "c-encryption"}}, {}).value());
  const auto providers = [&](std::size_t resource) {
    const auto config = reconcile::from_base64(secret["data"][config_file(state)].get<std::string>()).value();
    return json::parse(config)["resources"][resource]["providers"];
  };
  const auto change = [&](const EncryptionState& next, bool new_key) {
    const EncryptionRequest request{.state = next, .new_key = new_key, .former_file = config_file(state)};
    secret.merge_patch(json::parse(encryption_secret(request, {secret.dump()}).value()));
    state = next;
  };
  const auto first = providers(1)[0]["secretbox"]["keys"][0];
  CHECK(reconcile::from_base64(first["secret"].get<std::string>()).value().size() == 32);
  CHECK(providers(0)[0].contains("identity"));
  change({.keys = {{"two"}, {"one"}}, .writer = "one", .resources = {"secrets"}}, true);
  const auto second = providers(1)[0]["secretbox"]["keys"][1];
  CHECK(providers(1)[0]["secretbox"]["keys"][0] == first);
  CHECK(second["secret"] != first["secret"]);
  change({.keys = {{"two"}, {"one"}}, .writer = "two", .resources = {"secrets"}}, false);
  CHECK(providers(1)[0]["secretbox"]["keys"] == json::array({second, first}));
  CHECK(secret["data"].size() == 2);
  CHECK(secret["metadata"].dump().find(first["secret"].get<std::string>()) == std::string::npos);
  CHECK_FALSE(encryption_secret({.state = state, .former_file = "gone.json"}, {secret.dump()}));
}

TEST_CASE("the kubeconfig of an audit webhook may name no file and no program, and errors quote no token", "[pki][settings]") {
  const auto good = read_webhook(webhook_for("token: hush"));
  REQUIRE(good);
  CHECK(good->servers == std::vector<std::string>{"https://sink"});
  for (const std::string field : {"exec", "auth-provider", "tokenFile", "client-key", "client-certificate"})
    CHECK_THAT(read_webhook(webhook_for(field + ": x")).error().message, Contains("remove `" + field + "`"));
  CHECK_FALSE(read_webhook(webhook_for("token: hush", "server: 'https://sink', certificate-authority: /ca.crt")));
  CHECK_THAT(read_webhook(secret_with("token: hush: [")).error().message, !Contains("hush"));
  CHECK_FALSE(read_webhook("{}"));
  const ServerSettingsRequest request{.audit_policy = "{}", .webhook_hash = reconcile::hash_of(good->json)};
  CHECK(json::parse(settings_secret(request, {webhook_for("token: hush")}).value())["data"].size() == 2);
  CHECK_FALSE(settings_secret(request, {webhook_for("token: other")}));
}
