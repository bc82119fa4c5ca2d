#include "src/agent/identity/kubelet.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "reconcile/parse/decode.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/server_info.hpp"
#include "src/agent/host/reserve.hpp"

namespace endstate::agent {
namespace {

using json = nlohmann::ordered_json;
constexpr std::size_t max_kubeconfig = 1 << 20;
constexpr std::string_view kubeconfig = "/var/lib/kubelet/kubeconfig", pki = "/var/lib/kubelet/pki/";
constexpr std::string_view certificates[] = {"kubelet-client-current.pem", "kubelet-server-current.pem"};
constexpr std::string_view before_suffix = ".before";  // added to the name of a certificate that was put aside
constexpr const char* unknown = "unknown";

std::string pki_path(std::string_view name) { return std::string(pki).append(name); }

// Returns the cluster of the current context, or null if there is none.
json* cluster_of(json& config) {
  const auto find = [&](const char* list, const json& name) -> json* {
    if (!config.contains(list) || !config[list].is_array()) return nullptr;
    for (auto& entry : config[list])
      if (entry.is_object() && entry.contains("name") && entry["name"] == name) return &entry;
    return nullptr;
  };
  auto* context = find("contexts", config.value("current-context", json()));
  if (!context || !context->contains("context") || !(*context)["context"].is_object()) return nullptr;
  auto* cluster = find("clusters", (*context)["context"].value("cluster", json()));
  return cluster && cluster->contains("cluster") && (*cluster)["cluster"].is_object() ? &(*cluster)["cluster"] : nullptr;
}

Result<json> parse_kubeconfig(const std::string& text) {
  const auto wrong = [](const std::string& why) { return fail(Code::invalid, std::string(kubeconfig) + ": " + why); };
  const auto plain = reconcile::yaml_config_to_json(text);
  if (!plain) return wrong(plain.error().message);
  auto config = json::parse(*plain, nullptr, false);
  if (!config.is_object() || !cluster_of(config)) return wrong("no cluster of its current context");
  return config;
}

json cluster(const Server& server) {
  json out{{"server", server.address}};
  if (!server.ca.empty()) out["certificate-authority"] = kubelet_ca;
  if (!server.tls_server_name.empty()) out["tls-server-name"] = server.tls_server_name;
  if (!server.proxy.empty()) out["proxy-url"] = server.proxy;
  return out;
}

}  // namespace

Result<std::string> Kubelet::read(const std::string& path) const {
  const auto there = host_.look(path);
  if (!there) return fail(there.error());
  if (!*there) return std::string();
  if ((*there)->kind != FileKind::link) return host_.read(path, max_kubeconfig);
  const auto& target = (*there)->target;
  const auto full = target.starts_with("/") ? target : path.substr(0, path.rfind('/') + 1) + target;
  auto text = host_.read(full, max_kubeconfig);
  return !text && text.error().code == Code::not_found ? Result<std::string>(std::string()) : text;
}

Result<bool> Kubelet::leads_to(const Server& server) const {
  const auto text = read(std::string(kubeconfig));
  if (!text) return fail(text.error());
  if (text->empty()) return true;
  auto config = parse_kubeconfig(*text);
  if (!config) return fail(config.error());
  const auto now = *cluster_of(*config), wanted = cluster(server);
  constexpr std::array keys{"server", "tls-server-name", "proxy-url"};
  return std::all_of(keys.begin(), keys.end(), [&](const char* key) { return now.value(key, "") == wanted.value(key, ""); });
}

Result<void> Kubelet::lead_to(const Server& server) {
  const auto text = read(std::string(kubeconfig));
  if (!text) return fail(text.error());
  if (text->empty()) return {};  // it will bootstrap with the agent's file
  auto config = parse_kubeconfig(*text);
  if (!config) return fail(config.error());
  auto& now = *cluster_of(*config);
  if (now == cluster(server)) return {};
  now = cluster(server);
  return write_with_reserve(host_, std::string(kubeconfig), config->dump(2) + "\n", 0600);
}

Result<std::vector<std::string>> Kubelet::issuer(std::string_view name, const std::string& ca) const {
  const auto text = read(pki_path(name));
  if (!text) return fail(text.error());
  if (!text->empty()) {
    auto found = reconcile::issuer_of(*text, ca);
    return std::vector<std::string>{found.empty() ? unknown : std::move(found)};
  }
  const auto before = host_.look(pki_path(name).append(before_suffix));
  if (!before) return fail(before.error());
  return *before ? std::vector<std::string>{unknown} : std::vector<std::string>{};
}

Result<std::vector<std::string>> Kubelet::issuers(const std::string& ca) const {
  std::vector<std::string> all;
  for (const auto name : certificates) {
    auto one = issuer(name, ca);
    if (!one) return one;
    all.insert(all.end(), one->begin(), one->end());
  }
  return all;
}

std::vector<Validity> Kubelet::validities() const {
  std::vector<Validity> all;
  for (const auto name : certificates)
    if (const auto valid = validity_of(read(pki_path(name)).value_or(""))) all.push_back(*valid);
  if (const auto valid = validity_of(read("/etc/kubernetes/pki/apiserver.crt").value_or(""))) all.push_back(*valid);
  return all;
}

bool Kubelet::is_kubeadms() const {
  const auto has = [&](const std::string& path) { return host_.look(path).value_or(std::nullopt).has_value(); };
  return has("/etc/kubernetes/kubelet.conf") && !has(std::string(kubeconfig));
}

Result<std::vector<std::string>> Kubelet::of_others(const std::string& wanted, const std::string& ca) const {
  std::vector<std::string> all;
  for (const auto name : certificates) {
    const auto text = read(pki_path(name));
    if (!text) return fail(text.error());
    if (!text->empty() && reconcile::issuer_of(*text, ca) != wanted) all.emplace_back(name);
  }
  return all;
}

Result<void> Kubelet::put_aside(const std::vector<std::string>& names) {
  for (const auto& name : names)
    if (auto moved = host_.rename(pki_path(name), pki_path(name).append(before_suffix)); !moved) return moved;
  return {};
}

Result<std::vector<std::string>> Kubelet::aside(const std::string& ca) const {
  std::vector<std::string> all;
  for (const auto name : certificates) {
    const auto now = host_.look(pki_path(name));
    if (!now) return fail(now.error());
    if (*now) continue;
    const auto before = read(pki_path(name).append(before_suffix));
    if (!before) return fail(before.error());
    if (!before->empty() && !reconcile::issuer_of(*before, ca).empty()) all.emplace_back(name);
  }
  return all;
}

Result<void> Kubelet::put_back(const std::vector<std::string>& names) {
  for (const auto& name : names)
    if (auto moved = host_.rename(pki_path(name).append(before_suffix), pki_path(name)); !moved) return moved;
  return {};
}

Result<void> Kubelet::forget() {
  if (is_kubeadms()) return {};
  for (const auto name : certificates)
    for (const auto& path : {pki_path(name), pki_path(name).append(before_suffix)})
      if (auto gone = host_.remove(path); !gone) return gone;
  return {};
}

Result<bool> Kubelet::is_of(const Server& server) const {
  const auto text = read(std::string(kubeconfig));
  if (!text) return fail(text.error());
  if (text->empty()) return false;
  auto config = parse_kubeconfig(*text);  // a kubeconfig that can't be parsed is for no server
  return config && cluster_of(*config)->value("server", json()) == server.address;
}

// The kubelet writes each certificate into a new file named after the time, and `current` is a link to one of them (k8s.io/client-go
// util/certificate/certificate_store.go). A file with a key and no certificate belongs to a request. It must be deleted, too, because the
// certificate that was signed for it is no secret.
Result<void> Kubelet::forget(const Server& server) {
  if (is_kubeadms()) return {};
  const std::string folder(pki.substr(0, pki.size() - 1));
  const auto leads = is_of(server);
  if (!leads) return fail(leads.error());
  const auto names = host_.list(folder);
  if (!names) return fail(names.error());
  std::size_t kept = 0;
  for (const auto& name : *names) {
    const bool own = name.starts_with("kubelet-client") || name.starts_with("kubelet-server");
    const auto text = own ? read(pki_path(name)) : Result<std::string>(std::string());
    if (!text) return fail(text.error());
    const bool certified = text->find("-----BEGIN CERTIFICATE-----") != std::string::npos;
    const bool goes = own && (*leads || !certified || !reconcile::issuer_of(*text, server.ca).empty());
    if (!goes) ++kept;
    if (auto gone = goes ? host_.remove(pki_path(name)) : Result<void>(); !gone) return gone;
  }
  if (kept == 0 && !names->empty())
    if (auto gone = host_.remove(folder); !gone && gone.error().code != Code::exists) return gone;  // it may be a mount point
  return *leads ? host_.remove(std::string(kubeconfig)) : Result<void>();  // last, because it names the cluster of the rest
}

Result<void> restart_kubelet(HostSystem& host, const Journal& journal) {
  if (Kubelet(host).is_kubeadms()) return {};
  std::string unit = "kubelet.service";
  if (journal.order)
    for (const auto& package : journal.order->spec.packages) {
      reconcile::Pool pool;
      const auto spec = reconcile::decode<api::MachinePackageVersionSpec>(package.spec.raw, pool);
      if (spec && spec->package_name == "kubelet" && spec->service) unit = spec->service->unit.str();
    }
  const auto info = host.unit(unit);
  if (!info) return fail(info.error());
  if (info->state == UnitState::absent || info->state == UnitState::inactive) return {};
  return host.unit_job(unit, UnitJob::restart);
}

}  // namespace endstate::agent
