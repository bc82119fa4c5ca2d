#include "controllers/cluster/hosted/children/secret_requests.hpp"

#include <algorithm>
#include <utility>

#include "controllers/cluster/hosted/children/child_parts.hpp"
#include "controllers/pki/key_request.hpp"

namespace endstate::cluster {
namespace {

using reconcile::Action;

constexpr std::string_view secret_component = "pki";

void add_leaf(KeyRequest& request, const Site& site, const WantedLeaf& wanted) {
  request.leaf = wanted.spec;
  request.made_for = wanted.made_for;
  if (wanted.made_for.empty()) return;
  const bool inner = wanted.spec.name == inner_kubeconfig;
  request.kubeconfig = KubeconfigRequest{.server = wanted.made_for.substr(0, wanted.made_for.find(' ')),
                                         .cluster = site.name,
                                         .inside = wanted.spec.name != "kubeconfig" && !inner,
                                         .server_name = inner && site.offered ? site.offered->address : std::string()};
}

}  // namespace

// The Secrets of the kubeconfig and the CAs have Cluster API's form, so that its tools accept them (api/core/v1beta2/common_types.go).
reconcile::ObjectMeta secret_metadata(const Site& site, std::string_view name, bool owned) {
  auto meta = metadata(site, site.child(name), secret_component, owned);
  meta.labels.set("cluster.x-k8s.io/cluster-name", site.name);
  if (!owned) meta.annotations.set(made_by_note, site.uid);
  return meta;
}

Action secret_action(const Site& site, std::string_view name, const reconcile::Secret* found, reconcile::SecretRequest request,
                     std::string why) {
  using namespace reconcile::write;
  return {.operation = found ? Operation(Patch{}) : Operation(Create{}),
          .kind = &reconcile::kind_of<reconcile::Secret>,
          .name_space = site.name_space,
          .name = site.child(name),
          .uid = found ? found->metadata.uid : reconcile::Text(),
          .resource_version = found ? found->metadata.resource_version : reconcile::Text(),
          .why = std::move(why),
          .secret_request = std::move(request)};
}

Action key_action(const Site& site, const RotationStep& step, const std::vector<WantedLeaf>& wanted, KeyType type,
                  const reconcile::Secret* found) {
  const auto name = secret_of(step);
  const bool lasting = step.step == KeyStep::make_ca || step.step == KeyStep::make_signing_keys;
  KeyRequest request{.step = step.step, .signing_keys = step.signing_keys, .key_type = type, .common_name = site.child(name)};
  if (step.step == KeyStep::make_leaf)
    add_leaf(request, site, *std::find_if(wanted.begin(), wanted.end(), [&](const WantedLeaf& w) { return w.spec.name == step.leaf; }));
  // CAs and signing keys have no owner, so that garbage collection never deletes them, whatever happens to the Cluster object.
  if (!found) request.metadata = secret_metadata(site, name, !lasting);
  auto a = secret_action(site, name, found, {.what = std::move(request), .secrets = {}}, step.why);
  const auto signer = step.step == KeyStep::make_leaf ? std::string(secret_suffix(step.ca)) : name;
  if (!lasting) a.secret_request->secrets.push_back({site.name_space, site.child(signer)});
  return a;
}

}  // namespace endstate::cluster
