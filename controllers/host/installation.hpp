// Installs servers whose Hosts have never enrolled, on request, with one installer (controllers/enrolment/installer.hpp). Pure.
//
// Such a Host is in no cluster, so no ChangeBudget selects it. Its budget is the installer's, and one plan decides for all its Hosts. A
// failure keeps its place in the budget, so a broken installer stops after a few servers. The condition Installing is the only state.
#pragma once
#include <vector>

#include "controllers/enrolment/installer.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::host {

inline constexpr std::int64_t usual_installing = 3, most_installing = 64;

struct HostToInstall {
  reconcile::Ref<v1alpha1::Host> host;
  std::string obstacle{};  // why_not_installable()
  enrolment::InstallerFacts facts{};
};

struct InstallationSnapshot {
  std::vector<HostToInstall> hosts;  // all that are_being_installed(), by name
  std::vector<reconcile::Outcome> failures;
  reconcile::WallTime now{};
};

bool is_being_installed(const v1alpha1::Host& host);  // also if that was only requested, or has failed
// Returns why its server may hold something of value or can't be installed, or "". `twins` are the Hosts of the same server.
std::string why_not_installable(const v1alpha1::Host& host, const std::vector<reconcile::Ref<v1alpha1::Host>>& twins);
std::string installation_job_name(const v1alpha1::Host& host);  // "": none runs

reconcile::Plan plan_installations(const InstallationSnapshot& snapshot);

}  // namespace endstate::host
