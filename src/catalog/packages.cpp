#include "src/catalog/packages.hpp"

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"
#include "src/catalog/embedded.hpp"
#include "src/catalog/templates.hpp"

namespace endstate {
namespace {

Json package_object(const char* kind, const std::string& name, const std::string& version, const Json& spec) {
  Json out{{"apiVersion", "endstate.dev/v1alpha1"}, {"kind", kind}, {"spec", spec}};
  out["metadata"]["name"] = name;
  out["metadata"]["labels"][std::string(v1alpha1::label::catalog)] = version;
  return out;
}

// containerd uses https for all registries but those on localhost.
Json plain_http_file(const std::string& registry) {
  const auto host = image_name("-/-:-", registry).host;
  return {{"path", "/etc/containerd/certs.d/" + host + "/hosts.toml"}, {"content", "server = \"http://" + host + "\"\n"}};
}

TemplateValues values_of_lock(const CatalogRelease& lock, const std::string& registry) {
  TemplateValues out{{"version.kubernetes", lock.kubernetes.substr(1)}};
  for (const auto& image : lock.images) {
    const auto name = image_name(image.reference, registry);
    // Runtimes pull by the digest. The tag is for people, and for the operator, which reads the version of etcd from it.
    out["image." + image.key] = name.repository() + ":" + name.tag + "@" + image.digest;
    out["untagged." + image.key] = name.repository() + "@" + image.digest;
  }
  return out;
}

}  // namespace

std::vector<Json> CatalogPackages::objects() const {
  auto out = machine;
  out.push_back(cluster);
  return out;
}

Json CatalogPackages::bundle() const {
  auto out = cluster;
  out["metadata"]["annotations"][std::string(v1alpha1::annotation::bundled_packages)] = Json(machine).dump();
  return out;
}

Json CatalogPackages::slots() const {
  auto out = Json::array();
  for (const auto& package : machine)
    out.push_back({{"name", dig_text(package, "spec.packageName")}, {"versionRef", {{"name", dig_text(package, "metadata.name")}}}});
  return out;
}

std::string source_of(const CatalogOptions& options, const std::vector<std::string>& archs) {
  return "--arch " + join_with(archs, ",") + (options.mirror.empty() ? "" : " --mirror " + options.mirror) +
         (options.registry.empty() ? "" : " --registry " + options.registry) +
         (options.uses.empty() ? "" : " --use " + join_with(options.uses, ","));
}

CatalogPackages catalog_packages(const CatalogRelease& lock, const CatalogOptions& options) {
  const auto values = values_of_lock(lock, options.registry);
  CatalogPackages out;
  std::vector<std::string> names;
  for (const auto& document : template_documents(catalog_machine_packages_yaml())) {
    auto spec = filled(document, values);
    const auto key = dig_text(spec, "packageName");
    if (key == "containerd" && options.registry.starts_with("http://")) spec["files"].push_back(plain_http_file(options.registry));
    for (const auto& arch : archs_of(lock))  // sorted, so the order in the lock doesn't change the name
      for (const auto& file : lock.files) {
        if (file.key != key || file.arch != arch) continue;
        spec["version"] = file.version;
        spec["install"]["artifacts"].push_back({{"arch", arch}, {"url", mirrored(file.url, options.mirror)}, {"sha256", file.sha256}});
      }
    names.push_back(join_with({key, dig_text(spec, "version"), reconcile::hash_of(spec.dump())}, "-"));
    out.machine.push_back(package_object("MachinePackageVersion", names.back(), lock.kubernetes, spec));
  }

  const auto documents = template_documents(catalog_control_plane_yaml());
  auto spec = filled(documents.at(0), values);
  for (std::size_t i = 1; i < documents.size(); ++i) spec["addons"].push_back(filled(documents[i], values));
  Json annotations;
  annotations[std::string(v1alpha1::annotation::verify_image)] = values.at("image.agnhost");
  annotations[std::string(v1alpha1::annotation::machine_packages)] = join_with(names, ",");
  annotations[std::string(v1alpha1::annotation::catalog_source)] = source_of(options, archs_of(lock));
  const auto name = lock.kubernetes + "-" + reconcile::hash_of(spec.dump() + annotations.dump());
  out.cluster = package_object("ClusterPackageVersion", name, lock.kubernetes, spec);
  out.cluster["metadata"]["annotations"] = annotations;
  // An upgrade over several minor versions then takes only steps that have the catalog's add-ons.
  out.cluster["metadata"]["labels"][std::string(v1alpha1::label::line)] = "catalog";
  return out;
}

}  // namespace endstate
