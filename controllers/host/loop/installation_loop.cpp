#include "controllers/host/loop/installation_loop.hpp"

#include "controllers/common/fresh.hpp"
#include "controllers/common/twins.hpp"
#include "controllers/enrolment/loop/installer.hpp"
#include "controllers/host/installation.hpp"

namespace endstate::host {
namespace {

// No Host has such a name.
reconcile::Key installer_key(const v1alpha1::Host& host) {
  return {host.metadata.name_space, "installer." + (host.spec.installer_ref ? host.spec.installer_ref->name.str() : "")};
}

constexpr reconcile::Index hosts_by_installer = reconcile::index<v1alpha1::Host>("installer", [](const v1alpha1::Host& h, auto& emit) {
  if (is_being_installed(h)) emit(installer_key(h).str());
});

void installed_host_changed(const reconcile::View&, std::string_view, const v1alpha1::Host* before, const v1alpha1::Host* after,
                            const reconcile::Enqueue& enqueue) {
  for (const auto* host : {before, after})
    if (host != nullptr && is_being_installed(*host)) enqueue(installer_key(*host));
}

}  // namespace

const reconcile::Kind& InstallationLoop::kind() const { return reconcile::kind_of<v1alpha1::Host>; }

std::vector<reconcile::Source> InstallationLoop::sources() const { return {reconcile::source<v1alpha1::Host>(installed_host_changed)}; }

std::function<reconcile::Plan()> InstallationLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  auto hosts = given.view.by_index<v1alpha1::Host>("", hosts_by_installer, key.str());
  if (hosts.empty()) return nullptr;
  if (!is_fresh<v1alpha1::Host>(given.view)) return [] { return reconcile::Plan{.again = std::chrono::seconds(30)}; };
  InstallationSnapshot s{.hosts = {}, .failures = given.memory.failures, .now = std::chrono::floor<std::chrono::seconds>(given.now.wall)};
  std::ranges::sort(hosts, {}, [](const auto& host) { return host->metadata.name.view(); });
  for (const auto& host : hosts)
    s.hosts.push_back({.host = host,
                       .obstacle = why_not_installable(*host, hosts_of_server(given.view, *host)),
                       .facts = enrolment::read_installer(given, *host, installation_job_name(*host))});
  return [s = std::move(s)] { return plan_installations(s); };
}

}  // namespace endstate::host
