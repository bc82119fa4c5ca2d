// The Job of a set's spec.validation, which runs on a Node before that is opened. It is named after its check, so nothing is stored but
// the gate's condition. Kubernetes deletes a Job five minutes after its end, and so one that has failed is repeated.
#include <algorithm>
#include <format>

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/job_template.hpp"
#include "controllers/machine/pass.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine {
namespace {

class ValidationJobPass {
 public:
  ValidationJobPass(Pass& p, const std::string& check)
      : p_(p),
        wanted_(*p.in.set->spec.validation),
        name_("validate-" + reconcile::hash_of(p.machine.metadata.uid.str() + check + wanted_.job_template.raw.str())),
        about_(std::format("{}: Job {}/{}", check, p.machine.metadata.name_space.view(), name_)) {
    const auto* stored = find_condition(p.machine.status.conditions, api::validation::condition);
    if (stored != nullptr && stored->message.view().starts_with(about_))
      shown_ = Gate{stored->type, stored->status, stored->reason, stored->message};
  }

  Gate run() {
    if (shown_ && shown_->status == ConditionStatus::true_) return *shown_;
    if (!std::ranges::all_of(p_.gates, [](const Gate& g) { return g.status == ConditionStatus::true_; }))
      return waits("waits for the other gates");
    p_.out.queries.push_back({.id = std::string(validation_job_query) + name_,
                              .cluster = p_.in.connection,
                              .resource = &reconcile::resource_of<reconcile::Job>,
                              .name_space = p_.machine.metadata.name_space.str(),
                              .name = name_,
                              .max_age = period - std::chrono::seconds(1)});
    p_.again(period);
    const auto job = p_.in.validation_jobs.find(name_);
    if (job == p_.in.validation_jobs.end()) return waits("hasn't succeeded yet");
    if (job->second && shown_ && shown_->reason == reason::validation_refused) shown_.reset();
    if (job->second) return judge(*job->second);
    return job->second.error().code == reconcile::Code::not_found ? create() : refused("can't be read", job->second.error());
  }

 private:
  static constexpr std::chrono::seconds period{3}, repeated_after{300};

  Gate gate(ConditionStatus status, std::string_view why, std::string_view text) const {
    return {api::validation::condition, status, why, cut(std::format("{} {}", about_, text), 1000)};
  }
  // A failure stays until another try has succeeded, and a refusal until the Job exists.
  Gate waits(std::string_view text) const {
    return shown_ && shown_->status == ConditionStatus::false_ ? *shown_ : gate(ConditionStatus::unknown, reason::validating, text);
  }
  Gate refused(std::string_view what, const reconcile::Error& error) const {
    if (!enrolment::is_lasting(error)) return waits("hasn't succeeded yet");
    return gate(ConditionStatus::false_, reason::validation_refused, std::format("{}: {}", what, error.message));
  }

  Gate judge(const reconcile::Job& job) const {
    if (is_true(job.status.conditions, "Complete")) return gate(ConditionStatus::true_, reason::validated, "has succeeded");
    if (!is_true(job.status.conditions, "Failed")) return waits("hasn't succeeded yet");
    return gate(ConditionStatus::false_, reason::validation_failed,
                "has failed: " + find_condition(job.status.conditions, "Failed")->message.str());
  }

  Gate create() {
    const auto& meta = p_.machine.metadata;
    if (meta.deleting()) return waits("isn't run any more");
    auto body = job_from_template(wanted_.job_template.raw, {.name = name_,
                                                             .name_space = meta.name_space.str(),
                                                             .annotations = {{api::annotation::machine, meta.key().str()}},
                                                             .timeout = api::timeout(wanted_),
                                                             .kept = repeated_after,
                                                             .node = p_.in.node->metadata.name.str()});
    if (!body) return refused("can't be created", body.error());
    p_.out.actions.push_back({.operation = reconcile::write::Create{reconcile::Value::raw(std::move(*body)), true},
                              .kind = &reconcile::kind_of<reconcile::Job>,
                              .cluster = p_.in.connection,
                              .name_space = meta.name_space,
                              .name = name_,
                              .why = "check its host before it takes pods"});
    const auto failure = std::ranges::find_if(p_.in.failures, [&](const auto& f) { return f.key.name == name_; });
    return failure == p_.in.failures.end() ? waits("hasn't succeeded yet") : refused("can't be created", failure->error);
  }

  Pass& p_;
  const api::ValidationJob& wanted_;
  const std::string name_, about_;
  std::optional<Gate> shown_;  // what the status says about this Job
};

}  // namespace

Gate validation_by_job(Pass& p, const std::string& check) { return ValidationJobPass(p, check).run(); }

}  // namespace endstate::machine
