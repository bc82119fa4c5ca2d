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

ServerFiles files_of_settings(std::string_view id, const std::string& prefix) {
  ServerFiles out;
  const auto add = [&](std::string_view file, std::string_view flag) {
    out.names.emplace_back(file);
    out.flags.push_back(std::string(flag) + "=" + prefix + std::string(file));
  };
  if (id.contains(with_authentication)) add(authentication_file, "--authentication-config");
  if (id.contains(with_audit)) add(audit_policy_file, "--audit-policy-file");
  if (id.contains(with_webhook))
    add(audit_webhook_file, "--audit-webhook-config-file");
  else if (id.contains(with_audit))
    out.flags.emplace_back("--audit-log-path=-");
  return out;
}

void add_server_files(const Site& site, PodSketch& pod) {
  const auto files = files_of_settings(site.settings, key_path(""));
  const auto secret = std::string(settings_prefix) + site.settings;
  for (const auto& name : files.names) pod.files.push_back({secret, name, name});
  pod.flags.append_range(files.flags);
  if (site.encryption_file.empty()) return;
  pod.files.push_back({std::string(encryption_suffix), site.encryption_file, site.encryption_file});
  pod.flags.push_back("--encryption-provider-config=" + key_path(site.encryption_file));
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
