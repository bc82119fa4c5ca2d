#include "controllers/cluster/addons/loop/versions.hpp"

#include <nlohmann/json.hpp>

#include "controllers/cluster/addons/plan.hpp"
#include "controllers/common/machine_state.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::addons {
namespace {

void read_secret(const reconcile::Memory& memory, AddonsSnapshot& s, VersionInForce& out) {
  const auto name = out.version->spec.secret_ref->name.str(), id = "Secret " + std::string(api::system_namespace) + "/" + name;
  const auto fact = memory.facts.find(id);
  if (fact != memory.facts.end() && fact->second.body)
    out.secret = *fact->second.body;
  else
    out.waits = "for the " + id + (fact == memory.facts.end() ? "" : ": " + fact->second.body.error().message);
  s.secrets.push_back({.id = id,
                       .resource = &reconcile::resource_of<reconcile::Secret>,
                       .name_space = std::string(api::system_namespace),
                       .name = name,
                       .max_age = out.secret.empty() ? std::chrono::seconds(4) : std::chrono::seconds(period)});
}

}  // namespace

bool VersionInForce::is_same(const VersionInForce& other) const {
  const auto uid = [](const VersionInForce& v) { return v.version ? v.version->metadata.uid : reconcile::Text(); };  // it is immutable
  return settings == other.settings && uid(*this) == uid(other) && secret == other.secret && waits == other.waits && error == other.error;
}

AddonManifest VersionInForce::manifest() const {
  if (!waits.empty() || !error.empty()) return {.name = settings.name.str(), .yaml = {}, .error = error, .waits = waits};
  auto out = manifest_of(*version, settings);
  if (!version->spec.secret_ref) return out;
  const auto object = nlohmann::json::parse(secret, nullptr, false);
  const auto data = object.is_object() ? object.value("data", nlohmann::json()) : nlohmann::json();
  out.secrets = reconcile::from_base64(reconcile::text_at(data, api::addon_secrets_key)).value_or("");
  if (out.secrets.empty()) out.error = "the Secret " + version->spec.secret_ref->name.str() + " has no key manifest";
  return out;
}

std::vector<VersionInForce> versions_in_force(const reconcile::Snapshot& given, AddonsSnapshot& s) {
  std::vector<VersionInForce> out;
  for (const auto& settings : s.cluster->status.control_plane.addons) {
    if (!has_own_versions(settings)) continue;
    auto& one = out.emplace_back(VersionInForce{settings});
    const auto name = version_of(settings);
    if (!name.empty()) one.version = given.view.get<api::AddonVersion>("", {}, name);
    // Several tenants may have a Cluster that is the meta cluster.
    if (connection_of(*s.cluster).empty() && !(s.cluster->metadata.name_space == api::system_namespace))
      one.error = "the meta cluster gets add-ons only from a Cluster in the namespace endstate-system";
    else if (!one.version)
      one.waits = name.empty() ? "for a version from its ReleaseChannel" : "for the AddonVersion " + name.str() + ", which doesn't exist";
    else if (one.version->spec.secret_ref)
      read_secret(given.memory, s, one);
  }
  return out;
}

}  // namespace endstate::addons
