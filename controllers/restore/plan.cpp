#include "controllers/restore/plan.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/backup/pods.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/snapshots.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/summary.hpp"
#include "controllers/restore/checks.hpp"
#include "controllers/restore/running_jobs.hpp"

namespace endstate::restore {
namespace {

using cluster::ControlPlanePart, cluster::JobState;
using v1alpha1::RestorePhase;

constexpr std::chrono::seconds restore_poll{5};

bool has_ended(const reconcile::Pod& pod) { return pod.status.phase == "Succeeded" || pod.status.phase == "Failed"; }

class RestorePlanner {
 public:
  explicit RestorePlanner(const RestoreSnapshot& s) : s_(s), restore_(*s.restore), status_(out_.status), id_(id_of(restore_)) {
    status_ = restore_.status;
    status_.observed_generation = restore_.metadata.generation;
    if (status_.phase_time == reconcile::WallTime{}) status_.phase_time = s.now;
    const bool is_same = s.cluster && (status_.cluster_uid.empty() || status_.cluster_uid == s.cluster->metadata.uid);
    // A Cluster that is being deleted waits for its control plane to be started again, but not for ever.
    const bool is_awaited = status_.phase > RestorePhase::filling && !is_over(restore_) && !is_late();
    if (is_same && (!s.cluster->metadata.deleting() || is_awaited)) site_ = cluster::site_of(*s.cluster);
  }

  RestorePlan run() {
    if (!site_)
      give_up();
    else if (is_over(restore_))
      clean();
    else if (!restore_.metadata.deleting() || !turn_back())
      go_on();
    const bool has_jobs = jobs_.remove_others(status_.phase != restore_.status.phase);
    if (restore_.metadata.deleting() && restore_.status.cleaned && !has_jobs) {
      out_.plan.actions.push_back(reconcile::write::remove_finalizer(reconcile::kind_of<v1alpha1::ClusterRestore>, restore_.metadata,
                                                                     restore_finalizer, "nothing of it is left"));
      return std::move(out_);
    }
    report();
    return std::move(out_);
  }

 private:
  void enter(RestorePhase phase, const std::string& message = {}) {
    status_.phase = phase;
    status_.phase_time = s_.now;
    status_.message = cut(message, 1024);
    out_.plan.events.push_back({.warning = phase == RestorePhase::failed,
                                .reason = phase == RestorePhase::failed ? v1alpha1::reason::restore_failed : v1alpha1::reason::restoring,
                                .action = "Restore",
                                .note = std::string(reconcile::name_of(phase)) + (message.empty() ? "" : ": " + message)});
  }
  bool is_late() const { return s_.now - status_.phase_time >= phase_patience; }
  // `may_fail`: nothing is stopped yet, and what it waits for shouldn't take long.
  void wait(const std::string& message, bool may_fail = false) {
    if (may_fail && is_late()) return enter(RestorePhase::failed, message);
    status_.message = cut(s_.refused.empty() ? message : s_.refused, 1024);
    reconcile::look_again(out_.plan.again, restore_poll);
  }

  void give_up() {
    if (!is_over(restore_))
      enter(RestorePhase::failed, "there is no Cluster " + restore_.spec.cluster_name.str() + ", or it is being deleted");
    status_.cleaned = true;
  }
  // Returns whether the deletion changes the phase.
  bool turn_back() {
    const auto phase = status_.phase;
    if (phase >= RestorePhase::releasing) return false;
    if (phase >= RestorePhase::starting) status_.served = true;
    enter(phase <= RestorePhase::filling    ? RestorePhase::cancelled
          : phase == RestorePhase::stopping ? RestorePhase::resuming
                                            : RestorePhase::stopping_again);
    return true;
  }

  void go_on() {
    switch (status_.phase) {
      case RestorePhase::checking: return check();
      case RestorePhase::filling: return fill();
      case RestorePhase::stopping: return await_stop(RestorePhase::swapping);
      case RestorePhase::swapping: return rename(VolumeWork::swap, RestorePhase::starting);
      case RestorePhase::starting: return await_servers();
      case RestorePhase::awaiting_nodes: return await_nodes();
      case RestorePhase::releasing: return await_all_parts(RestorePhase::succeeded);
      case RestorePhase::stopping_again: return await_stop(RestorePhase::swapping_back);
      case RestorePhase::swapping_back: return swap_back();
      case RestorePhase::filling_again: return fill_again();
      case RestorePhase::swapping_again: return swap_again();
      case RestorePhase::resuming: return await_all_parts(RestorePhase::cancelled);
      default: return;
    }
  }

