#include "controllers/backup/plan.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "controllers/backup/pods.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/backups.hpp"
#include "controllers/model/summary.hpp"

namespace endstate::backup {
namespace {

namespace api = v1alpha1;
using api::BackupSubject;
using cluster::JobState;
using reconcile::WallTime;
using namespace std::chrono_literals;

class BackupPlanner {
 public:
  explicit BackupPlanner(const BackupSnapshot& s) : s_(s), target_(*s.target) { out_.status = target_.status; }

  BackupPlan run() {
    auto& status = out_.status;
    status.observed_generation = target_.metadata.generation;
    if (const auto asked = cut(target_.metadata.annotations.get(api::annotation::drill_now), 64); status.drill_request.view() != asked) {
      status.drill_request = asked;
      status.drill_request_time = s_.now;
    }
    status.subjects = {subject_now(std::string(api::state_subject), {}, mark_of_state(target_, s_.clusters))};
    for (const auto& c : s_.clusters)
      if (takes_etcd(target_, *c)) {
        status.subjects.push_back(subject_now(c->metadata.key().str(), api::identity_of(c->metadata), mark_of_cluster(target_, *c)));
        clusters_[c->metadata.key().str()] = c.get();
      }
    for (const auto& job : s_.facts.jobs)
      if (const auto* owner = job->metadata.controller(); owner && owner->uid == target_.metadata.uid) follow(*job);
    if (!target_.metadata.annotations.has(api::annotation::paused)) begin_jobs();
    stand_down();
    summarize();
    out_.plan.status = reconcile::new_status(reconcile::kind_of<api::BackupTarget>, target_.metadata, status, !(status == target_.status));
    return std::move(out_);
  }

 private:
  // A Job that began in the same second may have missed the change, so that counts from the next one.
  BackupSubject subject_now(const std::string& name, const reconcile::Text& identity, const std::string& mark) const {
    const auto* before = find_subject(target_, name);
    auto out = before && before->identity == identity ? *before : BackupSubject{.name = name, .identity = identity, .start_time = s_.now};
    if (out.mark.view() != mark) out.change_time = s_.now + 1s;
    out.mark = mark;
    return out;
  }
  // Returns whether that time has come.
  bool wake_at(WallTime time) {
    if (time > s_.now) reconcile::look_again(out_.plan.again, std::chrono::ceil<std::chrono::milliseconds>(time - s_.now));
    return time <= s_.now;
  }

  // ---- Jobs that exist ----

  void follow(const reconcile::Job& job) {
    const bool is_drill = job.metadata.name == drill_job_name(target_);
    if (!is_drill) ++running_;
    if (job.metadata.deleting()) return;
    const auto& notes = job.metadata.annotations;
    const auto subject = std::ranges::find_if(out_.status.subjects, [&](const BackupSubject& one) {
      return one.name == notes.get(subject_note) && one.identity == notes.get(identity_note);
    });
    if (subject == out_.status.subjects.end()) return out_.plan.actions.push_back(cluster::remove_job(job, "its Cluster isn't backed up"));
    const auto before = *subject;  // NOLINT(performance-unnecessary-copy-initialization): the subject is changed below
    const auto trouble = trouble_of(s_.facts, job);
    const auto began = job.metadata.creation_timestamp.value_or(s_.now);
    const bool runs = cluster::state_of(job) == JobState::running;
    const bool cannot_start = is_stuck(s_.facts, job) && wake_at(began + longest_start);
    if (runs && !cannot_start) return;
    if (cannot_start)
      fail(*subject, is_drill, {.error = why_stuck(s_.facts, job)}, began + longest_start);
    else if (!trouble.error.empty())
      fail(*subject, is_drill, trouble, cluster::ended_at(job));
    else
      succeed(*subject, is_drill, job);
    if (*subject == before) out_.plan.actions.push_back(cluster::remove_job(job, "the status has its result"));
  }

  void fail(BackupSubject& subject, bool is_drill, const StepReport& report, WallTime time) {
    auto& failure = is_drill ? subject.drill_failure : subject.backup_failure;
    if (failure && failure->time == time) return;
    const auto reason = report.reason == api::reason::bucket_taken_over ? api::reason::bucket_taken_over
                        : is_drill                                      ? api::reason::drill_failed
                                                                        : api::reason::backup_failed;
    const auto message = (is_drill ? "a drill has failed: " : "a backup has failed: ") + report.error;
    failure = api::BackupFailure{.reason = reason, .message = cut(message, 640), .time = time};
    out_.plan.events.push_back(
        {.warning = true, .reason = reason, .action = is_drill ? "Drill" : "Backup", .note = subject.name.str() + ": " + message});
  }

