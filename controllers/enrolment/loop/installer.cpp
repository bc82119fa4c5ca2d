#include "controllers/enrolment/loop/installer.hpp"

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/enrolment/objects.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::enrolment {

reconcile::Result<reconcile::Job> job_in(const reconcile::Fact& answer) {
  if (!answer.body) return reconcile::fail(answer.body.error());
  reconcile::Pool pool;
  return reconcile::decode<reconcile::Job>(*answer.body, pool);
}

InstallerFacts read_installer(const reconcile::Snapshot& s, const v1alpha1::Host& host, const std::string& job) {
  const auto answer_to = [&](const reconcile::Query& query) -> const reconcile::Fact* {
    const auto fact = s.memory.facts.find(query.id);
    return fact == s.memory.facts.end() || s.now.mono - fact->second.at >= 2 * query.max_age ? nullptr : &fact->second;
  };
  InstallerFacts out;
  if (const auto* answer = answer_to(installer_job_query(host, job))) out.job = job_in(*answer);
  if (const auto* answer = host.spec.installer_ref ? answer_to(installer_template_query(host)) : nullptr) out.cron_job = answer->body;
  const auto token = s.view.get<reconcile::Secret>("", v1alpha1::system_namespace,
                                                   v1alpha1::enrolment::token_secret(v1alpha1::identity_of(host.metadata)));
  if (token && is_published(*token)) out.token_request = token->metadata.annotations.get(v1alpha1::enrolment::wanted);
  return out;
}

}  // namespace endstate::enrolment
