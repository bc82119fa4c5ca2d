#include "controllers/backup/jobs.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/backup/pods.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::backup {
namespace {

std::vector<std::string> words_for(const JobOrder& o) {
  return {"--target=" + o.target.metadata.name.str(), "--subject=" + o.subject.name.str(), "--backup=" + o.backup};
}

reconcile::ObjectMeta metadata_for(const JobOrder& o, const std::string& name) {
  auto out = system_metadata(name);
  out.annotations.set(subject_note, o.subject.name);
  out.annotations.set(identity_note, o.subject.identity);
  out.annotations.set(backup_note, o.backup);
  if (o.package && !o.package->metadata.name.empty()) out.annotations.set(v1alpha1::annotation::package_version, o.package->metadata.name);
  out.owner_references = {{.api_version = "endstate.dev/v1alpha1",
                           .kind = "BackupTarget",
                           .name = o.target.metadata.name,
                           .uid = o.target.metadata.uid,
                           .controller = true}};
  return out;
}

// Both listen only inside the pod.
Object drill_etcd(const v1alpha1::Components& components, const std::string& data) {
  return as_sidecar(program_step(
      "etcd", components.etcd.image.str(),
      {"etcd", "--data-dir=" + data, "--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379",
       "--listen-peer-urls=http://127.0.0.1:2380", "--quota-backend-bytes=17179869184", "--log-level=warn"}));
}
// The data names webhooks and APIServices. egress.json leads all calls of them to a socket that doesn't exist.
Object drill_api_server(const v1alpha1::Components& components, const cluster::Site& site) {
  using cluster::key_path;
  auto out = program_step(
      "kube-apiserver", components.kube_api_server.image.str(),
      {"kube-apiserver", "--bind-address=127.0.0.1", "--secure-port=" + std::to_string(drill_port), "--cert-dir=" + key_path("drill"),
       "--etcd-servers=http://127.0.0.1:2379", "--anonymous-auth=false", "--token-auth-file=" + key_path("tokens.csv"),
       "--authorization-mode=AlwaysAllow", "--encryption-provider-config=" + key_path("encryption.json"),
       "--egress-selector-config-file=" + key_path("egress.json"), "--endpoint-reconciler-type=none",
       "--service-account-issuer=https://kubernetes.default.svc", "--service-account-key-file=" + key_path("sa.pub"),
       "--service-account-signing-key-file=" + key_path("sa.key"), "--service-cluster-ip-range=" + site.service_range,
       "--watch-cache=false", "--enable-priority-and-fairness=false"});
  out["securityContext"]["capabilities"]["add"] = Object::array({"NET_BIND_SERVICE"});  // its file has this capability
  return as_sidecar(std::move(out));
}

}  // namespace

std::string backup_job_name(const v1alpha1::BackupTarget& target, std::string_view subject) {
  const auto name = subject.substr(subject.find('/') + 1);
  return "backup-" + std::string(name.substr(0, 32)) + "-" + reconcile::hash_of(target.metadata.uid.str().append(subject));
}
std::string drill_job_name(const v1alpha1::BackupTarget& target) { return "drill-" + reconcile::hash_of(target.metadata.uid.str()); }

cluster::ChildObject backup_job(const JobOrder& o, const ReadyMember& member) {
  auto words = words_for(o);
  if (o.subject.proven) words.push_back("--proven=" + o.subject.proven->name.str());
  auto pod = system_pod(o.options, Object::array(), reading_step(o.options, "upload", words));
  if (o.cluster) {
    const auto site = cluster::site_of(*o.cluster);
    const bool is_hosted = o.cluster->spec.control_plane.type == v1alpha1::ControlPlaneType::hosted;
    // A new pod's first connections are refused until its node has applied the NetworkPolicies.
    const auto save =
        cluster::etcdctl_at(is_hosted ? site.client_url(member.ordinal) : https_url(member.address, 2379),
                            {"--dial-timeout=30s", "--command-timeout=1800s", "snapshot", "save", in_folder(work_folder, snapshot_file)});
    pod["initContainers"] = Object::array(
        {reading_step(o.options, "keys", words_for(o)), program_step("snapshot", o.package->spec.components.etcd.image.str(), save)});
    if (is_hosted) pod["hostAliases"] = Object::array({{{"ip", member.address}, {"hostnames", {site.member_host(member.ordinal)}}}});
  }
  return job_with(metadata_for(o, backup_job_name(o.target, o.subject.name.view())), pod);
}

cluster::ChildObject drill_job(const JobOrder& o) {
  const auto meta = metadata_for(o, drill_job_name(o.target));
  if (!o.cluster) return job_with(meta, system_pod(o.options, Object::array(), reading_step(o.options, "drill", words_for(o))));
  const auto& components = o.package->spec.components;
  const auto data = in_folder(work_folder, "data");
  const auto restore = program_step("restore", etcdutl_image(o.options, components),
                                    {"etcdutl", "snapshot", "restore", in_folder(work_folder, snapshot_file), "--data-dir=" + data});
  const auto first = Object::array({reading_step(o.options, "drill", words_for(o)), restore, drill_etcd(components, data),
                                    drill_api_server(components, cluster::site_of(*o.cluster))});
  return job_with(meta, system_pod(o.options, first, plugin_step(o.options, "read-secrets", {})));
}

}  // namespace endstate::backup
