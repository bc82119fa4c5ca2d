#include "e2e/sim/pools/publishers.hpp"

#include "e2e/sim/manifests.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::sim {

using nlohmann::json;

std::string kubernetes_in(std::string_view package) {
  const auto begin = package.find("1.");
  return std::string("v").append(package.substr(begin, package.find('-', begin) - begin));
}

package::CatalogAnswer Publishers::read(const std::string& number) {
  if (number == unknown_number) return {.error = "the publishers have no " + number};
  const auto hash = reconcile::hash_of(std::to_string(++builds_));
  const json labels{{api::label::catalog, number}};
  package::CatalogAnswer out;
  std::string names;
  for (const auto& [slot, version] : {std::pair<std::string, std::string>{"containerd", "2.0.0"}, {"kubelet", number.substr(1)}}) {
    const auto name = std::string(slot).append("-").append(version).append("-").append(hash);
    auto package = package_manifest(name, slot, releases[0]);
    package["metadata"]["labels"] = labels;
    package["spec"]["version"] = version;
    out.objects.push_back({false, name, package.dump()});
    names.append(names.empty() ? "" : ",").append(name);
  }
  const auto name = number + "-" + hash;
  json components{{"etcd", {{"image", "r/etcd:3.6.4"}}}};
  for (const std::string part : {"kubeAPIServer", "kubeControllerManager", "kubeScheduler"})
    components[part]["image"] = std::string("r/").append(part).append(":").append(number);
  const json addon{{"name", "dns"}, {"manifest", "{apiVersion: v1, kind: ConfigMap, metadata: {name: dns}, data: {for: " + number + "}}"}};
  const json version{{"metadata", {{"name", name}, {"labels", labels}, {"annotations", {{api::annotation::machine_packages, names}}}}},
                     {"spec", {{"kubernetesVersion", number}, {"components", components}, {"addons", json::array({addon})}}}};
  out.objects.push_back({true, name, version.dump()});
  return out;
}

bool Publishers::is_long_stored(const std::string& number) const {
  const auto& site = stage_.site;
  return std::ranges::any_of(site.meta.list(reconcile::resource_of<api::ClusterPackageVersion>), [&](const std::string& text) {
    const auto meta = json::parse(text)["metadata"];
    return kubernetes_in(meta.value("name", "")) == number &&
           site.world.wall() - reconcile::parse_rfc3339(meta.value("creationTimestamp", "")).value() > std::chrono::minutes(2);
  });
}

// A reading takes some seconds, and is kept while somebody asks for it.
package::CatalogAnswer Publishers::answer(const std::string& number) {
  auto& reading = readings_[number];
  const auto now = stage_.now();
  if (now - reading.asked > std::chrono::minutes(1)) {
    if (is_long_stored(number)) stage_.truth.pools.read_again = number;
    reading = {.answer = read(number), .began = now};
  }
  reading.asked = now;
  return now - reading.began < seconds(3) ? package::CatalogAnswer() : reading.answer;
}

void Publishers::add(const std::string& number) {
  using reconcile::resource_of;
  for (const auto& object : read(number).objects)
    stage_.site.create(object.is_control_plane ? resource_of<api::ClusterPackageVersion> : resource_of<api::MachinePackageVersion>,
                       json::parse(object.json));
}

}  // namespace endstate::sim
