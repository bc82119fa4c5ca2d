#include "src/agent/kubeadm/static_pod.hpp"

#include <algorithm>
#include <format>
#include <ranges>

#include "controllers/common/image_tag.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::agent::kubeadm {
namespace {

using reconcile::list_at, reconcile::text_at, reconcile::value_at;

std::string url_of_probe(const nlohmann::json& get, const nlohmann::json& container) {
  auto port = value_at(get, "/port");
  for (const auto& named : list_at(container, "/ports"))
    if (value_at(named, "/name") == port) port = value_at(named, "/containerPort");
  const auto host = text_at(get, "host");
  auto url = url_of(host.empty() ? "127.0.0.1" : host, port.dump()) + text_at(get, "path");
  return text_at(get, "scheme") == "HTTPS" ? url : url.erase(url.find('s'), 1);
}

}  // namespace

nlohmann::json parse_pod(std::string_view manifest) {
  constexpr int deepest_pod = 32;
  return reconcile::parse_untrusted(reconcile::yaml_config_to_json(manifest).value_or("null"), deepest_pod);
}

StaticPod::StaticPod(std::string_view manifest) {
  const auto pod = parse_pod(manifest);
  const auto& container = value_at(pod, "/spec/containers/0");
  image_ = text_at(container, "image");
  for (const char* list : {"/command", "/args"})
    for (const auto& word : list_at(container, list))
      if (word.is_string()) words_.push_back(word.get<std::string>());
  for (const char* probe : {"/livenessProbe/httpGet", "/readinessProbe/httpGet"})
    if (const auto& get = value_at(container, probe); get.is_object()) probe_urls_.push_back(url_of_probe(get, container));
  for (const auto& mount : list_at(container, "/volumeMounts"))
    for (const auto& volume : list_at(pod, "/spec/volumes"))
      if (text_at(volume, "name") == text_at(mount, "name"))
        mounts_[text_at(mount, "mountPath")] = text_at(value_at(volume, "/hostPath"), "path");
}

std::string StaticPod::flag(std::string_view name, std::string_view otherwise) const {
  const auto begin = std::format("--{}=", name);
  for (const auto& word : std::views::reverse(words_))
    if (word.starts_with(begin)) return word.substr(begin.size());
  return std::string(otherwise);
}

std::string StaticPod::first_of(std::string_view name, std::string_view otherwise) const {
  const auto all = flag(name, otherwise);
  return all.substr(0, all.find(','));
}

std::string StaticPod::on_host(const std::string& path) const {
  for (const auto& [inside, outside] : std::views::reverse(mounts_)) {
    const auto size = inside.find_last_not_of('/') + 1;
    if (path.starts_with(inside.substr(0, size)) && (path.size() == size || path[size] == '/')) return outside + path.substr(size);
  }
  return path;
}

// An image's tag has "_" for the "+" of a version.
std::string version_of(const StaticPod& api_server) {
  std::string tag(cluster::tag_of_image(api_server.image()));
  std::ranges::replace(tag, '_', '+');
  return tag;
}

std::string url_of(const std::string& address, std::string_view port) {
  return address.contains(':') ? std::format("https://[{}]:{}", address, port) : std::format("https://{}:{}", address, port);
}

std::string local_url_of(const StaticPod& api_server) {
  const auto address = api_server.flag("bind-address");
  return url_of(address.empty() || address == "0.0.0.0" || address == "::" ? "127.0.0.1" : address, api_server.flag("secure-port", "6443"));
}

}  // namespace endstate::agent::kubeadm
