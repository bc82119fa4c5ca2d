#include "controllers/package/loop/adding.hpp"

#include <set>

#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::package {
namespace {

// An installation that has stored no source gets a version from where it got the last one.
CatalogSource source_of_newest(const reconcile::View& view) {
  const reconcile::ObjectMeta* newest = nullptr;
  const auto look_at = [&](const auto& versions) {
    for (const auto& version : versions)
      if (const auto& meta = version->metadata; meta.annotations.has(v1alpha1::annotation::catalog_source))
        if (newest == nullptr || meta.creation_timestamp > newest->creation_timestamp) newest = &meta;
  };
  look_at(view.list<v1alpha1::ClusterPackageVersion>(""));
  if (newest == nullptr) look_at(view.list<v1alpha1::MachinePackageVersion>(""));
  return newest != nullptr ? source_in_flags(newest->annotations.get(v1alpha1::annotation::catalog_source)) : CatalogSource();
}

// A Host without the label counts as amd64.
std::vector<std::string> architectures_of_hosts(const reconcile::View& view) {
  std::set<std::string> all;
  for (const auto& host : view.list<v1alpha1::Host>(""))
    all.insert(host->metadata.labels.get(v1alpha1::label::architecture) == "arm64" ? "arm64" : "amd64");
  return {all.begin(), all.end()};
}

}  // namespace

Adding observe_adding(const reconcile::Snapshot& given, const Catalog& catalog, std::string_view lacking) {
  Adding out{.lacking = std::string(lacking)};
  const auto fact = given.memory.facts.find(source_question);
  if (lacking.empty() || fact == given.memory.facts.end()) return out;
  CatalogRequest request{.version = std::string(lacking.substr(0, lacking.find(' '))), .is_for_kubeadm = lacking.ends_with(for_kubeadm)};
  const auto& body = fact->second.body;
  reconcile::Pool pool;
  const auto stored = body ? reconcile::decode<reconcile::ConfigMap>(*body, pool) : reconcile::fail(body.error());
  if (!stored && stored.error().code != reconcile::Code::not_found) {
    out.answer.error = "the ConfigMap " + std::string(catalog_config_map) + " can't be read: " + stored.error().message;
    return out;
  }
  request.source = stored ? source_in(*stored) : source_of_newest(given.view);
  if (request.source.architectures.empty()) request.source.architectures = architectures_of_hosts(given.view);
  out.answer = catalog ? catalog(request, given.now.mono) : CatalogAnswer{.error = "this operator has no catalog"};
  for (const auto& failure : given.memory.failures)
    if (failure.resource != nullptr && failure.resource->plural.ends_with("packageversions") &&
        (failure.error.code == reconcile::Code::forbidden || failure.error.code == reconcile::Code::invalid))
      out.answer.error = failure.error.message;
  return out;
}

}  // namespace endstate::package
