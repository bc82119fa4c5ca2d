#include "controllers/model/catalog.hpp"

#include <algorithm>
#include <set>
#include <sstream>
#include <tuple>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate {
namespace {

std::vector<std::string> words_between(std::string_view text, char separator) {
  std::vector<std::string> out;
  std::istringstream all{std::string(text)};
  for (std::string word; std::getline(all, word, separator);)
    if (!word.empty()) out.push_back(word);
  return out;
}

}  // namespace

bool has_catalog_name(std::string_view name, const std::string& stem) {
  const auto dash = name.rfind('-');
  return name.substr(0, dash).ends_with(stem) && name.size() - dash - 1 == reconcile::hash_of(stem).size();
}
bool is_of_catalog(const v1alpha1::ClusterPackageVersion& version) {
  const auto& meta = version.metadata;
  return meta.labels.has(v1alpha1::label::catalog) && has_catalog_name(meta.name.view(), version.spec.kubernetes_version.str());
}
bool is_of_catalog(const v1alpha1::MachinePackageVersion& version) {
  const auto& meta = version.metadata;
  return meta.labels.has(v1alpha1::label::catalog) && has_catalog_name(meta.name.view(), version.spec.version.str());
}

FoundVersion find_version(const StoredControlPlanes& all, std::string_view number, const v1alpha1::ClusterPackageVersion* running,
                          const std::vector<v1alpha1::Release>& before) {
  using Version = v1alpha1::ClusterPackageVersion;
  if (running != nullptr && running->spec.kubernetes_version == number) return {running};
  const auto line_of = [](const Version& v) { return v.metadata.labels.get(v1alpha1::label::line); };
  const auto source_of = [](const Version& v) { return v.metadata.annotations.get(v1alpha1::annotation::catalog_source); };
  const bool runs_own = running != nullptr && !is_of_catalog(*running);
  std::vector<const Version*> of_catalog, own;
  for (const auto& version : all) {
    if (!(version->spec.kubernetes_version == number) || version->metadata.deleting()) continue;
    if (is_of_catalog(*version))
      of_catalog.push_back(version.get());
    else if (runs_own ? line_of(*version) == line_of(*running)
                      : running == nullptr && !version->metadata.labels.has(v1alpha1::label::catalog))
      own.push_back(version.get());
  }
  const auto was_run = [&](const Version* v) {
    return std::ranges::count(before, v->metadata.name, &v1alpha1::Release::package_version) > 0;
  };
  if (!runs_own && !of_catalog.empty())
    return {*std::ranges::max_element(of_catalog, {}, [&](const Version* v) {
      return std::tuple(was_run(v), running != nullptr && source_of(*v) == source_of(*running), v->metadata.creation_timestamp);
    })};
  if (const auto again = std::ranges::find_if(own, was_run); again != own.end()) return {*again};
  if (own.size() == 1) return {own.front()};
  if (!own.empty())
    return {.doubt = "the ClusterPackageVersions " + own[0]->metadata.name.str() + " and " + own[1]->metadata.name.str() + " both have " +
                     std::string(number)};
  if (!runs_own) return {};
  return {.doubt = "the control plane runs " + running->metadata.name.str() +
                   ", which isn't the catalog's, and its own flags and add-ons would be lost in the catalog's " + std::string(number)};
}

WorkerPackages worker_packages_of(const v1alpha1::ClusterPackageVersion& version, const StoredPackages& packages) {
  WorkerPackages out;
  for (const auto& name : words_between(version.metadata.annotations.get(v1alpha1::annotation::machine_packages), ',')) {
    const auto* package = stored_version(packages, name);
    if (package == nullptr) return {.missing = name};
    out.slots.push_back({package->spec.package_name, {package->metadata.name}});
  }
  return out;
}

CatalogSource source_in(const reconcile::ConfigMap& stored) {
  const auto& data = stored.data;
  return {std::string(data.get(mirror_key)), std::string(data.get(registry_key)), std::string(data.get(ca_key)),
          words_between(data.get(architectures_key), ',')};
}

CatalogSource source_in_flags(std::string_view flags) {
  return {flag_in_source(flags, "--mirror"), flag_in_source(flags, "--registry"), {}, words_between(flag_in_source(flags, "--arch"), ',')};
}

CatalogSource source_of_newest(const StoredControlPlanes& control_planes, const StoredPackages& packages) {
  const reconcile::ObjectMeta* newest = nullptr;
  const auto look_at = [&](const auto& versions) {
    for (const auto& version : versions)
      if (const auto& meta = version->metadata; meta.annotations.has(v1alpha1::annotation::catalog_source))
        if (newest == nullptr || meta.creation_timestamp > newest->creation_timestamp) newest = &meta;
  };
  look_at(control_planes);
  if (newest == nullptr) look_at(packages);
  return newest != nullptr ? source_in_flags(newest->annotations.get(v1alpha1::annotation::catalog_source)) : CatalogSource();
}

std::vector<std::string> architectures_of(const std::vector<reconcile::Ref<v1alpha1::Host>>& hosts) {
  std::set<std::string_view> all;
  for (const auto& host : hosts)
    if (const auto one = host->metadata.labels.get(v1alpha1::label::architecture); one == "amd64" || one == "arm64") all.insert(one);
  return {all.begin(), all.end()};
}

bool serves(const reconcile::ObjectMeta& version, const std::vector<std::string>& architectures) {
  const auto has = source_in_flags(version.annotations.get(v1alpha1::annotation::catalog_source)).architectures;
  return has.empty() || std::ranges::all_of(architectures, [&](const auto& one) { return std::ranges::count(has, one) > 0; });
}

std::string flag_in_source(std::string_view flags, std::string_view flag) {
  const auto words = words_between(flags, ' ');
  for (std::size_t i = 0; i + 1 < words.size(); i += 2)
    if (words[i] == flag) return words[i + 1];
  return {};
}

}  // namespace endstate
