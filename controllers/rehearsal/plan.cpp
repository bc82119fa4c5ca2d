#include "controllers/rehearsal/plan.hpp"

#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/backup/jobs.hpp"
#include "controllers/backup/pods.hpp"
#include "controllers/backup/static_pods.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/image_tag.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/etcd_versions.hpp"
#include "controllers/model/rehearsal.hpp"
#include "controllers/rehearsal/job.hpp"

namespace endstate::rehearsal {
namespace {

using v1alpha1::RehearsalResult;

constexpr std::chrono::seconds rehearsal_poll{2}, log_patience{20};

// Returns the step in which a program has refused its flags, or null.
const reconcile::ContainerStatus* refusing_step(const reconcile::Pod* pod) {
  if (!pod) return nullptr;
  for (const auto& c : pod->status.init_container_statuses)
    if (c.name.view().starts_with(flags_step) && c.state.terminated && c.state.terminated->exit_code != 0) return &c;
  return nullptr;
}

// The programs print their usage, too, before or after the cause.
std::string cause_in(std::string_view said) {
  for (const std::string_view start : {"err=", "Error: ", "flag provided but", "invalid value"})
    if (const auto at = said.rfind(start); at != std::string_view::npos) {
      said.remove_prefix(at + (start.ends_with('=') || start.ends_with(' ') ? start.size() : 0));
      return std::string(said.substr(0, said.find('\n')));
    }
  return cluster::last_line(said);
}

// The copy keeps the members' present etcd, so kubeadm's step is checked here.
std::string why_etcd_stays(const NextVersion& next, const reconcile::Result<std::string>& configured) {
  if (!configured) return "etcd's next version isn't known: " + configured.error().message;
  auto version = *configured;
  if (const auto kubernetes = cluster::minor_of(next.kubernetes); kubernetes && version.empty())
    version = cluster::etcd_of_kubeadm(*kubernetes);
  const auto& etcd = next.programs.at("etcd");
  const auto removed = std::ranges::find_if(etcd.flags, [](const std::string& flag) { return flag.starts_with("--experimental-"); });
  auto why = cluster::why_no_etcd_step(cluster::tag_of_image(etcd.image), version);
  if (!why.empty() || removed == etcd.flags.end() || cluster::minor_of(version) < cluster::Minor{3, 7}) return why;
  return "etcd " + version + " has no flag " + removed->substr(0, removed->find('=')) + ": remove that, or keep etcd's version";
}

class RehearsalPlanner {
 public:
  RehearsalPlanner(const cluster::ClusterSnapshot& s, const RehearsalFacts& own, v1alpha1::ControlPlaneStatus& status,
                   reconcile::Plan& plan)
      : cluster_(*s.cluster), facts_(s.hosted), jobs_(own.jobs), own_(own), now_(s.now), status_(status), plan_(plan) {}

  void run() {
    const auto& stored = cluster_.status.control_plane.rehearsal;
    const bool runs = stored && stored->result == RehearsalResult::running && status_.rehearsal == stored;
    if (!status_.rehearsal || status_.rehearsal->result != RehearsalResult::running) take_request();
    if (status_.rehearsal && status_.rehearsal->result == RehearsalResult::running) reconcile::look_again(plan_.again, rehearsal_poll);
    if (!own_.are_known) return;
    for (const auto& job : jobs_.jobs)
      if (!job->metadata.deleting() && !(runs && job->metadata.name == job_name(cluster_, *stored)))
        plan_.actions.push_back(cluster::remove_job(*job, "the status has the result of its rehearsal"));
    if (!runs) return;
    const auto* job = cluster::find_job(jobs_, job_name(cluster_, *stored));
    job ? follow(*job) : begin();
  }

 private:
  void take_request() {
    const auto asked = cut(cluster_.metadata.annotations.get(v1alpha1::annotation::rehearse), 320);
    if (asked.empty() || (status_.rehearsal && status_.rehearsal->request.view() == asked)) return;
    ask_for(cluster_, asked.substr(0, asked.find(' ')), now_, status_);
    status_.rehearsal->request = asked;
  }

