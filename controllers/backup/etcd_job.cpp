#include "controllers/backup/etcd_job.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/backup/pods.hpp"

namespace endstate::backup {

cluster::ChildObject member_etcd_job(const JobOptions& options, const v1alpha1::Cluster& cluster, const cluster::JobSketch& sketch,
                                     const std::string& url) {
  const auto container = [&](const cluster::JobStep& step) { return program_step(step.name, sketch.image, step.command); };
  auto first = Object::array({reading_step(options, "member-keys", {"--subject=" + cluster.metadata.key().str(), "--url=" + url})});
  for (const auto& step : sketch.first) first.push_back(container(step));
  auto metadata = system_metadata(sketch.name);
  metadata.annotations.set(v1alpha1::annotation::etcd_operation, sketch.operation);
  return job_with(std::move(metadata), system_pod(options, first, container(sketch.then.front())), sketch.limit + longest_start);
}

}  // namespace endstate::backup