  // ---- before anything is stopped ----

  void check() {
    if (const auto why = why_refused(s_); !why.empty()) return enter(RestorePhase::failed, why);
    status_.cluster_uid = s_.cluster->metadata.uid;
    const auto* snapshot = named_snapshot(s_);
    status_.data_time = snapshot ? snapshot->time : backup::backup_time(restore_.spec.backup.view()).value_or(reconcile::WallTime{});
    if (const auto missing = what_is_missing(s_); !missing.empty()) {
      if (!is_paused(*s_.cluster)) return wait(missing + "; see the Cluster's conditions", true);
      if (s_.now - status_.phase_time >= std::chrono::minutes(1)) status_.phase_time = s_.now;  // the pause doesn't use up its patience
      return wait("the Cluster is paused, and " + missing);
    }
    const auto* job = jobs_.keep(source_job_name(restore_));
    if (!job) out_.plan.actions.push_back(cluster::create_job(source_job(jobs_.order()), "a restore needs its file"));
    const auto trouble = job ? backup::trouble_of(s_.facts, *job).error : std::string();
    if (job && cluster::state_of(*job) != JobState::running) return enter(RestorePhase::failed, trouble);
    const auto* log = jobs_.ready_source() ? cluster::log_of(s_.facts, *job, "status", out_.plan.queries) : nullptr;
    if (!log) return wait(trouble.empty() ? "the file is being fetched and checked" : trouble, !trouble.empty() || !job);
    if (const auto why = why_unreadable(s_, written_by(*job)); !why.empty()) return enter(RestorePhase::failed, why);
    v1alpha1::EtcdSnapshot figures;
    cluster::take_figures(*log, figures);
    if (figures.revision <= 0) return enter(RestorePhase::failed, "etcdutl names no revision of the file: " + cluster::last_line(*log));
    status_.members = site_->members;
    status_.source_revision = figures.revision;
    status_.revision = s_.now.time_since_epoch().count();
    enter(RestorePhase::filling);
  }
  std::string written_by(const reconcile::Job& source) const {
    const auto* snapshot = named_snapshot(s_);
    if (!snapshot) return backup::report_of(s_.facts, source, "fetch").value_or(backup::StepReport{}).kubernetes_version;
    const auto package = s_.facts.packages.find(snapshot->package_version.view());
    return package == s_.facts.packages.end() ? std::string() : package->second->spec.kubernetes_version.str();
  }

  void fill() {
    jobs_.keep(source_job_name(restore_));
    if (!jobs_.ready_source()) return enter(RestorePhase::failed, "the pod that offers the file is gone");
    if (site_->members != status_.members) return enter(RestorePhase::failed, "etcd has got more members meanwhile: restore it again");
    const auto progress = jobs_.on_each_volume(VolumeWork::fill, false);
    if (progress.failed) return enter(RestorePhase::failed, progress.trouble);
    if (progress.done) return enter(RestorePhase::stopping);
    wait(progress.trouble.empty() ? "each member's volume gets the data, beside what it has" : progress.trouble, !progress.trouble.empty());
  }

  // ---- while the control plane is stopped ----

  const reconcile::Workload* workload(ControlPlanePart part) const { return cluster::find_workload(s_.facts, *site_, part); }
  void await_cluster(const std::string& what) {
    const auto& blocked = s_.cluster->status.blocked_by;
    if (is_paused(*s_.cluster)) return wait("the Cluster is paused");
    wait(blocked ? what + ": " + blocked->kind.str() + " " + blocked->name.str() + ": " + blocked->message.str() : what);
  }
  // A pod that is being deleted may still write, and so may the pod of an earlier Job.
  void await_stop(RestorePhase next) {
    for (const auto part : cluster::all_parts)
      if (const auto* w = workload(part); w && (cluster::replicas_in(*w) > 0 || w->status.observed_generation < w->metadata.generation))
        return await_cluster("the control plane isn't stopped yet");
    for (const auto& pod : s_.facts.pods) {
      const auto& labels = pod->metadata.labels;
      const auto component = labels.get(v1alpha1::label::component);
      const bool matters = component == suffix(ControlPlanePart::etcd) || component == suffix(ControlPlanePart::api_server) ||
                           component == suffix(ControlPlanePart::controller_manager) || labels.get(restore_label) == id_;
      if (matters && !has_ended(*pod)) return wait("the pod " + pod->metadata.name.str() + " hasn't ended yet");
    }
    enter(next);
  }
  void rename(VolumeWork work, RestorePhase next) {
    const auto progress = jobs_.on_each_volume(work, true);
    progress.done ? enter(next) : await_renaming(progress);
  }
  void await_renaming(const VolumeProgress& progress) {
    wait(progress.trouble.empty() ? "the data of each member is being exchanged" : progress.trouble);
  }

