#include "src/kubectl/jobs/start.hpp"

#include "controllers/cluster/etcd/job_facts.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/installation.hpp"

namespace endstate::kubectl {

using reconcile::Code, reconcile::fail;

Result<backup::JobOptions> job_options(Client& client) {
  const auto deployment = get_operator(client);
  if (!deployment) return fail(deployment.error());
  const auto given = [&](std::string_view flag) { return operator_argument(*deployment, flag).value_or(""); };
  if (given("--job-image=").empty()) return fail(Code::invalid, "install endstate's chart in this cluster first");
  return backup::JobOptions{given("--job-image="), given("--job-pod="), given("--etcdutl-repository=")};
}

Result<v1alpha1::Components> components_for(const v1alpha1::Cluster& cluster, const v1alpha1::ClusterPackageVersion* package,
                                            const v1alpha1::BackupTarget& target) {
  if (package) return package->spec.components;
  const auto* subject = backup::find_subject(target, cluster.metadata.key().str());
  if (!subject || subject->etcd_image.empty())
    return fail(Code::invalid, "its images aren't known before its next backup: kubectl endstate backup now");
  v1alpha1::Components out;
  out.etcd.image = subject->etcd_image;
  out.kube_api_server.image = subject->api_server_image;
  return out;
}

Json job_manifest(const cluster::ChildObject& job) {
  auto out = Json::parse(reconcile::encode(job));
  out.update({{"apiVersion", "batch/v1"}, {"kind", "Job"}});
  return out;
}

Result<void> delete_job(Client& client, const std::string& name) {
  return delete_object(client, reconcile::resource_of<reconcile::Job>, std::string(v1alpha1::system_namespace), name);
}

Result<backup::StepReport> await_job(Client& client, const std::string& name, std::string_view last, reconcile::MonoTime end,
                                     const std::function<bool(const reconcile::Pod&)>& is_enough) {
  for (const auto began = client.mono();; client.sleep(std::chrono::seconds(1))) {
    const auto job = client.get<reconcile::Job>(v1alpha1::system_namespace, name);
    auto pods = job ? client.list<reconcile::Pod>(v1alpha1::system_namespace,
                                                  reconcile::encode_query({{"labelSelector", "batch.kubernetes.io/job-name=" + name}}))
                    : fail(job.error());
    if (!pods) return fail(pods.error());
    cluster::HostedFacts facts;
    facts.pods = std::move(*pods);
    const auto state = cluster::state_of(**job);
    if (state == cluster::JobState::failed) return fail(Code::invalid, backup::trouble_of(facts, **job).error);
    const auto* pod = cluster::pod_of(facts, **job);
    if (state == cluster::JobState::complete || (is_enough && pod && pod->status.phase == "Running" && is_enough(*pod)))
      return backup::report_of(facts, **job, last).value_or(backup::StepReport{});
    if (backup::is_stuck(facts, **job) && client.mono() >= std::min(end, began + backup::longest_start))
      return fail(Code::invalid, backup::why_stuck(facts, **job));
    if (client.mono() >= end) return fail(Code::cancelled, "its Job isn't ready yet (--timeout)");
  }
}

}  // namespace endstate::kubectl
