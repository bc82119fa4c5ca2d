#include "controllers/cluster/hosted/children/server_files.hpp"

#include "controllers/cluster/hosted/children/child_parts.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"

namespace endstate::cluster {
namespace {

constexpr std::string_view with_authentication = "authn-", with_audit = "audit-", with_webhook = "webhook-";

}  // namespace

std::string settings_id(const ServerSettingsRequest& files) {
  std::string id;
  if (!files.authentication.empty()) id += with_authentication;
  if (!files.audit_policy.empty()) id += with_audit;
  if (!files.webhook_hash.empty()) id += with_webhook;
  return id.empty() ? id : id + reconcile::hash_of(files.authentication + "\n" + files.audit_policy + "\n" + files.webhook_hash);
}

void add_server_files(const Site& site, PodSketch& pod) {
  const auto add = [&](const std::string& secret, std::string_view file, std::string_view flag) {
    pod.files.push_back({secret, std::string(file), std::string(file)});
    pod.flags.push_back(std::string(flag) + "=" + key_path(file));
  };
  const auto has = [&](std::string_view part) { return site.settings.find(part) != std::string::npos; };
  const auto settings = std::string(settings_prefix) + site.settings;
  if (has(with_authentication)) add(settings, authentication_file, "--authentication-config");
  if (has(with_audit)) add(settings, audit_policy_file, "--audit-policy-file");
  if (has(with_webhook))
    add(settings, audit_webhook_file, "--audit-webhook-config-file");
  else if (has(with_audit))
    pod.flags.emplace_back("--audit-log-path=-");
  if (!site.encryption_file.empty()) add(std::string(encryption_suffix), site.encryption_file, "--encryption-provider-config");
}

MountedFiles mounted_files(const Site& site, const reconcile::Json& spec) {
  MountedFiles out;
  const auto settings = site.child(settings_prefix), encryption = site.child(encryption_suffix);
  const auto text = spec.raw.view();
  if (text.find(settings) == std::string_view::npos && text.find(encryption) == std::string_view::npos) return out;
  const auto parsed = Object::parse(text, nullptr, false);
  for (const auto& volume : reconcile::list_at(parsed, "/template/spec/volumes"))
    for (const auto& source : reconcile::list_at(volume, "/projected/sources")) {
      const auto name = source.value(Object::json_pointer("/secret/name"), "");
      if (name.starts_with(settings)) out.settings = name.substr(settings.size());
      for (const auto& item : reconcile::list_at(source, "/secret/items"))
        if (name == encryption) out.encryption_file = item.value("key", "");
    }
  return out;
}

}  // namespace endstate::cluster
