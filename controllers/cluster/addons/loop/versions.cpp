#include "controllers/cluster/addons/loop/versions.hpp"

#include <nlohmann/json.hpp>

#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/catalog_addons.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::addons {
namespace {

class VersionCollector {
 public:
  VersionCollector(const reconcile::Snapshot& given, AddonsSnapshot& s) : given_(given), s_(s) {}

  VersionInForce collect(const api::ClusterAddon& settings) {
    VersionInForce out{settings};
    const auto name = version_of(settings);
    const auto& own_space = s_.cluster->metadata.name_space;
    if (!name.empty()) out.version = given_.view.get<api::AddonVersion>("", {}, name);
    if (const auto made = std::ranges::find_if(s_.of_catalog, [&](const auto& v) { return v.metadata.name == name; });
        !out.version && made != s_.of_catalog.end())
      out.version = std::make_shared<api::AddonVersion>(s_.unstored.emplace_back(*made));
    // Several tenants may have a Cluster that is the meta cluster.
    if (connection_of(*s_.cluster).empty() && own_space != api::system_namespace) {
      out.error = "the meta cluster gets add-ons only from a Cluster in the namespace endstate-system";
    } else if (!out.version) {
      out.waits = name.empty() ? "for a version from its ReleaseChannel" : "for the AddonVersion " + name.str() + ", which doesn't exist";
    } else {
      const auto& spec = out.version->spec;
      const bool is_in_system = std::ranges::count(versions_with_system_secret(*s_.cluster, settings.name), name) > 0;
      if (spec.secret_ref)
        out.secret = read({is_in_system ? api::system_namespace : own_space.view(), spec.secret_ref->name},
                          spec.chart ? api::chart_values_key : api::addon_secrets_key, out);
      if (spec.chart && settings.secret_ref) out.secret_values = read({own_space, settings.secret_ref->name}, api::chart_values_key, out);
    }
    return out;
  }

 private:
  // Each revision reads it anew, because a higher attempt is how an edit of the Secret is rolled out.
  std::string read(const reconcile::Key& secret, std::string_view key, VersionInForce& out) {
    const auto title = "Secret " + secret.str(), id = title + " for " + revision_of(out.settings);
    const auto fact = given_.memory.facts.find(id);
    const bool is_known = fact != given_.memory.facts.end(), is_there = is_known && fact->second.body;
    const auto object = nlohmann::json::parse(is_there ? *fact->second.body : "", nullptr, false);
    auto text = reconcile::from_base64(reconcile::text_at(reconcile::value_at(object, "/data"), key)).value_or("");
    if (!is_there) out.waits = "for the " + title + (is_known ? ": " + fact->second.body.error().message : "");
    if (is_there && text.empty()) out.error = "the " + title + " has no key " + std::string(key);
    s_.secrets.push_back({.id = id,
                          .resource = &reconcile::resource_of<reconcile::Secret>,
                          .name_space = secret.name_space.str(),
                          .name = secret.name.str(),
                          .max_age = text.empty() ? std::chrono::seconds(4) : std::chrono::seconds(period)});
    return text;
  }

  const reconcile::Snapshot& given_;
  AddonsSnapshot& s_;
};

const api::ClusterAddon* former_settings(const api::Cluster& cluster, const api::ClusterAddon& present) {
  const auto* past = entry_named(cluster.status.control_plane.addon_rollouts, present.name);
  if (past == nullptr || result_of(cluster, present) == api::AddonResult::complete) return nullptr;
  for (const auto* one : {&past->last_good, &past->rejected})
    if (*one && revision_of(**one) != revision_of(present)) return &**one;
  return nullptr;
}

}  // namespace

bool VersionInForce::is_same(const VersionInForce& other) const {
  const auto uid = [](const VersionInForce& v) { return v.version ? v.version->metadata.uid : reconcile::Text(); };  // it is immutable
  return settings == other.settings && uid(*this) == uid(other) && secret == other.secret && secret_values == other.secret_values &&
         waits == other.waits && error == other.error && std::ranges::equal(former, other.former, &VersionInForce::is_same);
}

AddonManifest VersionInForce::manifest() const {
  if (!waits.empty() || !error.empty()) return {.name = settings.name.str(), .yaml = {}, .error = error, .waits = waits};
  auto out = manifest_of(*version, settings);
  if (const auto& chart = version->spec.chart)
    out.chart = {version, {{chart->values.str()}, {secret, true}, {settings.chart_values.str()}, {secret_values, true}}};
  else
    out.secrets = secret;
  return out;
}

void VersionInForce::complete(ParsedAddon& parsed, Kinds& kinds, const AddonVariables& variables) const {
  if (parsed.chart) parsed.hash = revision_of(settings);
  parsed.takes_over = settings.take_ownership.value_or(false);
  for (const auto& one : former)
    for (auto& read : read_manifests({one.manifest()}, kinds, variables)) {
      one.complete(read, kinds, variables);
      // Both have read the version's Secret as it is now, and a higher attempt is how an edit of that is rolled out.
      for (auto& o : read.objects)
        if (o.kind == "Secret" && one.version == version && one.settings.attempt != settings.attempt) o.content = "unknown";
      parsed.takes_over = parsed.takes_over || read.chart;
      if (read.is_read()) parsed.former = std::make_shared<const ParsedAddon>(std::move(read));
    }
}

std::vector<VersionInForce> versions_in_force(const reconcile::Snapshot& given, AddonsSnapshot& s) {
  if (s.version) s.of_catalog = catalog_versions(*s.version);
  VersionCollector collector(given, s);
  std::vector<VersionInForce> out;
  for (const auto& settings : s.cluster->status.control_plane.addons) {
    if (!has_own_versions(settings)) continue;
    auto& one = out.emplace_back(collector.collect(settings));
    if (const auto* former = former_settings(*s.cluster, settings)) one.former.push_back(collector.collect(*former));
  }
  return out;
}

}  // namespace endstate::addons
