#include "controllers/cluster/addons/loop/loop.hpp"

#include <algorithm>

#include "controllers/cluster/addons/conditions.hpp"
#include "controllers/cluster/addons/loop/builtin.hpp"
#include "controllers/cluster/addons/loop/in_hosted.hpp"
#include "controllers/cluster/addons/reader/manifest.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"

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
bool has_addons(const api::Cluster& c) {
  return is_hosted(c) || !c.spec.addons.empty() || !c.status.control_plane.addons.empty() || !c.status.addons.empty();
}

// Returns whether both are equal for this loop. Other parts of a Cluster, such as counters, change often.
bool reads_alike(const api::Cluster& a, const api::Cluster& b) {
  const auto &x = a.status.control_plane, &y = b.status.control_plane;
  return a.metadata.uid == b.metadata.uid && a.metadata.deleting() == b.metadata.deleting() && is_paused(a) == is_paused(b) &&
         a.metadata.generation == b.metadata.generation && package_of(a) == package_of(b) && a.status.addons == b.status.addons &&
         x.addons == y.addons && x.endpoint == y.endpoint && x.tunnel == y.tunnel && awaits_next_ca(a) == awaits_next_ca(b) &&
         has_no_ready_machine(a) == has_no_ready_machine(b) && has_no_nodes(a) == has_no_nodes(b) && x.addon_rollouts == y.addon_rollouts;
}

void cluster_changed(const View&, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  if (!has_addons(after ? *after : *before) || (before && after && reads_alike(*before, *after))) return;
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

void addon_version_changed(const View& view, std::string_view, const api::AddonVersion* before, const api::AddonVersion* after,
                           const Enqueue& enqueue) {
  if (after == nullptr || (before != nullptr && before->metadata.uid == after->metadata.uid)) return;
  for (const auto& c : view.list<api::Cluster>(""))
    if (version_in_force(*c, after->spec.addon_name) == after->metadata.name) enqueue(c->metadata.key());
}

bool is_templated(const VersionInForce& own) {
  return (own.version && own.version->spec.templated.value_or(false)) || std::ranges::any_of(own.former, is_templated);
}

}  // namespace

struct AddonsLoop::Read {
  Ref<api::ClusterPackageVersion> version;
  std::vector<api::ClusterAddon> settings;
  std::vector<VersionInForce> own;
  AddonVariables variables;  // empty if no add-on is templated
  std::once_flag once{};
  std::vector<ParsedAddon> addons{};

  const std::vector<ParsedAddon>& get(Kinds& kinds) {
    std::call_once(once, [&] {
      std::vector<AddonManifest> manifests;
      if (version) manifests.push_back({std::string(api::builtin_addon), std::string(builtin_manifest()), true});
      for (const auto& a : version ? version->spec.addons : std::vector<api::Addon>()) {
        const auto set = std::find_if(settings.begin(), settings.end(), [&](const api::ClusterAddon& x) { return x.name == a.name; });
        const auto one = std::ranges::find_if(own, [&](const VersionInForce& x) { return x.settings.name == a.name; });
        if (one != own.end() && has_catalog_version(one->settings)) {
          auto& manifest = manifests.emplace_back(one->manifest());
          manifest.is_own = manifest.spares_others = false;  // so its objects are the same as those of a hand-written package
        }
        if (set != settings.end() && (!api::enabled(*set) || has_own_versions(*set))) continue;
        manifests.push_back({.name = a.name.str(),
                             .yaml = a.manifest.str(),
                             .templated = a.templated.value_or(false),
                             .declared = a.values,
                             .values = set == settings.end() ? reconcile::Labels() : set->values});
      }
      for (const auto& one : own)
        if (std::ranges::count(manifests, one.settings.name.view(), &AddonManifest::name) == 0) manifests.push_back(one.manifest());
      addons = read_manifests(manifests, kinds, variables);
      for (const auto& one : own) {
        const auto parsed = std::ranges::find(addons, one.settings.name.view(), &ParsedAddon::name);
        if (parsed != addons.end()) one.complete(*parsed, kinds, variables);
      }
    });
    return addons;
  }
};

