// Compares the caches with the API servers before the machine is touched for its Repair (Evidence in input.hpp). The queries are only
// prepared here: the plan asks them when it needs the answers.
#include <string>
#include <string_view>
#include <utility>

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/machine/loop/loop.hpp"
#include "reconcile/cache/store.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::machine {
namespace {

// Of any object, only the version is needed.
struct VersionMeta {
  Text resource_version;
};
consteval auto describe(const VersionMeta*) {
  return reconcile::object("An object's metadata.", reconcile::field<&VersionMeta::resource_version>("resourceVersion", "Its version."));
}
struct VersionedObject {
  VersionMeta metadata;
};
consteval auto describe(const VersionedObject*) {
  return reconcile::object("An object.", reconcile::field<&VersionedObject::metadata>("metadata", "Its metadata."));
}

// Returns why the cached object, of which this is the version, can't be relied on; "" if the API server has no newer one. An empty version
// means that there is no such object in the cache.
std::string compare_version(const std::string& plural, std::string_view cached, const reconcile::Fact& fact) {
  const auto unreadable = [&](const reconcile::Error& error) { return plural + " can't be read: " + error.message; };
  const std::string late = "the watch of " + plural + " is late, so the machine may be healthy by now";
  if (!fact.body) {
    if (fact.body.error().code != reconcile::Code::not_found) return unreadable(fact.body.error());
    return cached.empty() ? "" : late;
  }
  reconcile::Pool pool;
  const auto newest = reconcile::decode<VersionedObject>(*fact.body, pool);
  if (!newest) return unreadable(newest.error());
  return reconcile::version_number(cached) >= reconcile::version_number(newest->metadata.resource_version.view()) ? "" : late;
}

class EvidenceReader {
 public:
  EvidenceReader(const reconcile::Snapshot& s, Evidence& out) : s_(s), out_(out) { out_.was_read = true; }

  template <class T>
  void read(const std::string& connection, const std::string& name_space, const std::string& name) {
    const auto& resource = reconcile::resource_of<T>;
    const std::string plural(resource.plural), id = "newest " + plural;
    out_.queries.push_back(
        {.id = id, .cluster = connection, .resource = &resource, .name_space = name_space, .name = name, .max_age = evidence_age});
    const auto fact = s_.memory.facts.find(id);
    if (fact == s_.memory.facts.end() || s_.now.mono - fact->second.at >= evidence_age) {
      out_.was_read = false;
      return;
    }
    const auto cached = s_.view.get<T>(connection, name_space, name);
    auto problem = compare_version(plural, cached ? cached->metadata.resource_version.view() : std::string_view(), fact->second);
    if (out_.problem.empty()) out_.problem = std::move(problem);
  }

 private:
  const reconcile::Snapshot& s_;
  Evidence& out_;
};

}  // namespace

void read_evidence(const reconcile::Snapshot& s, MachineInput& in) {
  if (!in.cluster || !in.repair) return;
  EvidenceReader reader(s, in.evidence);
  reader.read<api::Repair>("", in.repair->metadata.name_space.str(), in.repair->metadata.name.str());
  if (!in.host) return;
  const auto& host = in.host->metadata;
  reader.read<Node>(in.connection, {}, host.name.str());
  reader.read<reconcile::Lease>(in.connection, std::string(api::system_namespace), api::agent_lease_name(api::identity_of(host)));
  reader.read<api::HostAssignment>(in.connection, {}, api::identity_of(host).str());
}

}  // namespace endstate::machine
