#include "controllers/enrolment/installer.hpp"

#include <nlohmann/json.hpp>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/enrolment/token_life.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::enrolment {
namespace {

constexpr reconcile::Resource cron_jobs{"batch", "v1", "cronjobs", "CronJob", true};
constexpr std::chrono::seconds installer_logs_kept{86'400};

// Kubernetes would expand $(NAME) in the value of a variable.
std::string literal_variable(std::string_view value) {
  std::string out;
  for (const char c : value) out.append(c == '$' ? 2 : 1, c);
  return out;
}

// The variables come first, so that the container's own can refer to them.
void tell_installer(nlohmann::json& container, const v1alpha1::Host& host, std::chrono::seconds limit) {
  auto variables = nlohmann::json::array();
  for (const auto& [name, value] : {std::pair{"ENDSTATE_HOST", host.metadata.name},
                                    {"ENDSTATE_HOST_UID", v1alpha1::identity_of(host.metadata)},
                                    {"ENDSTATE_NAMESPACE", host.metadata.name_space},
                                    {"ENDSTATE_ADDRESS", host.spec.address},
                                    {"ENDSTATE_SERIAL_NUMBER", host.spec.hardware.serial_number},
                                    {"ENDSTATE_TTL", reconcile::Text(std::to_string(std::max(limit, shortest_token_life).count()) + "s")},
                                    {"ENDSTATE_BMC", host.spec.bmc ? host.spec.bmc->address : reconcile::Text()}})
    variables.push_back({{"name", name}, {"value", literal_variable(value)}});
  for (const auto& own : container["env"]) variables.push_back(own);
  container["env"] = std::move(variables);
  container["volumeMounts"].push_back({{"name", "endstate-token"}, {"mountPath", "/var/run/endstate"}, {"readOnly", true}});
}

// The API server has validated the CronJob, so its members have their types.
reconcile::Result<std::string> installer_job(std::string_view cron_job, const v1alpha1::Host& host, const std::string& name,
                                             std::chrono::seconds limit) {
  constexpr int deepest = 64;
  auto from = reconcile::parse_untrusted(cron_job, deepest);
  if (!from.is_object()) return reconcile::fail(reconcile::Code::invalid, "is no JSON object");
  if (from["spec"]["suspend"] != true)
    return reconcile::fail(reconcile::Code::invalid, "isn't suspended, so it is not taken for an installer: set its spec.suspend");
  auto job = std::move(from["spec"]["jobTemplate"]);
  auto &meta = job["metadata"], &spec = job["spec"];
  meta = {{"name", name}, {"namespace", host.metadata.name_space.view()}, {"labels", meta["labels"]}, {"annotations", meta["annotations"]}};
  meta["annotations"][std::string(v1alpha1::enrolment::host)] = host.metadata.key().str();
  spec.emplace("backoffLimit", 0);
  // A Job that is gone before its host has enrolled counts as cancelled.
  spec["ttlSecondsAfterFinished"] = std::max(spec.value("ttlSecondsAfterFinished", installer_logs_kept.count()), limit.count());
  spec["activeDeadlineSeconds"] = std::min(spec.value("activeDeadlineSeconds", limit.count()), limit.count());
  auto& pod = spec["template"]["spec"];
  pod["volumes"].push_back(
      {{"name", "endstate-token"}, {"secret", {{"secretName", v1alpha1::enrolment::token_secret(v1alpha1::identity_of(host.metadata))}}}});
  for (const char* list : {"initContainers", "containers"})
    if (pod.contains(list))
      for (auto& container : pod[list]) tell_installer(container, host, limit);
  job["apiVersion"] = "batch/v1";
  job["kind"] = "Job";
  return job.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

reconcile::Action request_installer_token(const v1alpha1::Host& host, const std::string& id, std::chrono::seconds life, std::string why) {
  return reconcile::write::annotate(reconcile::kind_of<v1alpha1::Host>, host.metadata, v1alpha1::enrolment::wanted,
                                    with_token_life(id, life), std::move(why));
}

}  // namespace

reconcile::Query installer_job_query(const v1alpha1::Host& host, const std::string& job) {
  return {.id = job,
          .resource = &reconcile::resource_of<reconcile::Job>,
          .name_space = host.metadata.name_space.str(),
          .name = job,
          .max_age = installer_look};
}

reconcile::Query installer_template_query(const v1alpha1::Host& host) {
  const auto name = host.spec.installer_ref->name.str();
  return {.id = "installer " + name,
          .resource = &cron_jobs,
          .name_space = host.metadata.name_space.str(),
          .name = name,
          .max_age = installer_look};
}

std::optional<reconcile::Action> next_of_installer(const InstallerRun& run, std::chrono::seconds limit) {
  const auto& meta = run.host.metadata;
  if (!run.facts.lacks_job() || !run.facts.cron_job || !*run.facts.cron_job) return std::nullopt;
  auto job = installer_job(**run.facts.cron_job, run.host, run.job, limit);
  // The Job comes after its token, or it could read an older one.
  if (!job || meta.annotations.get(v1alpha1::enrolment::wanted).starts_with(run.id + ";")) return std::nullopt;
  if (!run.facts.has_token_for(run.id)) return request_installer_token(run.host, run.id, limit, "its installer enrols it");
  return reconcile::Action{.operation = reconcile::write::Create{reconcile::Value::raw(std::move(*job)), true},
                           .kind = &reconcile::kind_of<reconcile::Job>,
                           .name_space = meta.name_space,
                           .name = run.job,
                           .why = "install host " + meta.name.str()};
}

std::optional<std::string> installer_failure(const InstallerRun& run, bool was_seen, std::span<const reconcile::Outcome> failures) {
  const auto& facts = run.facts;
  const auto job = "Job " + run.job;
  if (facts.has_job()) {
    const auto* failed = reconcile::find_condition((*facts.job)->status.conditions, "Failed");
    if (failed == nullptr || failed->status != reconcile::ConditionStatus::true_) return std::nullopt;
    return job + " has failed: " + failed->reason.str() + ": " + failed->message.str();
  }
  if (!facts.lacks_job()) return std::nullopt;
  if (was_seen) return job + " was deleted before the host had enrolled";
  for (const auto& failure : failures)
    if (failure.key.name == run.job && is_lasting(failure.error)) return job + " is refused: " + failure.error.message;
  const auto& ref = run.host.spec.installer_ref;
  if (!ref) return "the Host has no spec.installerRef any more";
  if (!facts.cron_job) return std::nullopt;
  const auto cron_job = "CronJob " + ref->name.str() + " ";
  if (!*facts.cron_job && !is_lasting(facts.cron_job->error())) return std::nullopt;
  if (!*facts.cron_job) return cron_job + "can't be read: " + facts.cron_job->error().message;
  if (const auto body = installer_job(**facts.cron_job, run.host, run.job, {}); !body) return cron_job + body.error().message;
  return std::nullopt;
}

// A new request withdraws the token, and its own one ends in a minute.
reconcile::Action withdraw_installer_token(const InstallerRun& run) {
  return request_installer_token(run.host, "after-" + run.id, shortest_token_life, "its installer has ended");
}

}  // namespace endstate::enrolment