std::shared_ptr<AddonsLoop::Read> AddonsLoop::of(const api::Cluster& cluster, const Ref<api::ClusterPackageVersion>& version,
                                                 std::vector<VersionInForce> own, std::string_view root_ca) const {
  const auto& settings = cluster.status.control_plane.addons;
  const bool has_variables = (version && has_templates(*version)) || std::ranges::any_of(own, is_templated);
  auto variables = has_variables ? variables_of(cluster, root_ca) : AddonVariables();
  const auto fits = [&](const std::shared_ptr<Read>& r) {  // a version's spec never changes
    return r && (r->version && version ? r->version->metadata.uid == version->metadata.uid : r->version == version) &&
           r->settings == settings && r->variables == variables && std::ranges::equal(r->own, own, &VersionInForce::is_same);
  };
  auto& entry = read_[cluster.metadata.key()];
  if (fits(entry)) return entry;
  for (const auto& other : read_)
    if (fits(other.second)) return entry = other.second;
  entry = std::make_shared<Read>();
  entry->version = version;
  entry->settings = settings;
  entry->own = std::move(own);
  entry->variables = std::move(variables);
  return entry;
}

const reconcile::Kind& AddonsLoop::kind() const { return kind_of<api::Cluster>; }

std::function<reconcile::Plan()> AddonsLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  AddonsSnapshot s;
  s.cluster = given.view.get<api::Cluster>("", key.name_space, key.name);
  if (!s.cluster) read_.erase(key);
  if (!s.cluster || !has_addons(*s.cluster)) return nullptr;
  const auto connection = connection_of(*s.cluster);
  if (is_hosted(*s.cluster)) s.version = given.view.get<api::ClusterPackageVersion>("", {}, package_of(*s.cluster));
  s.connection = given.connection(connection);
  if (is_hosted(*s.cluster) && !s.version) return nullptr;  // no version was released yet, so the cluster doesn't exist
  auto own = versions_in_force(given, s);
  const bool needs_ca = s.version && (has_templates(*s.version) || std::ranges::any_of(own, is_templated));
  // The first list causes no event if it is empty.
  if ((s.connection.reachable == api::ConditionStatus::true_ && needs_ca && !given.view.synced<RootCaMap>(connection)) ||
      (!own.empty() && !given.view.synced<api::AddonVersion>("")))
    return [] { return reconcile::Plan{.again = std::chrono::seconds(1)}; };
  const auto published = s.version ? given.view.get<RootCaMap>(connection, "kube-system", root_ca_map) : nullptr;
  const auto root_ca = published ? published->data.get("ca.crt") : std::string_view();
  for (auto at = root_ca.find(pem_start); at != std::string_view::npos; at = root_ca.find(pem_start, at + 1)) ++s.root_cas;
  // Nothing is decided before the Secrets were asked for.
  if (std::ranges::any_of(s.secrets, [&](const auto& query) { return !given.memory.facts.contains(query.id); }))
    return [queries = s.secrets] { return reconcile::Plan{.queries = queries, .again = std::chrono::milliseconds(200)}; };
  s.memory = std::make_shared<reconcile::Memory>(given.memory);
  s.now = given.now;
  if (helm_) s.helm = helm_(s.cluster->metadata.uid.str());
  auto read = of(*s.cluster, s.version, std::move(own), root_ca);
  return [s = std::move(s), read = std::move(read), kinds = kinds_]() mutable {
    s.kinds = kinds.get();
    s.addons = std::shared_ptr<const std::vector<ParsedAddon>>(read, &read->get(*kinds));
    return plan(s);
  };
}

std::vector<reconcile::Source> AddonsLoop::sources() const {
  return {reconcile::source<api::Cluster>(cluster_changed), reconcile::source<api::ClusterPackageVersion>(version_changed),
          reconcile::source<api::AddonVersion>(addon_version_changed),
          in_hosted_clusters<RootCaMap>("kube-system", std::string(root_ca_map))};
}

}  // namespace endstate::addons
