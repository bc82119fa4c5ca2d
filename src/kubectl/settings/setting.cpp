#include "src/kubectl/settings/setting.hpp"

#include <map>
#include <set>

#include "apis/v1alpha1/proxy.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/bounds.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/args/hosts_args.hpp"

namespace endstate::kubectl {
namespace {

auto wrong_setting(std::string why) { return reconcile::fail(reconcile::Code::invalid, std::move(why)); }

constexpr const char* registry_host_form = "[a-z0-9][-a-z0-9.]*(:[0-9]{1,5})?";

// A slot's name is a DNS label. The hash keeps texts apart that differ only in what had to be replaced or cut.
std::string slot_named_after(const std::string& kind, const std::string& text) {
  auto name = reconcile::lower(text.substr(text.size() - std::min<std::size_t>(text.size(), 36)));
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0; }, '-');
  name.erase(0, name.find_first_not_of('-'));
  return kind + "-" + name + "-" + reconcile::hash_of(text).substr(0, 5);
}

void add_setting_file(SettingPackage& out, const std::string& path, const std::string& content, bool is_secret) {
  Json file{{"path", path}};
  if (is_secret) {
    file["secretRef"]["key"] = setting_secret_key;
    out.secret = content;
  } else {
    file["content"] = content;
  }
  out.spec["files"].push_back(file);
}

void add_pull_probe(SettingPackage& out, const std::string& image) {
  if (image != "none")
    out.spec["probes"].push_back(
        {{"name", "pulls"}, {"pullImage", image}, {"timeoutSeconds", 120}, {"periodSeconds", 3}, {"failureThreshold", 3}});
}

// CNI plugins inherit the environment of containerd, and some of them call the API server.
std::string reached_directly(const Json& cluster, const std::string& given) {
  auto all = split_at(given, ',');
  const auto domain = dig_text(cluster, "spec.clusterNetwork.serviceDomain");
  all.insert(all.end(), {".svc", "." + (domain.empty() ? "cluster.local" : domain)});
  for (const char* ranges : {"spec.clusterNetwork.pods.cidrBlocks", "spec.clusterNetwork.services.cidrBlocks"})
    for (const auto& range : dig_items(cluster, ranges)) all.push_back(dig_text(range, ""));
  all.push_back(dig_text(cluster, "spec.controlPlane.endpoint.host"));
  // The file has some entries anyway, and those of an earlier command come again.
  const auto usual = split_at(v1alpha1::never_proxied, ',');
  std::set<std::string> seen(usual.begin(), usual.end());
  std::erase_if(all, [&](const std::string& entry) { return entry.empty() || !seen.insert(entry).second; });
  return join_with(all, ",");
}

reconcile::Result<void> set_proxy(const SettingsArgs& args, const SettingInput& in, SettingPackage& out) {
  auto url = args.words.front();
  if (url.find('@') != std::string::npos) return wrong_setting("leave the login out of the URL, and give --username and --password-stdin");
  if (auto problem = proxy_problem("the proxy", url, args.no_proxy); !problem.empty()) return wrong_setting(std::move(problem));
  if (auto note = no_proxy_note(args.no_proxy); !note.empty()) out.notes.push_back(std::move(note));
  if (!args.username.empty())
    url.insert(url.find("://") + 3, reconcile::percent_encode(args.username) + ":" + reconcile::percent_encode(in.password) + "@");
  add_setting_file(out, std::string(v1alpha1::proxy_file), v1alpha1::proxy_file_text(url, reached_directly(in.cluster, args.no_proxy)),
                   !args.username.empty());
  // Packages of containerd from other sources than the catalog don't read that file by themselves.
  add_setting_file(out, "/etc/systemd/system/containerd.service.d/50-endstate-proxy.conf",
                   "[Service]\nEnvironmentFile=-" + std::string(v1alpha1::proxy_file) + "\n", false);
  out.spec["restarts"].push_back("containerd");
  add_pull_probe(out, args.probe_image);
  return {};
}

std::string host_of_mirror(const std::string& url) {
  const auto rest = url.substr(url.find("://") + 3);
  return rest.substr(0, rest.find('/'));
}

