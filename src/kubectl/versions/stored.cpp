#include "src/kubectl/versions/stored.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/objects/calls.hpp"

namespace endstate::kubectl {
namespace {

Json stored_as_manifest(const Json& stored, const char* kind) {
  Json out{{"apiVersion", "endstate.dev/v1alpha1"}, {"kind", kind}, {"spec", dig(stored, "spec")}};
  out["metadata"]["name"] = dig_text(stored, "metadata.name");
  for (const std::string map : {"labels", "annotations"})
    for (const auto& item : dig(stored, "metadata." + map).items())
      if (item.key().starts_with("endstate.dev/")) out["metadata"][map][item.key()] = item.value();
  return out;
}

bool is_stored_for_good(const Json& stored) { return dig(stored, "metadata.deletionTimestamp").is_null(); }

}  // namespace

Result<std::vector<StoredRelease>> stored_releases(Client& client, const std::string& selector) {
  const std::string label(v1alpha1::label::catalog);
  const auto planes =
      list_json(client, reconcile::resource_of<v1alpha1::ClusterPackageVersion>, "", selector.empty() ? label : label + "," + selector);
  if (!planes) return reconcile::fail(planes.error());
  const auto machines = list_json(client, reconcile::resource_of<v1alpha1::MachinePackageVersion>, "", label);
  if (!machines) return reconcile::fail(machines.error());

  std::vector<StoredRelease> out;
  for (const auto& plane : *planes) {
    const auto& annotations = dig(plane, "metadata.annotations");
    const auto names = split_at(reconcile::text_at(annotations, v1alpha1::annotation::machine_packages), ',');
    const auto& users = dig(plane, "status.inUseCount");
    StoredRelease release{.version = dig_text(plane, "spec.kubernetesVersion"),
                          .source = reconcile::text_at(annotations, v1alpha1::annotation::catalog_source),
                          .created = dig_text(plane, "metadata.creationTimestamp"),
                          .packages = {},
                          .clusters = users.is_number_integer() ? users.get<std::int64_t>() : 0};
    release.packages.cluster = stored_as_manifest(plane, "ClusterPackageVersion");
    for (const auto& name : names)
      for (const auto& package : *machines)
        if (dig_text(package, "metadata.name") == name && is_stored_for_good(package))
          release.packages.machine.push_back(stored_as_manifest(package, "MachinePackageVersion"));
    release.complete = is_stored_for_good(plane) && !names.empty() && release.packages.machine.size() == names.size();
    out.push_back(std::move(release));
  }
  std::stable_sort(out.begin(), out.end(), [](const StoredRelease& a, const StoredRelease& b) { return a.created > b.created; });
  return out;
}

}  // namespace endstate::kubectl