  void succeed(BackupSubject& subject, bool is_drill, const reconcile::Job& job) const {
    const auto name = job.metadata.annotations.get(backup_note);
    auto& stored = is_drill ? subject.proven : subject.latest;
    (is_drill ? subject.drill_failure : subject.backup_failure).reset();
    if (stored && stored->name.view() >= name) return;
    const auto report = report_of(s_.facts, job, is_drill ? "drill" : "upload");
    stored = api::StoredBackup{.name = name,
                               .time = backup_time(name).value_or(WallTime{}),
                               .bytes = report ? report->bytes : 0,
                               .package_version = job.metadata.annotations.get(api::annotation::package_version)};
    if (is_drill) {
      subject.proven_time = cluster::ended_at(job);
      return;
    }
    if (report) subject.note = report->note;
    subject.etcd_image = cut(job.metadata.annotations.get(etcd_image_note), 512);
    subject.api_server_image = cut(job.metadata.annotations.get(api_server_image_note), 512);
    if (const auto oldest = report ? backup_time(report->oldest) : std::nullopt) subject.oldest_time = *oldest;
    if (subject.oldest_time == WallTime{}) subject.oldest_time = stored->time;
  }

  // ---- Jobs that are due ----

  WallTime backup_due(const BackupSubject& subject) const {
    const auto& failure = subject.backup_failure;
    if (failure && failure->time >= subject.change_time) return failure->time + backup_retry;
    if (!subject.latest || subject.latest->time < subject.change_time) return subject.change_time;
    return subject.latest->time + interval(target_.spec, subject.name.view());
  }
  std::optional<WallTime> drill_due(const BackupSubject& subject) const {
    if (!subject.latest || (subject.proven && subject.proven->name == subject.latest->name)) return std::nullopt;
    const auto asked = out_.status.drill_request_time;
    if (const auto& failure = subject.drill_failure) return failure->time < asked ? asked : failure->time + drill_retry;
    if (!subject.proven) return subject.latest->time;
    // A request is for the backups that existed then.
    return subject.latest->time <= asked ? asked : subject.proven_time + drill_interval(target_.spec);
  }

  // Those that have waited longest come first, so a subject whose Jobs fail starves no other.
  void begin_jobs() {
    std::multimap<WallTime, BackupSubject*> backups, drills;
    for (auto& subject : out_.status.subjects) {
      if (s_.restoring.contains(subject.name.str())) continue;
      if (!cluster::find_job(s_.facts, backup_job_name(target_, subject.name.view())) && wake_at(backup_due(subject)))
        backups.emplace(backup_due(subject), &subject);
      if (const auto due = drill_due(subject); due && wake_at(*due)) drills.emplace(*due, &subject);
    }
    for (const auto& [due, subject] : backups)
      if (running_ < backups_at_once) begin_backup(*subject);
    if (!drills.empty() && !cluster::find_job(s_.facts, drill_job_name(target_))) begin_drill(*drills.begin()->second);
  }

