#include "controllers/pki/keys/token_secret.hpp"

#include <nlohmann/json.hpp>

#include "controllers/pki/operator_token.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::cluster {

reconcile::Result<std::string> token_patch(std::string_view secret, std::string_view answer, reconcile::WallTime now) {
  using reconcile::parse_untrusted, reconcile::text_at, reconcile::value_at;
  constexpr int deepest = 32, renewals_in_a_life = 10;
  const auto stored = parse_untrusted(secret, deepest), issued = parse_untrusted(answer, deepest);
  const auto token = text_at(value_at(issued, "/status"), "token");
  const auto expires = reconcile::parse_rfc3339(text_at(value_at(issued, "/status"), "expirationTimestamp"));
  if (token.empty() || !expires || *expires <= now)
    return reconcile::fail(reconcile::Code::invalid, "the cluster has issued no valid token");
  const auto kubeconfig = reconcile::from_base64(text_at(value_at(stored, "/data"), "value")).value_or("");
  auto config = parse_untrusted(reconcile::yaml_config_to_json(kubeconfig).value_or("null"), deepest);
  const auto& users = value_at(config, "/users");
  if (!users.is_array() || users.size() != 1 || text_at(users[0], "name") != operator_account)
    return reconcile::fail(reconcile::Code::invalid,
                           "adopt hasn't made this kubeconfig: remove its Secret's annotation " + std::string(token_renew_time));
  config["users"][0]["user"] = {{"token", token}};
  nlohmann::json patch;
  // The API server may have shortened its life.
  patch["metadata"]["annotations"][std::string(token_renew_time)] = reconcile::format_rfc3339(now + (*expires - now) / renewals_in_a_life);
  patch["data"]["value"] = reconcile::to_base64(config.dump());
  return patch.dump();
}

}  // namespace endstate::cluster
