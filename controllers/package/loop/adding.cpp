#include "controllers/package/loop/adding.hpp"

#include <algorithm>

#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::package {

Adding observe_adding(const reconcile::Snapshot& given, const Catalog& catalog, std::string_view lacking,
                      const std::vector<std::string>& needed_architectures) {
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
  const auto add = [&](const std::string& one) {
    if (std::ranges::count(wanted, one) == 0) wanted.push_back(one);
  };
  if (wanted.empty()) {
    const auto hosts = given.view.list<v1alpha1::Host>("");
    wanted = architectures_of(hosts);
    if (std::ranges::any_of(hosts, [](const auto& host) { return !host->metadata.labels.has(v1alpha1::label::architecture); }))
      add("amd64");
  }
  std::ranges::for_each(needed_architectures, add);
  std::ranges::sort(wanted);
  out.answer = catalog ? catalog(request, given.now.mono) : CatalogAnswer{.error = "this operator has no catalog"};
  for (const auto& failure : given.memory.failures)
    if (failure.resource != nullptr && failure.resource->plural.ends_with("packageversions") &&
        (failure.error.code == reconcile::Code::forbidden || failure.error.code == reconcile::Code::invalid))
      out.answer.error = failure.error.message;
  if (!out.answer.error.empty() && std::ranges::count(needed_architectures, "arm64") > 0)
    out.answer.error.insert(0, "the Hosts need it with --arch " + std::string(wanted.size() > 1 ? "amd64,arm64" : "arm64") + ": ");
  return out;
}

}  // namespace endstate::package
