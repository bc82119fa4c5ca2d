#include "controllers/host/loop/silence_loop.hpp"

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/host/silence.hpp"

namespace endstate::host {
namespace {

namespace api = v1alpha1;
using reconcile::Enqueue, reconcile::Lease, reconcile::View;

reconcile::Ref<api::Host> host_of_lease(const View& view, std::string_view name) {
  const auto hosts = hosts_named(view, "", name.substr(api::free_lease_prefix.size()));
  return hosts.empty() ? nullptr : hosts.front();
}

// A renewal wakes only a Host that is silent. The others are looked at when their Lease would end.
void free_lease_changed(const View& view, std::string_view connection, const Lease* before, const Lease* after, const Enqueue& enqueue) {
  const auto& meta = (after != nullptr ? after : before)->metadata;
  if (!connection.empty() || !meta.name.view().starts_with(api::free_lease_prefix)) return;
  const auto host = host_of_lease(view, meta.name);
  if (before == nullptr || after == nullptr || !host || is_silent(*host)) enqueue(meta.key());
}

void leasing_host_changed(const View& view, std::string_view, const api::Host* before, const api::Host* after, const Enqueue& enqueue) {
  const auto& host = after != nullptr ? *after : *before;
  const auto name = api::free_lease_name(api::identity_of(host.metadata));
  if (is_silent(host) || view.get<Lease>("", api::system_namespace, name)) enqueue({api::system_namespace, name});
}

}  // namespace

const reconcile::Kind& SilenceLoop::kind() const { return reconcile::kind_of<Lease>; }

std::vector<reconcile::Source> SilenceLoop::sources() const {
  return {reconcile::source<Lease>(free_lease_changed, {.remote = true, .name_space = std::string(api::system_namespace)}),
          reconcile::source<api::Host>(leasing_host_changed)};
}

// An agent can't be silent while the API server is away. After that, it has the full time again.
std::function<reconcile::Plan()> SilenceLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  const auto& view = given.view;
  if (!key.name.view().starts_with(api::free_lease_prefix)) return nullptr;
  const auto sight = view.sight("");
  if (!sight.seen || !is_fresh<api::Host, Lease>(view)) return [] { return reconcile::Plan{.again = std::chrono::seconds(30)}; };
  SilenceSnapshot s{.lease = view.get<Lease>("", key.name_space, key.name),
                    .host = host_of_lease(view, key.name),
                    .now = std::chrono::floor<std::chrono::seconds>(given.now.wall)};
  if (s.lease) s.silence = given.now.mono - view.seen<Lease>("", key.name_space, key.name);
  if (sight.since != reconcile::WallTime{}) s.silence = std::min<std::chrono::nanoseconds>(s.silence, given.now.wall - sight.since);
  return [s = std::move(s)] { return plan_silence(s); };
}

}  // namespace endstate::host
