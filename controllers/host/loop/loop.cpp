#include "controllers/host/loop/loop.hpp"

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/host.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/host/plan.hpp"

namespace endstate::host {
namespace {

using reconcile::Enqueue, reconcile::View;

constexpr std::string_view restored_by_velero = "velero.io/restore-name";

bool is_orphaned(const api::Host& h) { return reconcile::find_condition(h.status.conditions, api::condition::orphaned) != nullptr; }

// A claim that was removed by hand leaves the finalizer behind.
bool may_be_orphan(const View& view, const api::Host& h) {
  if (is_orphaned(h)) return true;
  const auto* claim = claim_of(h);
  if (!claim) return !h.spec.consumer_ref && h.metadata.has_finalizer(api::finalizer::claimed);
  const auto machine = view.get<api::Machine>("", claim->name_space, claim->name);
  return !machine || !belongs_to(h, *machine);
}

void read_cluster_of_host(const reconcile::Snapshot& given, HostSnapshot& s) {
  const auto& meta = s.host->metadata;
  s.cluster = given.view.get<api::Cluster>("", meta.name_space, meta.labels.get(api::label::cluster_name));
  if (!s.cluster) return;
  const auto connection = connection_of(*s.cluster);
  s.seen = cluster_sight(given, connection).seen && is_fresh<api::HostAssignment, reconcile::Node>(given.view, connection);
  if (!s.seen) return;
  s.assignment = given.view.get<api::HostAssignment>(connection, {}, api::identity_of(meta));
  s.node = given.view.get<reconcile::Node>(connection, {}, node_name_of(*s.host));
}

std::optional<api::ConsumerRef> last_consumer(const HostSnapshot& s) {
  if (const auto* claim = claim_of(*s.host)) return *claim;
  if (s.host->spec.consumer_ref || !s.assignment) return std::nullopt;
  const auto named = s.assignment->metadata.annotations.get(api::annotation::machine), own = s.host->metadata.name_space.view();
  if (!named.starts_with(path(own, {})) || named.size() == own.size() + 1) return std::nullopt;
  return api::ConsumerRef{"Machine", own, named.substr(own.size() + 1), s.assignment->spec.machine_uid};
}

void suspect_changed(const View& view, std::string_view, const api::Host*, const api::Host* after, const Enqueue& enqueue) {
  if (after && may_be_orphan(view, *after)) enqueue(after->metadata.key());
}

// Only that a Machine goes or comes matters.
void consumer_changed(const View& view, std::string_view, const api::Machine* before, const api::Machine* after, const Enqueue& enqueue) {
  if (before && after && before->metadata.uid == after->metadata.uid) return;
  for (const auto* machine : {before, after}) {
    if (!machine) continue;
    for (const auto& h : hosts_claimed_by(view, machine->metadata.name_space, api::identity_of(machine->metadata)))
      enqueue(h->metadata.key());
  }
}

}  // namespace

const reconcile::Kind& HostLoop::kind() const { return reconcile::kind_of<api::Host>; }

std::vector<reconcile::Source> HostLoop::sources() const {
  using reconcile::source, reconcile::watched;
  return {source<api::Host>(suspect_changed), source<api::Machine>(consumer_changed), watched<api::Cluster>(),
          watched<api::HostAssignment>({.remote = true}), watched<reconcile::Node>({.remote = true})};
}

std::function<reconcile::Plan()> HostLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  const auto& view = given.view;
  HostSnapshot s{.host = view.get<api::Host>("", key.name_space, key.name)};
  if (!s.host || !may_be_orphan(view, *s.host)) return nullptr;
  const auto later = [] { return reconcile::Plan{.again = std::chrono::seconds(30)}; };
  if (!is_fresh<api::Machine, api::Cluster>(view)) return later;
  read_cluster_of_host(given, s);
  s.missing = last_consumer(s);
  if (!s.missing && !s.host->spec.consumer_ref && s.cluster && !s.seen) return later;  // it may have an assignment
  const auto machine = s.missing ? view.get<api::Machine>("", key.name_space, s.missing->name) : nullptr;
  if (machine && api::identity_of(machine->metadata) == s.missing->uid) {
    if (!s.host->spec.consumer_ref) return later;  // the machine loop puts its claim back
    s.missing.reset();
  }
  s.restored = s.host->metadata.labels.has(restored_by_velero) || (machine && machine->metadata.labels.has(restored_by_velero));
  for (const auto& [id, fact] : given.memory.facts) {
    if (id == machine_question) s.machine = fact;
    if (id == pods_question) s.pods = fact;
  }
  s.refused = given.memory.refused;
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  return [s = std::move(s)] { return plan(s); };
}

}  // namespace endstate::host
