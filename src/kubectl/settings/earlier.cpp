#include "src/kubectl/settings/earlier.hpp"

#include <algorithm>
#include <set>

#include "apis/v1alpha1/proxy.hpp"

namespace endstate::kubectl {
namespace {

const Json& file_ending(const Json& spec, std::string_view end) {
  static const Json none;
  for (const auto& file : dig_items(spec, "files"))
    if (dig_text(file, "path").ends_with(end)) return file;
  return none;
}

std::vector<std::string> mirrors_in(const Json& spec) {
  std::vector<std::string> out;
  for (const auto& line : split_at(dig_text(file_ending(spec, "/hosts.toml"), "content"), '\n'))
    if (const auto parts = split_at(line, '"'); parts.size() == 3 && parts[0] == "[host.") out.push_back(parts[1]);
  return out;
}

std::string proxy_value(const Json& spec, const std::string& secret, const std::string& name) {
  const auto& file = file_ending(spec, "/proxy.env");
  return v1alpha1::proxy_value(file.contains("secretRef") ? secret : dig_text(file, "content"), name);
}

std::string without_percents(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); i += text[i] == '%' ? 3U : 1U)
    out += text[i] == '%' ? static_cast<char>(std::strtol(text.substr(i + 1, 2).c_str(), nullptr, 16)) : text[i];
  return out;
}

// A password never goes to another server than it was given for.
void keep_proxy(SettingsArgs& args, SettingInput& in) {
  if (args.no_proxy.empty()) args.no_proxy = proxy_value(in.present, in.present_secret, "no_proxy");
  const auto url = proxy_value(in.present, in.present_secret, "https_proxy");
  const auto begin = url.find("://") + 3, colon = url.find(':', begin), end = url.rfind('@');
  if (!args.username.empty() || end == std::string::npos || colon > end || url.substr(0, begin) + url.substr(end + 1) != args.words.front())
    return;
  args.username = without_percents(url.substr(begin, colon - begin));
  in.password = without_percents(url.substr(colon + 1, end - colon - 1));
}

// The file with the logins stays as any other, and names the servers that they are for.
void keep_registry(SettingsArgs& args, SettingInput& in) {
  if (args.mirrors.empty()) args.mirrors = mirrors_in(in.present);
  if (!args.ca_file.empty()) return;
  args.plain_http = args.plain_http || dig_text(file_ending(in.present, "/hosts.toml"), "content").starts_with("server = \"http://");
  args.ca_file = dig_text(file_ending(in.present, "/ca.crt"), "path");
  in.ca = dig_text(file_ending(in.present, "/ca.crt"), "content");
}

reconcile::Result<void> keep_patches(SettingsArgs& args, const SettingInput& in) {
  if (args.upgrade.empty() && args.install.empty()) return {};
  if (args.upgrade.empty()) args.upgrade = dig_text(in.present, "install.upgrade");
  std::vector<std::string> all;
  for (const auto& package : dig_items(in.present, "install.packages"))
    all.push_back(dig_text(package, "name") + (package.contains("version") ? "=" + dig_text(package, "version") : ""));
  for (const auto& word : args.install) {
    const bool goes = word.ends_with('-');
    const auto name = word.substr(0, goes ? word.size() - 1 : word.find('='));
    const auto erased = std::erase_if(all, [&](const std::string& has) { return has.substr(0, has.find('=')) == name; });
    if (goes && erased == 0) return reconcile::fail(reconcile::Code::invalid, "--install: the set doesn't list " + name);
    if (!goes) all.push_back(word);
  }
  args.install = std::move(all);
  return {};
}

// Also what a user has added by hand, such as hooks.
void keep_fields(const Json& present, Setting what, Json& spec) {
  for (const auto& item : present.items())
    if (!spec.contains(item.key()) && item.key() != "probes" && !(what == Setting::sysctl && item.key() == "sysctls"))
      spec[item.key()] = item.value();
  for (const auto& probe : dig_items(present, "probes"))
    if (dig_text(probe, "name") != "pulls") spec["probes"].push_back(probe);
  for (const auto& file : dig_items(present, "files"))
    if (file_ending(spec, dig_text(file, "path")).is_null()) spec["files"].push_back(file);
}

std::set<std::string> parts_of_setting(const Json& spec, const std::string& secret) {
  std::set<std::string> out;
  for (const auto& file : dig_items(spec, "files")) out.insert("the file " + dig_text(file, "path"));
  for (const auto& sysctl : dig_items(spec, "sysctls")) out.insert("the sysctl " + dig_text(sysctl, "name"));
  for (const auto& unit : dig_items(spec, "restarts")) out.insert("the restart of " + dig_text(unit, ""));
  for (const auto& package : dig_items(spec, "install.packages")) out.insert(dig_text(package, "name") + " from what new hosts install");
  for (const auto& mirror : mirrors_in(spec)) out.insert("the mirror " + mirror);
  for (const auto& name : split_at(proxy_value(spec, secret, "no_proxy"), ',')) out.insert(name + " from --no-proxy");
  if (file_ending(spec, "/proxy.env").contains("secretRef")) out.insert("the login for the proxy");
  return out;
}

}  // namespace

reconcile::Result<SettingPackage> amended_package(SettingsArgs args, SettingInput in) {
  const bool asks_for_http = args.plain_http;
  if (args.what == Setting::proxy) keep_proxy(args, in);
  if (args.what == Setting::registry) keep_registry(args, in);
  if (args.what == Setting::file && file_ending(in.present, args.words.front()).contains("secretRef")) args.is_secret = true;
  if (auto kept = args.what == Setting::patches ? keep_patches(args, in) : reconcile::Result<void>(); !kept)
    return reconcile::fail(kept.error());
  auto out = setting_package(args, in);
  if (out && args.plain_http && !asks_for_http) out->notes.emplace_back("--plain-http stays; to use TLS, remove the setting first");
  if (out) keep_fields(in.present, args.what, out->spec);
  return out;
}

std::vector<std::string> removed_by(const SettingInput& in, const SettingPackage& wanted) {
  std::vector<std::string> out;
  std::ranges::set_difference(parts_of_setting(in.present, in.present_secret), parts_of_setting(wanted.spec, wanted.secret),
                              std::back_inserter(out));
  return out;
}

}  // namespace endstate::kubectl