  // ---- the way back ----

  void swap_back() {
    if (!status_.served) return rename(VolumeWork::swap_back, RestorePhase::resuming);
    if (const auto progress = jobs_.on_each_volume(VolumeWork::swap_back, true); !progress.done) return await_renaming(progress);
    std::pair<std::int64_t, std::int64_t> highest{0, 0};  // the revision, and the member
    std::string unreadable;
    for (std::int64_t i = 0; i < status_.members; ++i) {
      const auto& job = *cluster::find_job(s_.facts, volume_job_name(restore_, VolumeWork::swap_back, i));
      const auto report = backup::report_of(s_.facts, job, "swap-back");
      if (!report && s_.now >= cluster::ended_at(job) + job_retry) jobs_.drop(job.metadata.name.str());  // its pod is gone
      if (!report) return wait("the Job " + job.metadata.name.str() + " hasn't reported");
      highest = std::max(highest, {report->revision, i});
      if (!report->note.empty()) unreadable = report->note;
    }
    if (highest.first == 0 && (unreadable.empty() || keeps_revision())) return enter(RestorePhase::resuming);
    if (highest.first == 0) return offer_former_revision("the revision of the former data is unknown: " + unreadable);
    status_.source_revision = highest.first;
    status_.source_member = highest.second;
    status_.revision = s_.now.time_since_epoch().count();
    enter(RestorePhase::filling_again);
  }

  void fill_again() {
    if (keeps_revision()) return await_stop(RestorePhase::resuming);
    const auto name = source_job_name(restore_);
    const auto* source = jobs_.keep(name);
    if (!source) out_.plan.actions.push_back(cluster::create_job(source_job(jobs_.order()), "the former data needs a higher revision"));
    if (source && cluster::state_of(*source) != JobState::running) jobs_.drop(name);
    const auto progress = jobs_.ready_source() ? jobs_.on_each_volume(VolumeWork::fill_again, true)
                                               : VolumeProgress{false, false, source ? backup::trouble_of(s_.facts, *source).error : ""};
    if (progress.done) return enter(RestorePhase::swapping_again);
    if (progress.trouble.empty()) return wait("the former data gets a revision that is new to all clients");
    offer_former_revision(progress.trouble);
  }
  bool keeps_revision() const { return restore_.metadata.annotations.has(v1alpha1::annotation::keep_revision); }
  void offer_former_revision(const std::string& trouble) {
    wait(trouble + ". To go on with the former revision, and then restart all clients: kubectl annotate -n " + site_->name_space +
         " clusterrestore " + restore_.metadata.name.str() + " " + std::string(v1alpha1::annotation::keep_revision) + "=true");
  }
  // The source may still have a member's volume on its node.
  void swap_again() {
    if (cluster::find_job(s_.facts, source_job_name(restore_))) return wait("the pod that has offered the data hasn't ended yet");
    rename(VolumeWork::swap_again, RestorePhase::resuming);
  }

  // ---- starting again ----

