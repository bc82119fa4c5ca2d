// Reads what the plan has asked about a Host's installer (InstallerFacts in input.hpp).
#include "controllers/machine/repair/installer.hpp"

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/enrolment/objects.hpp"
#include "controllers/machine/loop/loop.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::machine {

void read_installer(const reconcile::Snapshot& s, MachineInput& in) {
  const auto& op = in.machine->status.operation;
  if (!op || !is_by_installer(*op) || !in.host) return;
  const auto answer_to = [&](const reconcile::Query& query) -> std::optional<Result<std::string>> {
    const auto fact = s.memory.facts.find(query.id);
    if (fact == s.memory.facts.end() || s.now.mono - fact->second.at >= 2 * query.max_age) return std::nullopt;
    return fact->second.body;
  };
  reconcile::Pool pool;
  if (const auto job = answer_to(installer_job_query(*in.host, *op)))
    in.installer.job = *job ? reconcile::decode<reconcile::Job>(**job, pool) : Result<reconcile::Job>(reconcile::fail(job->error()));
  if (in.host->spec.installer_ref) in.installer.cron_job = answer_to(installer_template_query(*in.host));
  const auto token =
      s.view.get<reconcile::Secret>("", api::system_namespace, api::enrolment::token_secret(api::identity_of(in.host->metadata)));
  if (token && enrolment::is_published(*token)) in.installer.token_request = token->metadata.annotations.get(api::enrolment::wanted);
}

}  // namespace endstate::machine
