#include "src/kubectl/client/kubeconfig.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <vector>

#include "reconcile/parse/yaml.hpp"
#include "src/kubectl/client/exec_plugin.hpp"

namespace endstate::kubectl {
namespace {

using nlohmann::json;
using reconcile::Code, reconcile::Credentials, reconcile::fail, reconcile::Result;
namespace fs = std::filesystem;

constexpr std::uintmax_t max_file = 1 << 20;
constexpr std::size_t max_files = 64;

// Returns the existing files in $KUBECONFIG. Missing files are skipped, as in kubectl.
std::vector<fs::path> files_of(std::string_view list) {
  std::vector<fs::path> out;
  while (!list.empty() && out.size() < max_files) {
    const auto colon = std::min(list.find(':'), list.size());
    const fs::path file(list.substr(0, colon));
    list.remove_prefix(std::min(colon + 1, list.size()));
    std::error_code ignored;
    if (!file.empty() && fs::exists(file, ignored)) out.push_back(file);
  }
  return out;
}

// Makes relative file names absolute: they are relative to the file that contains them.
void make_absolute(json& config, const fs::path& folder) {
  const auto one = [&](const char* list, const char* member, std::initializer_list<const char*> keys) {
    if (!config.contains(list) || !config[list].is_array()) return;
    for (auto& entry : config[list]) {
      if (!entry.is_object() || !entry.contains(member) || !entry[member].is_object()) continue;
      for (const auto* key : keys)
        if (auto& object = entry[member]; object.contains(key) && object[key].is_string() && !object[key].get<std::string>().empty())
          object[key] = (folder / object[key].get<std::string>()).lexically_normal().string();  // an absolute name is not changed
    }
  };
  one("clusters", "cluster", {"certificate-authority"});
  one("users", "user", {"client-certificate", "client-key", "tokenFile"});
  if (!config.contains("users") || !config["users"].is_array()) return;
  for (auto& entry : config["users"]) {
    if (!entry.is_object() || !entry.contains("user") || !entry["user"].is_object()) continue;
    const auto exec = entry["user"].find("exec");
    if (exec == entry["user"].end() || !exec->is_object() || !exec->contains("command") || !(*exec)["command"].is_string()) continue;
    const auto command = (*exec)["command"].get<std::string>();
    if (command.find('/') != std::string::npos) (*exec)["command"] = (folder / command).lexically_normal().string();
  }
}

// `oddity` gets the place of the first non-breaking space or its kin, which may explain a later error.
Result<json> read_kubeconfig(const fs::path& file, std::string& oddity) {
  std::ifstream in(file, std::ios::binary);
  std::string text(max_file + 1, '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));  // it may be a pipe
  text.resize(static_cast<std::size_t>(in.gcount()));
  if (text.size() > max_file) return fail(Code::invalid, "kubeconfig " + file.string() + " has more than 1 MiB: is it the right file?");
  if (!in.eof() || in.bad())
    return fail(Code::invalid, "can't read kubeconfig " + file.string() + ": check that it is a file that this user may read");
  const auto as_json = reconcile::yaml_config_to_json(text);
  if (!as_json) return fail(Code::invalid, "kubeconfig " + file.string() + ": " + as_json.error().message);
  if (const auto all = reconcile::yaml_documents(text); oddity.empty() && all && !all->empty() && !all->front().oddities.empty())
    oddity = file.string() + ": " + all->front().oddities.front().message;
  json config = json::parse(*as_json, nullptr, false);
  if (config.is_null()) config = json::object();
  if (!config.is_object()) return fail(Code::invalid, "kubeconfig " + file.string() + " is not a map with clusters, users and contexts");
  make_absolute(config, fs::absolute(file).parent_path());
  return config;
}

// Adds the entries that `into` doesn't have yet: the first file that defines an entry takes precedence.
void merge(json& into, json&& from) {
  for (const auto* list : {"clusters", "users", "contexts"}) {
    if (!from.contains(list) || !from[list].is_array()) continue;
    auto& all = into[list];
    for (auto& entry : from[list]) {
      const auto same = [&](const json& other) { return other.value("name", json()) == entry.value("name", json()); };
      if (entry.is_object() && std::none_of(all.begin(), all.end(), same)) all.push_back(std::move(entry));
    }
  }
  const auto current = from.find("current-context");
  if (!into.contains("current-context") && current != from.end() && !current->is_null() && current->dump() != R"("")")
    into["current-context"] = current->is_string() ? current->get<std::string>() : current->dump();
}

struct LoadedKubeconfig {
  json config = json::object();
  std::string origin{}, oddity{};
};

Result<LoadedKubeconfig> kubeconfig_of_pod(const reconcile::EnvironmentLookup& environment) {
  const auto pod = reconcile::in_cluster_credentials(environment);
  if (!pod) return fail(pod.error());
  LoadedKubeconfig out{.origin = pod->origin};
  out.config["clusters"][0] = {{"name", "pod"}, {"cluster", {{"server", pod->server}, {"certificate-authority", pod->ca.file}}}};
  out.config["users"][0] = {{"name", "pod"}, {"user", {{"tokenFile", pod->token.file}}}};
  out.config["contexts"][0] = {{"name", "pod"}, {"context", {{"cluster", "pod"}, {"user", "pod"}, {"namespace", pod->name_space}}}};
  out.config["current-context"] = "pod";
  return out;
}

Result<LoadedKubeconfig> load_kubeconfig(const Common& flags, const reconcile::EnvironmentLookup& environment) {
  std::vector<fs::path> files;
  const char *list = environment("KUBECONFIG"), *home = environment("HOME");
  if (!flags.kubeconfig.empty()) {
    files.emplace_back(flags.kubeconfig);
  } else if (list != nullptr && *list != '\0') {
    files = files_of(list);
    if (files.empty() && flags.server.empty()) return fail(Code::invalid, "KUBECONFIG names no file that exists: " + std::string(list));
  } else if (std::error_code ignored; home != nullptr && *home != '\0' && fs::exists(fs::path(home) / ".kube/config", ignored)) {
    files.push_back(fs::path(home) / ".kube/config");
  }
  if (files.empty() && !flags.server.empty()) return LoadedKubeconfig{.origin = "the command line"};
  if (files.empty() && environment("KUBERNETES_SERVICE_HOST") != nullptr) return kubeconfig_of_pod(environment);
  if (files.empty())
    return fail(Code::invalid, "no kubeconfig: name one with --kubeconfig, or set KUBECONFIG (there is none in ~/.kube/config)");
  LoadedKubeconfig out;
  for (const auto& file : files) {
    auto config = read_kubeconfig(file, out.oddity);
    if (!config) return fail(config.error());
    merge(out.config, std::move(*config));
    out.origin.append(out.origin.empty() ? "kubeconfig " : ":").append(file.string());
  }
  return out;
}

// Returns the cluster, user or context with that name, or null. One without a name is added, for the flags to fill.
json* kubeconfig_entry(json& config, const std::string& what, std::string& name) {
  auto& list = config[what + "s"];
  if (name.empty()) {
    name = "(flags)";
    list.push_back({{"name", name}});
  }
  for (auto& entry : list) {
    const auto known = entry.value("name", json());
    if (known != name && known.dump() != name) continue;  // YAML reads some names as numbers
    if (entry[what].is_null()) entry[what] = json::object();
    return entry[what].is_object() ? &entry[what] : nullptr;
  }
  return nullptr;
}

void override_setting(json& entry, const char* key, const std::string& value) {
  if (!value.empty()) entry[key] = value;
}
std::string absolute_or_empty(const std::string& file) { return file.empty() ? file : fs::absolute(file).string(); }

// As getCluster() in clientcmd's client_config.go.
void override_cluster(json& cluster, const Common& flags) {
  if (!flags.server.empty()) {
    cluster["server"] = (flags.server.find("://") == std::string::npos ? "https://" : "") + flags.server;
    cluster.erase("tls-server-name");
  }
  override_setting(cluster, "tls-server-name", flags.tls_server_name);
  if (!flags.insecure && flags.certificate_authority.empty()) return;
  cluster.erase("certificate-authority-data");
  cluster["certificate-authority"] = absolute_or_empty(flags.certificate_authority);
  cluster["insecure-skip-tls-verify"] = flags.insecure;
}

// Credentials in the flags replace all of the user's: an API server would prefer a certificate to the token that was asked for.
void override_user(json& user, const Common& flags) {
  if (!flags.token.empty() || !flags.client_certificate.empty() || !flags.client_key.empty())
    for (const auto* key :
         {"token", "tokenFile", "client-certificate", "client-certificate-data", "client-key", "client-key-data", "exec", "auth-provider"})
      user.erase(key);
  override_setting(user, "token", flags.token);
  override_setting(user, "client-certificate", absolute_or_empty(flags.client_certificate));
  override_setting(user, "client-key", absolute_or_empty(flags.client_key));
  override_setting(user, "username", flags.username);
  override_setting(user, "password", flags.password);
  override_setting(user, "as", flags.as);
  override_setting(user, "as-uid", flags.as_uid);
  if (!flags.as_groups.empty()) user["as-groups"] = flags.as_groups;
}

// Writes the flags into the kubeconfig. What else is missing there is reported when it is parsed.
Result<void> override_kubeconfig(LoadedKubeconfig& loaded, const Common& flags) {
  auto& config = loaded.config;
  auto current = flags.context.empty() ? config.value("current-context", "") : flags.context;
  if (current.empty() && flags.server.empty() && flags.cluster.empty()) return {};
  auto* context = kubeconfig_entry(config, "context", current);
  config["current-context"] = current;
  if (context == nullptr) return {};
  for (const std::string what : {"cluster", "user"}) {
    const auto& flag = what == "user" ? flags.user : flags.cluster;
    const auto known = context->value(what, json());
    auto name = !flag.empty() ? flag : known.is_string() ? known.get<std::string>() : known.is_null() ? "" : known.dump();
    auto* entry = kubeconfig_entry(config, what, name);
    (*context)[what] = name;
    if (entry != nullptr)
      (what == "user" ? override_user : override_cluster)(*entry, flags);
    else if (!flag.empty())
      return fail(Code::invalid, std::string("--").append(what).append(" ").append(flag).append(": there is none in ") + loaded.origin);
  }
  return {};
}

}  // namespace

Result<Credentials> user_credentials(const Common& flags, const reconcile::EnvironmentLookup& environment, bool run_plugins) {
  auto loaded = load_kubeconfig(flags, environment);
  if (!loaded) return fail(loaded.error());
  if (const auto done = override_kubeconfig(*loaded, flags); !done) return fail(done.error());
  std::optional<reconcile::ExecPlugin> plugin;
  const auto text = loaded->config.dump(-1, ' ', false, json::error_handler_t::replace);
  auto found = reconcile::parse_kubeconfig(text, {}, "/", loaded->origin, &plugin);
  if (!found && !loaded->oddity.empty()) found.error().message += "; " + loaded->oddity;
  if (!found || !plugin) return found;
  if (!run_plugins) return fail(Code::invalid, found->origin + ": user.exec: plugins are not run here");
  found->source = exec_source(std::move(*plugin), found->origin);
  if (const auto issued = reconcile::load_secrets(*found); !issued) return fail(issued.error());
  return found;
}

}  // namespace endstate::kubectl
