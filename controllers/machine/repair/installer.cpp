#include "controllers/machine/repair/installer.hpp"

#include <nlohmann/json.hpp>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/enrolment/token_life.hpp"
#include "controllers/machine/pass.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::machine {

namespace {

constexpr reconcile::Resource cron_jobs{"batch", "v1", "cronjobs", "CronJob", true};
constexpr std::chrono::seconds installer_look{5};
constexpr std::chrono::seconds installer_logs_kept{86'400};

std::string installer_job_name(const api::Operation& op) { return "reinstall-" + op.revision.str(); }

// Kubernetes would expand $(NAME) in the value of a variable.
std::string literal_variable(std::string_view value) {
  std::string out;
  for (const char c : value) out.append(c == '$' ? 2 : 1, c);
  return out;
}

// The variables come first, so that the container's own can refer to them.
void tell_installer(nlohmann::json& container, const api::Host& host, std::chrono::seconds limit) {
  auto variables = nlohmann::json::array();
  for (const auto& [name, value] : {std::pair{"ENDSTATE_HOST", host.metadata.name},
                                    {"ENDSTATE_HOST_UID", api::identity_of(host.metadata)},
                                    {"ENDSTATE_NAMESPACE", host.metadata.name_space},
                                    {"ENDSTATE_ADDRESS", host.spec.address},
                                    {"ENDSTATE_SERIAL_NUMBER", host.spec.hardware.serial_number},
                                    {"ENDSTATE_TTL", Text(std::to_string(std::max(limit, enrolment::shortest_token_life).count()) + "s")},
                                    {"ENDSTATE_BMC", host.spec.bmc ? host.spec.bmc->address : Text()}})
    variables.push_back({{"name", name}, {"value", literal_variable(value)}});
  for (const auto& own : container["env"]) variables.push_back(own);
  container["env"] = std::move(variables);
  container["volumeMounts"].push_back({{"name", "endstate-token"}, {"mountPath", "/var/run/endstate"}, {"readOnly", true}});
}

bool is_job_absent(const Pass& p) {
  const auto& job = p.in.installer.job;
  return job && !*job && job->error().code == reconcile::Code::not_found;
}

bool has_token_for(const Pass& p, const api::Operation& op) { return p.in.installer.token_request.view().starts_with(op.id.str() + ";"); }

void request_installer_token(Pass& p, const std::string& request, std::string why) {
  p.check_namespace(*p.in.host);
  p.out.actions.push_back(
      reconcile::write::annotate(reconcile::kind_of<api::Host>, p.in.host->metadata, api::enrolment::wanted, request, why));
}

}  // namespace

bool has_open_token(const api::Host& host) { return is_true(host.status.conditions, api::condition::token_open); }

reconcile::Query installer_job_query(const api::Host& host, const api::Operation& op) {
  return {.id = installer_job_name(op),
          .resource = &reconcile::resource_of<reconcile::Job>,
          .name_space = host.metadata.name_space.str(),
          .name = installer_job_name(op),
          .max_age = installer_look};
}

reconcile::Query installer_template_query(const api::Host& host) {
  const auto name = host.spec.installer_ref->name.str();
  return {.id = "installer " + name,
          .resource = &cron_jobs,
          .name_space = host.metadata.name_space.str(),
          .name = name,
          .max_age = installer_look};
}

// The API server has validated the CronJob, so its members have their types.
Result<std::string> installer_job(std::string_view cron_job, const api::Host& host, const api::Operation& op, std::chrono::seconds limit) {
  constexpr int deepest = 64;
  auto from = reconcile::parse_untrusted(cron_job, deepest);
  if (!from.is_object()) return reconcile::fail(reconcile::Code::invalid, "is no JSON object");
  if (from["spec"]["suspend"] != true)
    return reconcile::fail(reconcile::Code::invalid, "isn't suspended, so it is not taken for an installer: set its spec.suspend");
  auto job = std::move(from["spec"]["jobTemplate"]);
  auto &meta = job["metadata"], &spec = job["spec"];
  meta = {{"name", installer_job_name(op)},
          {"namespace", host.metadata.name_space.view()},
          {"labels", meta["labels"]},
          {"annotations", meta["annotations"]}};
  meta["annotations"][std::string(api::enrolment::host)] = host.metadata.key().str();
  spec.emplace("backoffLimit", 0);
  spec.emplace("ttlSecondsAfterFinished", installer_logs_kept.count());
  spec["activeDeadlineSeconds"] = std::min(spec.value("activeDeadlineSeconds", limit.count()), limit.count());
  auto& pod = spec["template"]["spec"];
  pod["volumes"].push_back(
      {{"name", "endstate-token"}, {"secret", {{"secretName", api::enrolment::token_secret(api::identity_of(host.metadata))}}}});
  for (const char* list : {"initContainers", "containers"})
    if (pod.contains(list))
      for (auto& container : pod[list]) tell_installer(container, host, limit);
  job["apiVersion"] = "batch/v1";
  job["kind"] = "Job";
  return job.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

void run_installer(Pass& p, const api::Operation& op) {
  const auto& host = *p.in.host;
  const auto& facts = p.in.installer;
  p.out.queries.push_back(installer_job_query(host, op));
  p.again(installer_look);
  if (!op.job.empty()) return;
  if (facts.job && *facts.job) {
    p.status.operation->job = installer_job_name(op);
    p.write_now = true;
    return;
  }
  if (!host.spec.installer_ref) return;
  p.out.queries.push_back(installer_template_query(host));
  if (!is_job_absent(p) || !facts.cron_job || !*facts.cron_job) return;
  const auto left = std::chrono::ceil<std::chrono::seconds>(p.left(op));
  auto job = installer_job(**facts.cron_job, host, op, left);
  if (!job) return;
  // The Job comes after its token, or it could read an older one.
  if (host.metadata.annotations.get(api::enrolment::wanted).starts_with(op.id.str() + ";")) return;
  if (!has_token_for(p, op)) return request_installer_token(p, enrolment::with_token_life(op.id.str(), left), "it enrols again");
  if (!p.hold(op)) return;
  p.out.actions.push_back({.operation = reconcile::write::Create{reconcile::Value::raw(std::move(*job)), true},
                           .kind = &reconcile::kind_of<reconcile::Job>,
                           .name_space = host.metadata.name_space,
                           .name = installer_job_name(op),
                           .why = "install host " + host.metadata.name.str() + " again"});
  p.out.actions.back().guarded = true;
}

// The answer that there is no Job may be older than its creation, which follows the token.
bool may_be_installing(const Pass& p, const api::Operation& op) { return !op.job.empty() || !is_job_absent(p) || has_token_for(p, op); }

std::optional<std::string> installer_failure(const Pass& p, const api::Operation& op) {
  const auto& facts = p.in.installer;
  const auto job = "Job " + installer_job_name(op);
  if (facts.job && *facts.job) {
    const auto* failed = find_condition((*facts.job)->status.conditions, "Failed");
    if (!failed || failed->status != ConditionStatus::true_) return std::nullopt;
    return job + " has failed: " + failed->reason.str() + ": " + failed->message.str();
  }
  if (!is_job_absent(p)) return std::nullopt;
  if (!op.job.empty()) return job + " was deleted before the host had enrolled";
  const auto is_final = [](const reconcile::Error& e) {
    return e.code == reconcile::Code::not_found || e.code == reconcile::Code::invalid || e.code == reconcile::Code::forbidden;
  };
  for (const auto& failure : p.in.failures)
    if (failure.resource && failure.resource->plural == "jobs" && is_final(failure.error))
      return job + " is refused: " + failure.error.message;
  const auto& ref = p.in.host->spec.installer_ref;
  if (!ref) return "the Host has no spec.installerRef any more";
  if (!facts.cron_job) return std::nullopt;
  const auto cron_job = "CronJob " + ref->name.str() + " ";
  if (!*facts.cron_job && !is_final(facts.cron_job->error())) return std::nullopt;
  if (!*facts.cron_job) return cron_job + "can't be read: " + facts.cron_job->error().message;
  if (const auto body = installer_job(**facts.cron_job, *p.in.host, op, {}); !body) return cron_job + body.error().message;
  return std::nullopt;
}

// A new request withdraws the token, and its own one ends in a minute.
void end_installer_token(Pass& p, const api::Operation& op) {
  if (has_token_for(p, op) && has_open_token(*p.in.host))
    request_installer_token(p, enrolment::with_token_life("after-" + op.id.str(), enrolment::shortest_token_life),
                            "its installer has ended");
}

}  // namespace endstate::machine