// https://github.com/containerd/containerd/blob/main/docs/hosts.md
std::string hosts_toml(const SettingsArgs& args, const std::string& server, const std::string& ca_path) {
  const auto ca = [&](const char* indent) { return ca_path.empty() ? "" : indent + ("ca = \"" + ca_path + "\"\n"); };
  auto out = "server = \"" + ((args.plain_http ? "http://" : "https://") + server) + "\"\n" + ca("");
  for (const auto& mirror : args.mirrors) {
    out.append("\n[host.\"").append(mirror).append("\"]\n  capabilities = [\"pull\", \"resolve\"]\n").append(ca("  "));
    if (mirror.find("/v2/") != std::string::npos) out += "  override_path = true\n";
  }
  return out;
}

// registry.configs is deprecated, but the headers of hosts.toml can't fetch a token. A string of JSON is one of TOML, too.
std::string registry_logins(const std::vector<std::string>& hosts, const std::string& username, const std::string& password) {
  std::string out = "version = 3\n";
  for (const auto& host : hosts)
    out.append("\n[plugins.\"io.containerd.cri.v1.images\".registry.configs.\"")
        .append(host)
        .append("\".auth]\n  username = ")
        .append(reconcile::quote(username))
        .append("\n  password = ")
        .append(reconcile::quote(password)) += '\n';
  return out;
}

reconcile::Result<void> set_registry(const SettingsArgs& args, const SettingInput& in, SettingPackage& out) {
  const auto& host = args.words.front();
  if (!reconcile::matches_pattern(std::string("^") + registry_host_form + "$", host))
    return wrong_setting("give the registry as HOST[:PORT], as the names of its images begin; one without TLS needs --plain-http");
  for (const auto& mirror : args.mirrors)
    if (!reconcile::matches_pattern(std::string("^https?://") + registry_host_form + "(/[-A-Za-z0-9._/]*)?$", mirror))
      return wrong_setting("--mirror: give a URL without a login, like https://mirror.example.com");
  if (!args.ca_file.empty() &&
      (in.ca.find("-----BEGIN CERTIFICATE-----") == std::string::npos || in.ca.find("PRIVATE KEY") != std::string::npos))
    return wrong_setting("--ca-file must have certificates in PEM, and no key");
  const bool has_hosts = args.plain_http || !args.mirrors.empty() || !args.ca_file.empty();
  if (!has_hosts && args.username.empty()) return wrong_setting("add --mirror, --ca-file, --plain-http or --username");

  const auto folder = "/etc/containerd/certs.d/" + host, server = host == "docker.io" ? "registry-1.docker.io" : host;
  if (!args.ca_file.empty()) add_setting_file(out, folder + "/ca.crt", in.ca, false);
  if (has_hosts)
    add_setting_file(out, folder + "/hosts.toml", hosts_toml(args, server, args.ca_file.empty() ? "" : folder + "/ca.crt"), false);
  if (!args.username.empty()) {
    std::vector<std::string> hosts;
    for (const auto& mirror : args.mirrors)
      if (std::ranges::count(hosts, host_of_mirror(mirror)) == 0) hosts.push_back(host_of_mirror(mirror));
    if (hosts.empty()) hosts.push_back(server);
    add_setting_file(out, "/etc/containerd/conf.d/50-" + slot_of_setting(args) + ".toml",
                     registry_logins(hosts, args.username, in.password), true);
    out.spec["restarts"].push_back("containerd");
  }
  add_pull_probe(out, args.probe_image);
  return {};
}

reconcile::Result<void> set_sysctls(const SettingsArgs& args, const SettingInput& in, SettingPackage& out) {
  std::map<std::string, std::string> all;
  for (const auto& sysctl : dig_items(in.present, "sysctls")) all[dig_text(sysctl, "name")] = dig_text(sysctl, "value");
  for (const auto& word : args.words) {
    if (!reconcile::matches_pattern("^[a-z0-9_]+([.][-a-z0-9_/]+)+(-|=[ -~]+)$", word))
      return wrong_setting("give NAME=VALUE, like vm.max_map_count=262144, or NAME- to remove one");
    const auto equals = word.find('=');
    if (equals != std::string::npos)
      all[word.substr(0, equals)] = word.substr(equals + 1);
    else if (all.erase(word.substr(0, word.size() - 1)) == 0)
      out.notes.push_back("the set doesn't have the sysctl " + word.substr(0, word.size() - 1));
  }
  for (const auto& [name, value] : all) out.spec["sysctls"].push_back({{"name", name}, {"value", value}});
  return {};
}

