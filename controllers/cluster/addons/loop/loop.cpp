#include "controllers/cluster/addons/loop/loop.hpp"

#include <algorithm>

#include "controllers/cluster/addons/conditions.hpp"
#include "controllers/cluster/addons/loop/builtin.hpp"
#include "controllers/cluster/addons/loop/in_hosted.hpp"
#include "controllers/cluster/addons/reader/manifest.hpp"
#include "controllers/common/machine_state.hpp"

namespace endstate::addons {
namespace {

using reconcile::Enqueue, reconcile::Key, reconcile::kind_of, reconcile::View;

// The CAs that pods get with their token. kube-controller-manager writes them into each namespace.
constexpr std::string_view root_ca_map = "kube-root-ca.crt", pem_start = "-----BEGIN CERTIFICATE-----";
struct RootCaMap {
  reconcile::ObjectMeta metadata;
  reconcile::Labels data;
  friend bool operator==(const RootCaMap&, const RootCaMap&) = default;
};
consteval auto describe(const RootCaMap*) {
  return reconcile::object("A ConfigMap.", reconcile::field<&RootCaMap::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&RootCaMap::data>("data", "The bundle, as ca.crt."));
}
constexpr reconcile::Resource resource(const RootCaMap*) { return {"", "v1", "configmaps", "ConfigMap", true, "root-ca"}; }

bool is_hosted(const api::Cluster& c) { return c.spec.control_plane.type == api::ControlPlaneType::hosted; }

// Returns whether both are equal for this loop. Other parts of a Cluster, such as counters, change often.
bool reads_alike(const api::Cluster& a, const api::Cluster& b) {
  const auto &x = a.status.control_plane, &y = b.status.control_plane;
  return a.metadata.uid == b.metadata.uid && a.metadata.deleting() == b.metadata.deleting() && is_paused(a) == is_paused(b) &&
         a.metadata.generation == b.metadata.generation && package_of(a) == package_of(b) && a.status.addons == b.status.addons &&
         x.addons == y.addons && x.endpoint == y.endpoint && x.tunnel == y.tunnel && awaits_next_ca(a) == awaits_next_ca(b) &&
         has_no_ready_machine(a) == has_no_ready_machine(b);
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
  Ref<api::ClusterPackageVersion> version;
  std::vector<api::ClusterAddon> settings;
  AddonVariables variables;  // empty if no add-on is templated
  std::once_flag once{};
  std::vector<ParsedAddon> addons{};

  const std::vector<ParsedAddon>& get(Kinds& kinds) {
    std::call_once(once, [&] {
      std::vector<AddonManifest> manifests{{std::string(api::builtin_addon), std::string(builtin_manifest()), true}};
      for (const auto& a : version->spec.addons) {
        const auto set = std::find_if(settings.begin(), settings.end(), [&](const api::ClusterAddon& x) { return x.name == a.name; });
        if (set != settings.end() && !api::enabled(*set)) continue;
        manifests.push_back({.name = a.name.str(),
                             .yaml = a.manifest.str(),
                             .templated = a.templated.value_or(false),
                             .declared = a.values,
                             .values = set == settings.end() ? reconcile::Labels() : set->values});
      }
      addons = read_manifests(manifests, kinds, variables);
    });
    return addons;
  }
};

std::shared_ptr<AddonsLoop::Read> AddonsLoop::of(const api::Cluster& cluster, const Ref<api::ClusterPackageVersion>& version,
                                                 std::string_view root_ca) const {
  const auto& settings = cluster.status.control_plane.addons;
  auto variables = has_templates(*version) ? variables_of(cluster, root_ca) : AddonVariables();
  const auto fits = [&](const std::shared_ptr<Read>& r) {  // a version's spec never changes
    return r && r->version->metadata.uid == version->metadata.uid && r->settings == settings && r->variables == variables;
  };
  auto& entry = read_[cluster.metadata.key()];
  if (fits(entry)) return entry;
  for (const auto& other : read_)
    if (fits(other.second)) return entry = other.second;
  entry = std::make_shared<Read>();
  entry->version = version;
  entry->settings = settings;
  entry->variables = std::move(variables);
  return entry;
}

const reconcile::Kind& AddonsLoop::kind() const { return kind_of<api::Cluster>; }

std::function<reconcile::Plan()> AddonsLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  AddonsSnapshot s;
  s.cluster = given.view.get<api::Cluster>("", key.name_space, key.name);
  if (!s.cluster) read_.erase(key);
  if (!s.cluster || !is_hosted(*s.cluster)) return nullptr;
  const auto connection = connection_of(*s.cluster);
  s.version = given.view.get<api::ClusterPackageVersion>("", {}, package_of(*s.cluster));
  s.connection = given.connection(connection);
  if (!s.version) return nullptr;  // no version was released yet, so the cluster doesn't exist
  // The first list causes no event if it is empty.
  if (s.connection.reachable == api::ConditionStatus::true_ && has_templates(*s.version) && !given.view.synced<RootCaMap>(connection))
    return [] { return reconcile::Plan{.again = std::chrono::seconds(1)}; };
  const auto published = given.view.get<RootCaMap>(connection, "kube-system", root_ca_map);
  const auto root_ca = published ? published->data.get("ca.crt") : std::string_view();
  for (auto at = root_ca.find(pem_start); at != std::string_view::npos; at = root_ca.find(pem_start, at + 1)) ++s.root_cas;
  s.memory = std::make_shared<reconcile::Memory>(given.memory);
  s.now = given.now;
  auto read = of(*s.cluster, s.version, root_ca);
  return [s = std::move(s), read = std::move(read), kinds = kinds_]() mutable {
    s.kinds = kinds.get();
    s.addons = std::shared_ptr<const std::vector<ParsedAddon>>(read, &read->get(*kinds));
    return plan(s);
  };
}

std::vector<reconcile::Source> AddonsLoop::sources() const {
  return {reconcile::source<api::Cluster>(cluster_changed), reconcile::source<api::ClusterPackageVersion>(version_changed),
          in_hosted_clusters<RootCaMap>("kube-system", std::string(root_ca_map))};
}

}  // namespace endstate::addons
