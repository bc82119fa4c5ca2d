// The Job that installs a server, from the template of the CronJob in its Host's spec.installerRef. It gets a token for an enrolment, and
// owns the host's disks and power. It is never repeated: the caller stores that it has been seen. Pure.
#pragma once
#include <optional>
#include <span>
#include <string>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::enrolment {

inline constexpr std::chrono::seconds installer_look{5};

// Returns whether asking again would give the same error.
inline bool is_lasting(const reconcile::Error& e) {
  return e.code == reconcile::Code::not_found || e.code == reconcile::Code::invalid || e.code == reconcile::Code::forbidden;
}

struct InstallerFacts {  // nullopt: not read lately
  std::optional<reconcile::Result<reconcile::Job>> job{};
  std::optional<reconcile::Result<std::string>> cron_job{};  // as JSON
  reconcile::Text token_request{};                           // for which the Host has an open token now

  bool has_job() const { return job && *job; }
  bool lacks_job() const { return job && !*job && job->error().code == reconcile::Code::not_found; }
  bool has_token_for(std::string_view id) const { return token_request.view().starts_with(std::string(id) + ";"); }
};

reconcile::Query installer_job_query(const v1alpha1::Host& host, const std::string& job);
reconcile::Query installer_template_query(const v1alpha1::Host& host);  // the Host must have an installerRef

struct InstallerRun {
  const v1alpha1::Host& host;
  const InstallerFacts& facts;
  std::string id, job;  // of its request for a token; the Job's name
};

// Returns the write that comes next, if any: the request for a token, and then the creation of the Job, which ends after `limit`.
std::optional<reconcile::Action> next_of_installer(const InstallerRun& run, std::chrono::seconds limit);
std::optional<std::string> installer_failure(const InstallerRun& run, bool was_seen, std::span<const reconcile::Outcome> failures);
reconcile::Action withdraw_installer_token(const InstallerRun& run);

}  // namespace endstate::enrolment