reconcile::Result<void> set_file(const SettingsArgs& args, const SettingInput& in, SettingPackage& out) {
  constexpr std::size_t longest_content = 65'536;
  if (!args.words.front().starts_with('/')) return wrong_setting("give the absolute path of the file on the hosts");
  if (args.words.front().starts_with("/etc/kubernetes/kubelet.conf.d/") && !args.words.front().ends_with(".conf"))
    return wrong_setting("the kubelet ignores a file in that folder unless its name ends in .conf");
  if (in.content.size() > longest_content)
    return wrong_setting("--from: a file of a package may have 64 KiB; a larger one needs an Archive");
  if (!args.is_secret && Json::parse(reconcile::quote(in.content)) != in.content)
    return wrong_setting("--from: it isn't text in UTF-8; with --secret it may be anything");
  if (args.is_secret && in.content.empty()) return wrong_setting("--from: it is empty");
  add_setting_file(out, args.words.front(), in.content, args.is_secret);
  if (!args.restart.empty()) out.spec["restarts"].push_back(args.restart);
  return {};
}

// The version is the time, so that each call brings what the repositories have by then.
reconcile::Result<void> set_patches(const SettingsArgs& args, const SettingInput& in, SettingPackage& out) {
  if ((args.upgrade.empty() || args.upgrade == "None") && args.install.empty())
    return wrong_setting("add --upgrade Security|All, or --install NAME");
  auto time = reconcile::format_rfc3339(in.now);
  std::erase_if(time, [](char c) { return c == '-' || c == ':' || c == 'Z'; });
  std::ranges::replace(time, 'T', '.');
  out.spec["version"] = time;
  out.spec["disruption"] = "RebootIfNeeded";
  auto& install = out.spec["install"];
  install["method"] = "Distribution";
  if (!args.upgrade.empty()) install["upgrade"] = args.upgrade;
  for (const auto& word : args.install) {
    const auto equals = word.find('=');
    install["packages"].push_back({{"name", word.substr(0, equals)}});
    if (equals != std::string::npos) install["packages"].back()["version"] = word.substr(equals + 1);
  }
  return {};
}

}  // namespace

std::string slot_of_setting(const SettingsArgs& args) {
  switch (args.what) {
    case Setting::proxy: return "proxy";
    case Setting::registry: return slot_named_after("registry", args.words.front());
    case Setting::sysctl: return "sysctl";
    case Setting::file: return slot_named_after("file", args.words.front());
    case Setting::patches: return "patches";
    case Setting::remove: break;
  }
  return args.words.front();
}

bool is_slot_of_setting(const std::string& slot) {
  return slot == "proxy" || slot == "sysctl" || slot == "patches" || slot.starts_with("registry-") || slot.starts_with("file-");
}

reconcile::Result<SettingPackage> setting_package(const SettingsArgs& args, const SettingInput& in) {
  if (!args.username.empty() && in.password.empty()) return wrong_setting("--password-stdin: the standard input has no password");
  SettingPackage out{.spec = {{"packageName", slot_of_setting(args)}, {"version", "1"}}};
  const auto set = args.what == Setting::proxy      ? set_proxy
                   : args.what == Setting::registry ? set_registry
                   : args.what == Setting::sysctl   ? set_sysctls
                   : args.what == Setting::file     ? set_file
                                                    : set_patches;
  if (auto made = set(args, in, out); !made) return reconcile::fail(made.error());
  return out;
}

Json with_slot(Json slots, const std::string& slot, const std::string& version) {
  const auto named = [&](const std::string& name) {
    return std::find_if(slots.begin(), slots.end(), [&](const Json& s) { return dig_text(s, "name") == name; });
  };
  const Json entry{{"name", slot}, {"versionRef", {{"name", version}}}};
  if (const auto at = named(slot); at != slots.end())
    *at = entry;
  else
    slots.insert(named("kubelet"), entry);
  return slots;
}

}  // namespace endstate::kubectl
