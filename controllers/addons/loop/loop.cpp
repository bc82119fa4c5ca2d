#include "controllers/addons/loop/loop.hpp"

#include <set>

#include "controllers/addons/loop/builtin.hpp"
#include "controllers/addons/loop/manifest.hpp"
#include "controllers/common/machine_state.hpp"

namespace endstate::addons {
namespace {

using reconcile::Enqueue, reconcile::Key, reconcile::kind_of, reconcile::View;

bool is_hosted(const api::Cluster& c) { return c.spec.control_plane.type == api::ControlPlaneType::hosted; }

// Returns whether both are equal for this loop. Other parts of a Cluster, such as counters, change often.
bool reads_alike(const api::Cluster& a, const api::Cluster& b) {
  return a.metadata.uid == b.metadata.uid && a.metadata.deleting() == b.metadata.deleting() && is_paused(a) == is_paused(b) &&
         a.metadata.generation == b.metadata.generation && package_of(a) == package_of(b) && a.status.addons == b.status.addons;
}

void cluster_changed(const View&, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  if (!is_hosted(after ? *after : *before) || (before && after && reads_alike(*before, *after))) return;
  enqueue((after ? after : before)->metadata.key());
}

// A cluster may wait for a version that doesn't exist yet.
void version_changed(const View& view, std::string_view, const api::ClusterPackageVersion*, const api::ClusterPackageVersion* after,
                     const Enqueue& enqueue) {
  if (!after) return;
  const auto& name = after->metadata.name;
  for (const auto& c : view.list<api::Cluster>(""))
    if (is_hosted(*c) && package_of(*c) == name) enqueue(c->metadata.key());
}

}  // namespace

struct AddonsLoop::Read {
  std::once_flag once;
  std::vector<AddonManifest> manifests;
  std::vector<ParsedAddon> addons;

  const std::vector<ParsedAddon>& get(Kinds& kinds) {
    std::call_once(once, [&] {
      addons = read_manifests(manifests, kinds);
      manifests.clear();
    });
    return addons;
  }
};

std::shared_ptr<AddonsLoop::Read> AddonsLoop::of(const View& view, const api::ClusterPackageVersion& version) const {
  auto& entry = read_[version.metadata.uid.str()];
  if (entry) return entry;
  entry = std::make_shared<Read>();
  entry->manifests.push_back({std::string(api::builtin_addon), std::string(builtin_manifest()), true});
  for (const auto& a : version.spec.addons) entry->manifests.push_back({a.name.str(), a.manifest.str(), false});
  auto made = entry;
  std::set<std::string, std::less<>> there;
  for (const auto& v : view.list<api::ClusterPackageVersion>("")) there.insert(v->metadata.uid.str());
  std::erase_if(read_, [&](const auto& r) { return !there.contains(r.first); });
  return made;
}

const reconcile::Kind& AddonsLoop::kind() const { return kind_of<api::Cluster>; }

std::function<reconcile::Plan()> AddonsLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  AddonsSnapshot s;
  s.cluster = given.view.get<api::Cluster>("", key.name_space, key.name);
  if (!s.cluster || !is_hosted(*s.cluster)) return nullptr;
  const auto version = given.view.get<api::ClusterPackageVersion>("", {}, package_of(*s.cluster));
  s.connection = given.connection(connection_of(*s.cluster));
  if (!version) return nullptr;  // no version was released yet, so the cluster doesn't exist
  s.memory = std::make_shared<reconcile::Memory>(given.memory);
  s.now = given.now;
  return [s = std::move(s), read = of(given.view, *version), kinds = kinds_]() mutable {
    s.kinds = kinds.get();
    s.addons = std::shared_ptr<const std::vector<ParsedAddon>>(read, &read->get(*kinds));
    return plan(s);
  };
}

std::vector<reconcile::Source> AddonsLoop::sources() const {
  return {reconcile::source<api::Cluster>(cluster_changed), reconcile::source<api::ClusterPackageVersion>(version_changed)};
}

}  // namespace endstate::addons
