#include "controllers/rehearsal/loop/observe.hpp"

#include "controllers/backup/loop/loop.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/rehearsal/loop/kubeadm_config.hpp"
#include "controllers/rehearsal/plan.hpp"

namespace endstate::rehearsal {
namespace {

constexpr std::chrono::seconds members_age{30};

void read_jobs(const reconcile::Snapshot& given, const v1alpha1::Cluster& cluster, RehearsalFacts& out) {
  out.are_known = is_fresh<reconcile::Job, reconcile::Pod, v1alpha1::BackupTarget>(given.view);
  out.jobs.jobs = given.view.list<reconcile::Job>("", v1alpha1::system_namespace);
  out.jobs.pods = given.view.list<reconcile::Pod>("", v1alpha1::system_namespace);
  std::erase_if(out.jobs.jobs, [label = label_of(cluster)](const auto& job) { return job->metadata.labels.get(rehearsal_label) != label; });
  for (const auto& [id, fact] : given.memory.facts) {
    if (id == members_query && given.now.mono - fact.at < members_age) out.members = fact.body;
    if (id == kubeadm_query && given.now.mono - fact.at < members_age) out.etcd_tag = etcd_tag_in(fact.body);
    if (fact.body && id.starts_with("log/")) out.jobs.logs[id] = *fact.body;
  }
  if (auto refused = backup::refused_job(given.memory); refused.find("rehearsal-") != std::string::npos) out.refused = std::move(refused);
}

}  // namespace

cluster::ObserveRehearsal observer(backup::JobOptions options) {
  return [options = std::move(options)](const reconcile::Snapshot& given, const v1alpha1::Cluster& cluster) -> cluster::PlanRehearsal {
    RehearsalFacts facts{.options = options};
    if (!options.image.empty() && cluster.status.control_plane.rehearsal) read_jobs(given, cluster, facts);
    return [facts = std::move(facts)](const cluster::ClusterSnapshot& s, v1alpha1::ControlPlaneStatus& status, reconcile::Plan& plan) {
      follow_rehearsal(s, facts, status, plan);
    };
  };
}

}  // namespace endstate::rehearsal