  // Returns nullopt while the Cluster's images are unknown. If they can't be known, that is recorded as a failure.
  std::optional<JobOrder> order_for(BackupSubject& subject, bool is_drill) {
    JobOrder order{.options = s_.options,
                   .target = target_,
                   .subject = subject,
                   .backup = is_drill ? subject.latest->name.str() : backup_name(s_.now)};
    const auto found = clusters_.find(subject.name.str());
    if (found == clusters_.end()) return order;
    order.cluster = found->second;
    if (order.cluster->spec.control_plane.type == api::ControlPlaneType::machines) {
      const auto* pods = static_pods_of(*order.cluster, subject, is_drill);
      order.package = pods ? &pods->package : nullptr;
      return pods ? std::optional(order) : std::nullopt;
    }
    const auto& present = order.cluster->status.control_plane.package_version;
    for (const auto& name : {present, is_drill ? subject.latest->package_version : present})
      if (const auto package = s_.facts.packages.find(name.view()); package != s_.facts.packages.end())
        order.package = package->second.get();
    if (order.package) return order;
    fail(subject, is_drill, {.error = "there is no ClusterPackageVersion " + present.str()}, s_.now);
    return std::nullopt;
  }
  const StaticPods* static_pods_of(const api::Cluster& cluster, BackupSubject& subject, bool is_drill) {
    auto& queries = out_.plan.queries;
    const auto answer = s_.static_pods.find(subject.name.str());
    if (answer == s_.static_pods.end()) {
      const bool is_asked = std::ranges::count(queries, subject.name.str(), &reconcile::Query::id) > 0;
      if (!is_asked && (is_drill || queries.size() < backups_at_once)) queries.push_back(static_pods_query(cluster));
      wake_at(s_.now + 1s);
      return nullptr;
    }
    if (!answer->second) fail(subject, is_drill, {.error = answer->second.error().message}, s_.now);
    return answer->second ? &*answer->second : nullptr;
  }
  const ReadyMember* member_of(const BackupSubject& subject) const {
    if (const auto pods = s_.static_pods.find(subject.name.str()); pods != s_.static_pods.end() && pods->second)
      return &pods->second->member;
    const auto member = s_.members.find(subject.name.str());
    return member == s_.members.end() ? nullptr : &member->second;
  }
  void begin_backup(BackupSubject& subject) {
    const auto order = order_for(subject, false);
    if (!order) return;
    const auto* member = member_of(subject);
    if (order->cluster && !member) return fail(subject, false, {.error = "no member of etcd is ready"}, s_.now);
    ++running_;
    out_.plan.actions.push_back(
        cluster::create_job(backup_job(*order, member ? *member : ReadyMember{}), "a backup of " + subject.name.str() + " is due"));
  }
  void begin_drill(BackupSubject& subject) {
    if (const auto order = order_for(subject, true))
      out_.plan.actions.push_back(cluster::create_job(drill_job(*order), "a drill of " + subject.name.str() + " is due"));
  }

  // ---- the whole target ----

  // Another meta cluster was restored from this one's backups, and manages the same hosts.
  void stand_down() {
    const auto& failure = out_.status.subjects.front().backup_failure;
    if (!failure || failure->reason != api::reason::bucket_taken_over) return;
    for (const auto& c : s_.clusters)
      if (!is_paused(*c))
        out_.plan.actions.push_back(reconcile::write::annotate(reconcile::kind_of<api::Cluster>, c->metadata, api::annotation::paused,
                                                               api::reason::bucket_taken_over, "another meta cluster manages it"));
  }

  void summarize() {
    auto& status = out_.status;
    ProofLine worst{true, api::reason::ready, {}};
    const auto weight = [](const ProofLine& line) { return line.holds ? 0 : line.reason == api::reason::backup_pending ? 1 : 2; };
    status.proven_backup_time = s_.now;
    for (const auto& subject : status.subjects) {
      wake_at(overdue_at(target_, subject));
      const auto proven = subject.proven ? subject.proven->time : WallTime{};
      auto line = proof_of(target_, subject, s_.now);
      if (weight(line) > weight(worst) || (worst.holds && proven <= status.proven_backup_time)) worst = std::move(line);
      status.proven_backup_time = std::min(status.proven_backup_time, proven);
    }
    if (!s_.refused.empty()) worst = {false, api::reason::backup_failed, s_.refused};
    const auto state = weight(worst) == 0 ? ObjectStanding::ready : weight(worst) == 1 ? ObjectStanding::working : ObjectStanding::stalled;
    set_summary(status.conditions, target_.metadata, {state, worst.reason, worst.message}, s_.now);
    auto proof = *reconcile::find_condition(status.conditions, api::condition::ready);
    proof.type = api::condition::backup_proven;
    reconcile::set_condition(status.conditions, std::move(proof), s_.now);
  }

  const BackupSnapshot& s_;
  const api::BackupTarget& target_;
  std::map<std::string, const api::Cluster*> clusters_;  // by subject
  std::size_t running_ = 0;                              // backups
  BackupPlan out_;
};

}  // namespace

BackupPlan plan_in_full(const BackupSnapshot& snapshot) {
  return snapshot.target->metadata.deleting() ? BackupPlan{} : BackupPlanner(snapshot).run();
}

}  // namespace endstate::backup