  void end(RehearsalResult result, const std::string& message) {
    auto& rehearsal = *status_.rehearsal;
    rehearsal.result = result;
    rehearsal.message = cut(message, 1024);
    rehearsal.end_time = now_;
    if (result == RehearsalResult::failed)
      plan_.events.push_back({.warning = true,
                              .reason = v1alpha1::reason::rehearsal_failed,
                              .action = "Rehearse",
                              .note = rehearsal.version.str() + ": " + rehearsal.message.str()});
  }

  void begin() {
    const auto& rehearsal = *status_.rehearsal;
    const auto type = cluster_.spec.control_plane.type;
    if (type == v1alpha1::ControlPlaneType::external) return end(RehearsalResult::failed, "endstate doesn't run this control plane");
    if (own_.options.image.empty()) return end(RehearsalResult::skipped, "nothing was checked: the operator has no --job-image");
    if (!own_.refused.empty()) return end(RehearsalResult::failed, "its Job can't be created: " + own_.refused);
    if (type == v1alpha1::ControlPlaneType::machines && !(own_.members && own_.etcd_tag)) {  // a plan loses what it doesn't ask for
      plan_.queries.push_back(backup::static_pods_query(cluster_));
      plan_.queries.back().id = members_query;
      plan_.queries.push_back({.id = std::string(kubeadm_query),
                               .cluster = connection_of(cluster_),
                               .resource = &reconcile::resource_of<reconcile::ConfigMap>,
                               .name_space = "kube-system",
                               .name = "kubeadm-config"});
      return;
    }
    const auto next = type == v1alpha1::ControlPlaneType::hosted ? next_of_hosted(cluster_, facts_, rehearsal.version.str())
                                                                 : next_of_members(*own_.members, rehearsal.version.str());
    if (!next) return end(RehearsalResult::failed, next.error().message);
    if (const auto why = type == v1alpha1::ControlPlaneType::machines ? why_etcd_stays(*next, *own_.etcd_tag) : ""; !why.empty())
      return end(RehearsalResult::failed,
                 why + ". kubeadm takes etcd's version from etcd.local.imageTag in the ConfigMap kube-system/kubeadm-config");
    plan_.actions.push_back(cluster::create_job(rehearsal_job(cluster_, own_.options, facts_.backups, *next), "an upgrade is rehearsed"));
  }

  void follow(const reconcile::Job& job) {
    const auto state = cluster::state_of(job);
    if (backup::is_stuck(jobs_, job) && now_ >= job.metadata.creation_timestamp.value_or(now_) + backup::longest_start)
      end(RehearsalResult::failed, backup::why_stuck(jobs_, job));
    else if (state == cluster::JobState::running)
      return;
    else if (state == cluster::JobState::complete)
      end(RehearsalResult::passed, backup::report_of(jobs_, job, "rehearse").value_or(backup::StepReport{}).note);
    else if (const auto* step = refusing_step(cluster::pod_of(jobs_, job)))
      blame_flags(job, *step);
    else
      end(RehearsalResult::failed, backup::trouble_of(jobs_, job).error);
    if (status_.rehearsal->result != RehearsalResult::running)
      status_.rehearsal->backup = job.metadata.annotations.get(backup::backup_note);
  }
  // The pod's status has only the beginning of a long message.
  void blame_flags(const reconcile::Job& job, const reconcile::ContainerStatus& step) {
    const auto* log = cluster::log_of(jobs_, job, step.name.view(), plan_.queries);
    if (!log && now_ < cluster::ended_at(job) + log_patience) return;
    end(RehearsalResult::failed, step.name.str().substr(flags_step.size()) + " doesn't accept the cluster's flags: " +
                                     cause_in(log ? std::string_view(*log) : step.state.terminated->message.view()));
  }

  const v1alpha1::Cluster& cluster_;
  const cluster::HostedFacts &facts_, &jobs_;
  const RehearsalFacts& own_;
  const reconcile::WallTime now_;
  v1alpha1::ControlPlaneStatus& status_;
  reconcile::Plan& plan_;
};

}  // namespace

void follow_rehearsal(const cluster::ClusterSnapshot& s, const RehearsalFacts& facts, v1alpha1::ControlPlaneStatus& status,
                      reconcile::Plan& plan) {
  if (status.rehearsal || s.cluster->metadata.annotations.has(v1alpha1::annotation::rehearse))
    RehearsalPlanner(s, facts, status, plan).run();
}

}  // namespace endstate::rehearsal
