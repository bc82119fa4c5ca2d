// The step Reinstall on a Host with spec.installerRef (controllers/enrolment/installer.hpp). Once its Job has been seen, the name is in the
// machine's lock. Pure.
#pragma once
#include <optional>
#include <string>

#include "controllers/machine/input.hpp"

namespace endstate::machine {

struct Pass;

inline bool is_by_installer(const api::Operation& op) { return op.step == api::RepairStepType::reinstall && !op.by_bmc.value_or(false); }
bool has_open_token(const api::Host& host);
inline std::string installer_job_name(const api::Operation& op) { return "reinstall-" + op.revision.str(); }

void run_installer(Pass& p, const api::Operation& op);            // guarded
bool may_be_installing(const Pass& p, const api::Operation& op);  // false only if it is known that there is no Job
std::optional<std::string> installer_failure(const Pass& p, const api::Operation& op);
void end_installer_token(Pass& p, const api::Operation& op);  // if it hasn't been used

}  // namespace endstate::machine
