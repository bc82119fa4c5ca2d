#include "controllers/package/loop/adding.hpp"

#include <algorithm>

#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::package {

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
  request.source =
      stored ? source_in(*stored)
             : source_of_newest(given.view.list<v1alpha1::ClusterPackageVersion>(""), given.view.list<v1alpha1::MachinePackageVersion>(""));
  auto& wanted = request.source.architectures;
  auto hosts = given.view.list<v1alpha1::Host>("");
  const auto is_unlabelled = [](const auto& host) { return !host->metadata.labels.has(v1alpha1::label::architecture); };
  if (wanted.empty() && std::ranges::any_of(hosts, is_unlabelled)) wanted.emplace_back("amd64");
  for (auto& one : architectures_of(hosts))
    if (std::ranges::count(wanted, one) == 0) wanted.push_back(std::move(one));
  std::ranges::sort(wanted);
  out.answer = catalog ? catalog(request, given.now.mono) : CatalogAnswer{.error = "this operator has no catalog"};
  for (const auto& failure : given.memory.failures)
    if (failure.resource != nullptr && failure.resource->plural.ends_with("packageversions") &&
        (failure.error.code == reconcile::Code::forbidden || failure.error.code == reconcile::Code::invalid))
      out.answer.error = failure.error.message;
  return out;
}

}  // namespace endstate::package
