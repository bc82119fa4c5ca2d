#include "controllers/host/installation.hpp"

#include <algorithm>
#include <charconv>
#include <format>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/reasons/installation.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/twins.hpp"
#include "controllers/enrolment/token_life.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::host {
namespace {

const reconcile::Condition* installation_of(const v1alpha1::Host& host) {
  return reconcile::find_condition(host.status.conditions, v1alpha1::condition::installing);
}

struct InstallerLimits {
  std::int64_t at_once = 0;  // 0: none may begin
  std::chrono::seconds each{3600};
  std::string problem{};
};

InstallerLimits limits_of_installer(const enrolment::InstallerFacts& facts) {
  if (!facts.cron_job) return {};
  if (!*facts.cron_job) return {.problem = "its CronJob can't be read: " + facts.cron_job->error().message};
  constexpr int deepest = 64;
  const auto cron_job = reconcile::parse_untrusted(**facts.cron_job, deepest);
  InstallerLimits out{.at_once = usual_installing};
  if (const auto& own = reconcile::value_at(cron_job, "/spec/jobTemplate/spec/activeDeadlineSeconds"); own.is_number_integer())
    out.each = std::min(std::chrono::seconds(own.get<std::int64_t>()), enrolment::longest_token_life);
  const auto text = reconcile::text_at(reconcile::value_at(cron_job, "/metadata/annotations"), v1alpha1::annotation::max_installing);
  if (text.empty()) return out;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out.at_once);
  if (error == std::errc() && end == text.data() + text.size() && out.at_once >= 1 && out.at_once <= most_installing) return out;
  out.at_once = 0;
  out.problem =
      std::format("its CronJob's annotation {} must be a number from 1 to {}", v1alpha1::annotation::max_installing, most_installing);
  return out;
}

class InstallationPlanner {
 public:
  explicit InstallationPlanner(const InstallationSnapshot& s) : s_(s) {}

  reconcile::Plan run() {
    const auto& first = s_.hosts.front();
    limits_ = limits_of_installer(first.facts);
    taken_ = std::ranges::count_if(s_.hosts, [](const HostToInstall& h) {
      const auto* shown = installation_of(*h.host);
      const bool has_failed = shown != nullptr && shown->status == Status::false_ && h.obstacle.empty() && !is_in_maintenance(*h.host);
      return has_failed || (shown != nullptr && shown->status == Status::true_);
    });
    for (const auto& one : s_.hosts) plan(one);
    if (is_at_work_ && first.host->spec.installer_ref) out_.queries.push_back(enrolment::installer_template_query(*first.host));
    if (is_at_work_) out_.again = enrolment::installer_look;
    return std::move(out_);
  }

 private:
  using Status = reconcile::ConditionStatus;

  // One write to a Host in a pass, because each changes its version. The request goes only when the status has it.
  void plan(const HostToInstall& one) {
    const auto& host = *one.host;
    const auto* shown = installation_of(host);
    const auto& annotations = host.metadata.annotations;
    if (annotations.get(v1alpha1::annotation::install) == host.metadata.uid.view()) {
      if (shown == nullptr || shown->status == Status::false_) return wait(host, "it is requested");
      if (shown->status == Status::unknown) ++taken_;  // a repeated request doesn't lose its place to a later Host
      return out_.actions.push_back(reconcile::write::annotate(reconcile::kind_of<v1alpha1::Host>, host.metadata,
                                                               v1alpha1::annotation::install, {}, "its status has the request"));
    }
    if (reconcile::is_true(host.status.conditions, v1alpha1::condition::enrolled)) return show(host, {}, {}, {});
    if (shown->status == Status::false_) return end_token(one);
    is_at_work_ = true;
    if (shown->status == Status::true_) return follow(one, *shown);
    if (!one.obstacle.empty()) return fail(host, "nothing was done: " + one.obstacle);
    if (is_in_maintenance(host)) return wait(host, "the Host is in maintenance");
    if (!limits_.problem.empty()) return wait(host, limits_.problem);
    if (limits_.at_once == 0) return;
    if (taken_ >= limits_.at_once)
      return wait(host, std::format("its installer takes {} Hosts at once, with those that have failed", limits_.at_once));
    ++taken_;
    show(host, Status::true_, v1alpha1::reason::installing, "its Job is being created");
  }

