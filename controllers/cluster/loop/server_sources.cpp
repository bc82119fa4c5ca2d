#include "controllers/cluster/loop/server_sources.hpp"

#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/pki/keys/server_files.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::cluster {
namespace {

constexpr std::size_t longest_settings = 128 << 10;  // it is parsed in each pass

SettingsSource settings_of_config_map(const std::string& body, std::string_view key) {
  reconcile::Pool pool;
  const auto map = reconcile::decode<reconcile::ConfigMap>(body, pool);
  if (!map) return {.problem = map.error().message};
  auto text = map->data.get(key);
  if (map->data.size() == 1)
    for (const auto& [name, value] : map->data) text = value.view();
  if (text.empty()) return {.problem = "it must have the key " + std::string(key) + ", or a single key"};
  if (text.size() > longest_settings) return {.problem = "its file is longer than 128 KiB"};
  auto converted = reconcile::yaml_to_json(text);
  return converted ? SettingsSource{.text = std::move(*converted)} : SettingsSource{.problem = converted.error().message};
}

SettingsSource settings_of_secret(const std::string& body, bool is_for_hosts) {
  reconcile::Pool pool;
  const auto label = v1alpha1::secret_files::label;
  if (is_for_hosts && reconcile::decode<reconcile::Secret>(body, pool).value_or(reconcile::Secret()).metadata.labels.get(label) != "true")
    return {.problem = "it is copied to the members' hosts, so it needs the label " + std::string(label) + "=true"};
  auto webhook = read_webhook(body);
  if (!webhook) return {.problem = webhook.error().message};
  return {.text = reconcile::hash_of(webhook->json), .servers = std::move(webhook->servers)};
}

}  // namespace

// An API server that doesn't answer says nothing about the files.
SettingsSources read_settings_sources(const reconcile::Memory& memory, bool is_for_hosts) {
  SettingsSources out;
  for (const auto& [id, fact] : memory.facts) {
    const bool is_policy = id.starts_with(audit_policy_source), is_webhook = id.starts_with(audit_webhook_source);
    if (!is_policy && !is_webhook && !id.starts_with(authentication_source)) continue;
    if (fact.body)
      out[id] = is_webhook ? settings_of_secret(*fact.body, is_for_hosts)
                           : settings_of_config_map(*fact.body, is_policy ? v1alpha1::audit_policy_key : v1alpha1::authentication_key);
    else if (fact.body.error().code == reconcile::Code::not_found)
      out[id] = {.problem = "it doesn't exist in the Cluster's namespace"};
    else if (fact.body.error().code == reconcile::Code::forbidden)
      out[id] = {.problem = fact.body.error().message};
  }
  return out;
}

std::optional<EncryptionState> read_encryption(const reconcile::Secret& secret) {
  reconcile::Pool pool;
  auto state = reconcile::decode<EncryptionState>(secret.metadata.annotations.get(encryption_note), pool);
  return state && !state->keys.empty() ? std::optional(std::move(*state)) : std::nullopt;
}

}  // namespace endstate::cluster
