#include "controllers/package/loop/bundle.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/common/cut.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::package {

struct BundledPackage {
  reconcile::ObjectMeta metadata;
  decltype(api::MachinePackageVersion::spec) spec;
};
consteval auto describe(const BundledPackage*) {
  using reconcile::field;
  return reconcile::object("A MachinePackageVersion.", field<&BundledPackage::metadata>("metadata", "Its metadata."),
                           field<&BundledPackage::spec>("spec", "Its spec."));
}
struct Bundle {
  std::vector<BundledPackage> items;
};
consteval auto describe(const Bundle*) {
  return reconcile::object("Bundled packages.", reconcile::field<&Bundle::items>("items", "The annotation's list."));
}

void read_bundle(const StoredPackages& stored, PackageSnapshot& s) {
  const auto& notes = s.metadata->annotations;
  if (!notes.has(api::annotation::bundled_packages) || s.metadata->deleting()) return;
  reconcile::Pool pool;
  auto bundle = reconcile::decode<Bundle>("{\"items\":" + std::string(notes.get(api::annotation::bundled_packages)) + "}", pool);
  if (!bundle) {
    s.bundle_error = "the annotation " + std::string(api::annotation::bundled_packages) +
                     " can't be read: " + std::string(cut(bundle.error().message, 300)) +
                     "; `kubectl endstate catalog add -o yaml` prints it again";
    return;
  }
  const auto names = "," + std::string(notes.get(api::annotation::machine_packages)) + ",";
  for (auto& item : bundle->items) {
    const auto name = item.metadata.name;
    if (name.empty() || names.find("," + name.str() + ",") == std::string::npos || stored_version(stored, name) != nullptr) continue;
    auto& package = s.missing.emplace_back();
    package.metadata.name = name;
    package.metadata.labels = item.metadata.labels;
    package.spec = std::move(item.spec);
  }
}

}  // namespace endstate::package
