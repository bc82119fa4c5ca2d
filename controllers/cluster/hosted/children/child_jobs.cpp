#include "controllers/cluster/hosted/children/child_jobs.hpp"

#include "apis/v1alpha1/names.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;

namespace {

Object container(const JobSketch& job, const JobStep& step) {
  auto mounts = Object::array({{{"name", "pki"}, {"mountPath", key_folder}, {"readOnly", true}}});
  if (job.volume) mounts.push_back({{"name", "snapshots"}, {"mountPath", snapshot_folder}});
  if (!job.emptied.empty()) mounts.push_back({{"name", "snapshots"}, {"mountPath", emptied_file}, {"subPath", job.emptied}});
  return {{"name", step.name},
          {"image", step.image.empty() ? job.image : step.image},
          {"imagePullPolicy", "IfNotPresent"},
          {"command", step.command},
          {"resources", {{"requests", {{"cpu", "10m"}, {"memory", "32Mi"}}}}},
          {"volumeMounts", mounts},
          {"terminationMessagePolicy", "FallbackToLogsOnError"},
          {"securityContext", container_security()}};
}

Object containers(const JobSketch& job, const std::vector<JobStep>& steps) {
  auto out = Object::array();
  for (const auto& step : steps) out.push_back(container(job, step));
  return out;
}

Object pod(const Site& s, const JobSketch& job) {
  std::vector<KeyFile> files{{"etcd", "ca.crt", "etcd-ca.crt"}};
  add_pair(files, "apiserver-etcd-client", "etcd-client");
  auto volumes = Object::array({key_volume(s, files)});
  if (job.volume || !job.emptied.empty())
    volumes.push_back({{"name", "snapshots"}, {"persistentVolumeClaim", {{"claimName", s.child("etcd-snapshots")}}}});
  const auto labels = object_of(child_labels(s, job_component));
  Object spec{{"restartPolicy", "Never"},
              {"automountServiceAccountToken", false},
              {"enableServiceLinks", false},
              {"terminationGracePeriodSeconds", 5},
              {"securityContext", pod_security()},
              {"hostAliases", host_aliases(s, s.members)},
              {"containers", containers(job, job.then)},
              {"volumes", volumes}};
  place(s, spec);
  if (!job.first.empty()) spec["initContainers"] = containers(job, job.first);
  return {{"metadata", {{"labels", labels}}}, {"spec", spec}};
}

}  // namespace

ChildObject etcd_job(const Site& s, const JobSketch& job) {
  auto meta = metadata(s, job.name, job_component);
  meta.annotations.set(api::annotation::etcd_operation, job.operation);
  for (const auto& [key, value] : job.annotations) meta.annotations.set(key, value);
  return child(reconcile::kind_of<reconcile::Job>, std::move(meta),
               {{"backoffLimit", job.retries}, {"activeDeadlineSeconds", job.limit.count()}, {"template", pod(s, job)}});
}

// It has no owner, so that garbage collection never deletes snapshots. The teardown of a Cluster with all its data deletes it explicitly.
ChildObject snapshot_claim(const Site& s) {
  Object spec{{"accessModes", {"ReadWriteOnce"}}, {"resources", {{"requests", {{"storage", s.snapshots.size}}}}}};
  if (!s.snapshots.storage_class.empty()) spec["storageClassName"] = s.snapshots.storage_class;
  return child(reconcile::kind_of<reconcile::PersistentVolumeClaim>, metadata(s, s.child("etcd-snapshots"), job_component, false), spec);
}

ChildObject job_policy(const Site& s) {
  const Object to{{"podSelector", {{"matchLabels", selector(s, suffix(ControlPlanePart::etcd))}}}};
  return child(reconcile::kind_of<reconcile::NetworkPolicy>, metadata(s, s.child(job_component), job_component),
               {{"podSelector", {{"matchLabels", selector(s, job_component)}}},
                {"policyTypes", Object::array({"Ingress", "Egress"})},
                {"ingress", Object::array()},
                {"egress", {{{"to", Object::array({to})}, {"ports", Object::array({{{"port", 2379}, {"protocol", "TCP"}}})}}}}});
}

std::vector<std::string> etcdctl(const Site& s, const std::vector<std::int64_t>& members, std::vector<std::string> words) {
  std::string endpoints;
  for (const auto i : members) endpoints += (endpoints.empty() ? "" : ",") + s.client_url(i);
  return etcdctl_at(endpoints, std::move(words));
}
std::vector<std::string> etcdctl_at(const std::string& endpoints, std::vector<std::string> words) {
  std::vector<std::string> out{"etcdctl", "--endpoints=" + endpoints, "--cacert=" + key_path("etcd-ca.crt"),
                               "--cert=" + key_path("etcd-client.crt"), "--key=" + key_path("etcd-client.key")};
  // A new pod's first connections are refused until its node has applied the NetworkPolicies.
  out.emplace_back("--dial-timeout=30s");
  if (words.empty() || !words.front().starts_with("--command-timeout=")) out.emplace_back("--command-timeout=30s");
  for (auto& w : words) out.push_back(std::move(w));
  return out;
}

}  // namespace endstate::cluster
