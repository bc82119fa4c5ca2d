#include "controllers/backup/jobs.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/backup/copy.hpp"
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
  if (o.package && o.package->metadata.name.empty()) {
    out.annotations.set(etcd_image_note, o.package->spec.components.etcd.image);
    out.annotations.set(api_server_image_note, o.package->spec.components.kube_api_server.image);
  }
  out.owner_references = {{.api_version = "endstate.dev/v1alpha1",
                           .kind = "BackupTarget",
                           .name = o.target.metadata.name,
                           .uid = o.target.metadata.uid,
                           .controller = true}};
  return out;
}

// A restore needs them in the Cluster's namespace, too. So a drill looks for them there, and the state has them.
std::vector<std::string> with_pull_secrets(const JobOrder& o, std::vector<std::string> words) {
  for (const auto& name : pull_secrets(o.options)) words.push_back("--pull-secret=" + name);
  words.push_back("--image=" + o.options.image);
  return words;
}

}  // namespace

std::string backup_job_name(const v1alpha1::BackupTarget& target, std::string_view subject) {
  const auto name = subject.substr(subject.find('/') + 1);
  return "backup-" + std::string(name.substr(0, 32)) + "-" + reconcile::hash_of(target.metadata.uid.str().append(subject));
}
std::string drill_job_name(const v1alpha1::BackupTarget& target) { return "drill-" + reconcile::hash_of(target.metadata.uid.str()); }

cluster::ChildObject backup_job(const JobOrder& o, const ReadyMember& member) {
  auto words = with_pull_secrets(o, words_for(o));
  if (o.subject.proven) words.push_back("--proven=" + o.subject.proven->name.str());
  auto pod = system_pod(o.options, Object::array(), reading_step(o.options, "upload", words));
  if (o.cluster) {
    const auto site = cluster::site_of(*o.cluster);
    const bool is_hosted = o.cluster->spec.control_plane.type == v1alpha1::ControlPlaneType::hosted;
    const auto save = cluster::etcdctl_at(is_hosted ? site.client_url(member.ordinal) : https_url(member.address, 2379),
                                          {"--command-timeout=1800s", "snapshot", "save", in_folder(work_folder, snapshot_file)});
    auto asking = words_for(o);
    asking.push_back("--url=" + https_url(member.address, 2379));
    pod["initContainers"] = Object::array(
        {reading_step(o.options, "keys", asking), program_step("snapshot", o.package->spec.components.etcd.image.str(), save)});
    if (is_hosted) pod["hostAliases"] = Object::array({{{"ip", member.address}, {"hostnames", {site.member_host(member.ordinal)}}}});
  }
  return job_with(metadata_for(o, backup_job_name(o.target, o.subject.name.view())), pod);
}

cluster::ChildObject drill_job(const JobOrder& o) {
  const auto meta = metadata_for(o, drill_job_name(o.target));
  if (!o.cluster) return job_with(meta, system_pod(o.options, Object::array(), reading_step(o.options, "drill", words_for(o))));
  const auto first = copy_steps({.options = o.options,
                                 .components = o.package->spec.components,
                                 .service_range = cluster::site_of(*o.cluster).service_range,
                                 .opening = reading_step(o.options, "drill", with_pull_secrets(o, words_for(o)))});
  return job_with(meta, system_pod(o.options, first, plugin_step(o.options, "read-secrets", {})));
}

}  // namespace endstate::backup
