#include "controllers/host/loop/log_loop.hpp"

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/log_request.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/host/logs.hpp"

namespace endstate::host {
namespace {

bool is_about_logs(const auto* object) {
  if (object == nullptr || object->metadata.annotations.empty()) return false;
  const auto& annotations = object->metadata.annotations;
  return annotations.has(v1alpha1::logs::request) || !annotations.get(v1alpha1::logs::answer).empty();
}

void logged_host_changed(const reconcile::View&, std::string_view, const v1alpha1::Host* before, const v1alpha1::Host* after,
                         const reconcile::Enqueue& enqueue) {
  if (after != nullptr && (is_about_logs(before) || is_about_logs(after))) enqueue(after->metadata.key());
}

// A HostAssignment and an agent's Lease are named after the uid of their Host.
template <class T>
void log_carrier_changed(const reconcile::View& view, std::string_view connection, const T*, const T* after,
                         const reconcile::Enqueue& enqueue) {
  if (!is_about_logs(after)) return;
  auto uid = after->metadata.name.view();
  if (uid.starts_with(v1alpha1::agent_lease_prefix)) uid.remove_prefix(v1alpha1::agent_lease_prefix.size());
  for (const auto& host : hosts_named(view, connection, uid)) enqueue(host->metadata.key());
}

}  // namespace

const reconcile::Kind& LogLoop::kind() const { return reconcile::kind_of<v1alpha1::Host>; }

std::vector<reconcile::Source> LogLoop::sources() const {
  using reconcile::Lease, reconcile::source, reconcile::watched;
  return {source<v1alpha1::Host>(logged_host_changed), watched<v1alpha1::Machine>(), watched<v1alpha1::Cluster>(),
          source<v1alpha1::HostAssignment>(log_carrier_changed<v1alpha1::HostAssignment>, {.remote = true}),
          source<Lease>(log_carrier_changed<Lease>, {.remote = true, .name_space = std::string(v1alpha1::system_namespace)})};
}

std::function<reconcile::Plan()> LogLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  const auto& view = given.view;
  LogSnapshot s{.host = view.get<v1alpha1::Host>("", key.name_space, key.name)};
  if (!s.host) return nullptr;
  s.unchanged = given.now.mono - view.seen<v1alpha1::Host>("", key.name_space, key.name);
  const auto* claim = claim_of(*s.host);
  const auto machine = claim != nullptr ? view.get<v1alpha1::Machine>("", claim->name_space, claim->name) : nullptr;
  const bool is_claimed = machine && belongs_to(*s.host, *machine);
  if (const auto cluster = is_claimed ? view.get<v1alpha1::Cluster>("", key.name_space, machine->spec.cluster_name) : nullptr) {
    const auto& uid = v1alpha1::identity_of(s.host->metadata);
    s.connection = connection_of(*cluster);
    s.assignment = view.get<v1alpha1::HostAssignment>(s.connection, {}, uid);
    s.lease = view.get<reconcile::Lease>(s.connection, v1alpha1::system_namespace, v1alpha1::agent_lease_name(uid));
  }
  return [s = std::move(s)] { return plan_logs(s); };
}

}  // namespace endstate::host