  void follow(const HostToInstall& one, const reconcile::Condition& shown) {
    const auto job = installation_job_name(*one.host);
    const enrolment::InstallerRun run{.host = *one.host, .facts = one.facts, .id = job, .job = job};
    const auto runs = "Job " + job + " installs it";
    const bool was_seen = shown.message == runs;
    const auto left = std::chrono::ceil<std::chrono::seconds>(shown.last_transition_time + limits_.each - s_.now);
    out_.queries.push_back(enrolment::installer_job_query(run.host, job));
    auto failure = installer_failure(run, was_seen, s_.failures);
    if (!failure && !was_seen && one.facts.lacks_job() && !one.obstacle.empty()) failure = "nothing was done: " + one.obstacle;
    if (!failure && one.facts.cron_job && left <= left.zero())
      failure = std::format("it hasn't enrolled within {} after the start of Job {}", reconcile::format_duration(limits_.each), job);
    if (failure) return fail(run.host, *failure);
    if (one.facts.has_job()) return show(run.host, Status::true_, v1alpha1::reason::installing, runs);
    if (auto next = was_seen ? std::nullopt : next_of_installer(run, left)) out_.actions.push_back(std::move(*next));
  }

  void end_token(const HostToInstall& one) {
    const auto request = one.facts.token_request.str();
    if (!request.starts_with("install-") || one.host->metadata.annotations.has(v1alpha1::enrolment::wanted)) return;
    out_.actions.push_back(enrolment::withdraw_installer_token({*one.host, one.facts, request.substr(0, request.find(';')), {}}));
  }
  void wait(const v1alpha1::Host& host, const std::string& why) {
    show(host, Status::unknown, v1alpha1::reason::waiting_for_installer, why);
  }
  void fail(const v1alpha1::Host& host, const std::string& why) { show(host, Status::false_, v1alpha1::reason::installer_failed, why); }
  // An empty reason ends the condition.
  void show(const v1alpha1::Host& host, Status status, std::string_view why, std::string_view message) {
    auto conditions = host.status.conditions;
    if (why.empty())
      std::erase_if(conditions, [](const auto& c) { return c.type == v1alpha1::condition::installing; });
    else
      reconcile::set_condition(
          conditions, {.type = v1alpha1::condition::installing, .status = status, .reason = why, .message = cut(message, 1000)}, s_.now);
    if (conditions == host.status.conditions) return;
    auto changes = reconcile::MergePatch().set({"status", "phase"}, host.status.phase).set({"status", "conditions"}, std::move(conditions));
    out_.actions.push_back(reconcile::write::on(reconcile::kind_of<v1alpha1::Host>, host.metadata,
                                                reconcile::write::Patch{std::move(changes), "status"}, "report its installation"));
  }

  const InstallationSnapshot& s_;
  InstallerLimits limits_;
  std::int64_t taken_ = 0;
  bool is_at_work_ = false;
  reconcile::Plan out_;
};

}  // namespace

bool is_being_installed(const v1alpha1::Host& host) {
  return installation_of(host) != nullptr ||
         (!host.metadata.uid.empty() && host.metadata.annotations.get(v1alpha1::annotation::install) == host.metadata.uid.view());
}

std::string why_not_installable(const v1alpha1::Host& host, const std::vector<reconcile::Ref<v1alpha1::Host>>& twins) {
  if (is_established(host) || host.status.identity || host.status.phase != v1alpha1::HostPhase::registered)
    return "the Host has had an agent. Only a repair installs such a server again";
  for (const auto& twin : twins)
    if (twin->metadata.uid != host.metadata.uid) return twin_for_readers_of(host, *twin) + " has the same address";
  if (host.metadata.deleting()) return "the Host is being deleted";
  return host.spec.installer_ref ? "" : "the Host has no spec.installerRef";
}

std::string installation_job_name(const v1alpha1::Host& host) {
  const auto* shown = installation_of(host);
  if (shown == nullptr || shown->status != reconcile::ConditionStatus::true_) return {};
  return "install-" + reconcile::hash_of(host.metadata.uid.str() + reconcile::format_rfc3339(shown->last_transition_time));
}

reconcile::Plan plan_installations(const InstallationSnapshot& snapshot) { return InstallationPlanner(snapshot).run(); }

}  // namespace endstate::host
