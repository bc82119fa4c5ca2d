// The step Reinstall on a Host with spec.installerRef: a token for a new enrolment, and then one Job from the template of that CronJob. The
// Job owns the host's disks and power. It is never repeated: once it has been seen, its name is in the machine's lock. Pure.
#pragma once
#include <optional>
#include <string>

#include "controllers/machine/input.hpp"

namespace endstate::machine {

struct Pass;

inline bool is_by_installer(const api::Operation& op) { return op.step == api::RepairStepType::reinstall && !op.by_bmc.value_or(false); }
bool has_open_token(const api::Host& host);

reconcile::Query installer_job_query(const api::Host& host, const api::Operation& op);
reconcile::Query installer_template_query(const api::Host& host);  // the Host must have an installerRef

// Returns the Job as JSON. Kubernetes ends it after `limit`.
Result<std::string> installer_job(std::string_view cron_job, const api::Host& host, const api::Operation& op, std::chrono::seconds limit);

void run_installer(Pass& p, const api::Operation& op);            // guarded
bool may_be_installing(const Pass& p, const api::Operation& op);  // false only if it is known that there is no Job
std::optional<std::string> installer_failure(const Pass& p, const api::Operation& op);
void end_installer_token(Pass& p, const api::Operation& op);  // if it hasn't been used

}  // namespace endstate::machine
