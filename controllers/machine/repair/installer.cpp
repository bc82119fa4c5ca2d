#include "controllers/machine/repair/installer.hpp"

#include "apis/v1alpha1/enrolment.hpp"
#include "controllers/machine/pass.hpp"

namespace endstate::machine {
namespace {

enrolment::InstallerRun installer_run(const Pass& p, const api::Operation& op) {
  return {.host = *p.in.host, .facts = p.in.installer, .id = op.id.str(), .job = installer_job_name(op)};
}

}  // namespace

bool has_open_token(const api::Host& host) { return is_true(host.status.conditions, api::condition::token_open); }

void run_installer(Pass& p, const api::Operation& op) {
  const auto run = installer_run(p, op);
  p.out.queries.push_back(enrolment::installer_job_query(run.host, run.job));
  p.again(enrolment::installer_look);
  if (!op.job.empty()) return;
  if (run.facts.has_job()) {
    p.status.operation->job = run.job;
    p.write_now = true;
    return;
  }
  if (!run.host.spec.installer_ref) return;
  p.out.queries.push_back(enrolment::installer_template_query(run.host));
  auto next = next_of_installer(run, std::chrono::ceil<std::chrono::seconds>(p.left(op)));
  if (!next) return;
  p.check_namespace(run.host);
  next->guarded = next->kind == &reconcile::kind_of<reconcile::Job>;
  if (!next->guarded || p.hold(op)) p.out.actions.push_back(std::move(*next));
}

// The answer that there is no Job may be older than its creation, which follows the token.
bool may_be_installing(const Pass& p, const api::Operation& op) {
  return !op.job.empty() || !p.in.installer.lacks_job() || p.in.installer.has_token_for(op.id);
}

std::optional<std::string> installer_failure(const Pass& p, const api::Operation& op) {
  return enrolment::installer_failure(installer_run(p, op), !op.job.empty(), p.in.failures);
}

void end_installer_token(Pass& p, const api::Operation& op) {
  if (!p.in.installer.has_token_for(op.id) || !has_open_token(*p.in.host)) return;
  p.check_namespace(*p.in.host);
  p.out.actions.push_back(withdraw_installer_token(installer_run(p, op)));
}

}  // namespace endstate::machine