  void await_servers() {
    for (const auto part : {ControlPlanePart::etcd, ControlPlanePart::api_server}) {
      const auto* w = workload(part);
      const auto needed = part == ControlPlanePart::etcd ? status_.members : 1;
      if (!w || w->status.ready_replicas < needed) return await_cluster(site_->child(suffix(part)) + " isn't ready yet");
    }
    enter(RestorePhase::awaiting_nodes);
  }
  void await_nodes() {
    if (restore_.metadata.annotations.has(v1alpha1::annotation::confirm_nodes)) return enter(RestorePhase::releasing);
    out_.plan.queries.push_back({.id = std::string(node_leases_query),
                                 .cluster = connection_of(*s_.cluster),
                                 .resource = &reconcile::resource_of<reconcile::Lease>,
                                 .name_space = "kube-node-lease",
                                 .max_age = restore_poll - std::chrono::seconds(1),
                                 .items = &reconcile::kind_of<reconcile::Lease>});
    if (!s_.leases) return wait("the operator hasn't reached the API server yet");
    const auto nodes = count_nodes(*s_.leases, restore_);
    if (nodes.is_enough()) return enter(RestorePhase::releasing);
    wait(std::to_string(nodes.back) + " of " + std::to_string(nodes.expected) +
         " nodes are back. To go on without the others: kubectl annotate -n " + site_->name_space + " clusterrestore " +
         restore_.metadata.name.str() + " " + std::string(v1alpha1::annotation::confirm_nodes) + "=true");
  }
  // From there on the cluster loop looks after their pods.
  void await_all_parts(RestorePhase next) {
    for (const auto part : cluster::all_parts)
      if (const auto* w = workload(part); w && cluster::replicas_in(*w) == 0)
        return await_cluster(site_->child(suffix(part)) + " isn't started yet");
    enter(next, next == RestorePhase::succeeded ? "the data that was replaced stays for a day, or until this object is deleted" : "");
  }

  // ---- afterwards ----

  // It gives up if a volume can't be reached, so that a deletion ends.
  void clean() {
    if (status_.cleaned) return;
    const auto& deleted = restore_.metadata.deletion_timestamp;
    const auto due = status_.phase != RestorePhase::succeeded
                         ? status_.phase_time
                         : std::max(status_.phase_time, deleted.value_or(status_.phase_time + former_data_kept));
    reconcile::look_again(out_.plan.again,
                          std::max<std::chrono::milliseconds>(std::chrono::ceil<std::chrono::milliseconds>(due - s_.now), restore_poll));
    const auto still_fills = [&](const auto& pod) {
      return pod->metadata.name.view().starts_with(job_prefix(restore_, VolumeWork::fill)) && !has_ended(*pod);
    };
    if (s_.now < due || (s_.now < due + phase_patience && std::ranges::any_of(s_.facts.pods, still_fills))) return;
    const auto progress = jobs_.on_each_volume(VolumeWork::clean, true);
    if (!progress.done && s_.now < due + phase_patience) return;
    if (!progress.done && progress.trouble.empty() && s_.refused.empty() && !deleted) return;
    status_.cleaned = progress.done;
    if (progress.done && status_.phase == RestorePhase::succeeded) status_.message = {};
    if (!progress.done)
      status_.message = cut("files with " + id_ + " in their names are left in the members' volumes: " + progress.trouble, 1024);
  }

  void report() {
    namespace why = v1alpha1::reason;
    StandingLine line{ObjectStanding::working, why::restoring, status_.message.str()};
    const bool may_take_long = status_.phase <= RestorePhase::filling;
    if (status_.phase == RestorePhase::succeeded)
      line = {ObjectStanding::ready, why::ready, {}};
    else if (status_.phase == RestorePhase::failed)
      line = {ObjectStanding::stalled, why::restore_failed, line.message};
    else if (is_late() && !may_take_long)
      line = {ObjectStanding::stalled, why::restore_stuck, line.message};
    set_summary(status_.conditions, restore_.metadata, line, s_.now);
    out_.plan.status =
        reconcile::new_status(reconcile::kind_of<v1alpha1::ClusterRestore>, restore_.metadata, status_, !(status_ == restore_.status));
  }

  const RestoreSnapshot& s_;
  const v1alpha1::ClusterRestore& restore_;
  RestorePlan out_;
  v1alpha1::ClusterRestoreStatus& status_;
  const std::string id_;
  std::optional<cluster::Site> site_;  // nullopt: the Cluster is gone
  RestoreJobs jobs_{s_, site_, out_.plan};
};

}  // namespace

RestorePlan plan_in_full(const RestoreSnapshot& s) {
  const auto& meta = s.restore->metadata;
  if (meta.has_finalizer(restore_finalizer)) return RestorePlanner(s).run();
  RestorePlan out{.plan = {}, .status = s.restore->status};
  if (!meta.deleting())
    out.plan.actions.push_back(reconcile::write::add_finalizer(reconcile::kind_of<v1alpha1::ClusterRestore>, meta, restore_finalizer,
                                                               "a deletion cancels the restore"));
  return out;
}

}  // namespace endstate::restore
