#include "controllers/restore/jobs.hpp"

#include "controllers/backup/pods.hpp"
#include "controllers/cluster/hosted/children/child_backups.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::restore {
namespace {

using backup::in_folder;
using cluster::key_path, cluster::Object;

constexpr std::array<std::string_view, 4> work_names{"fill", "swap", "swap-back", "clean"};
std::string_view name_of_work(VolumeWork work) { return work_names.at(static_cast<std::size_t>(work)); }

// They have no owner: a deletion in the foreground would remove those that swap back.
reconcile::ObjectMeta beside_cluster(const RestoreOrder& o, const std::string& name) {
  auto out = cluster::metadata(o.site, name, cluster::restore_component, false);
  out.labels.set(restore_label, id_of(o.restore));
  return out;
}

// A pod in the Cluster's namespace with one claim. `secret` has the certificate that it gets as "<as>.crt".
Object pod_with_claim(const RestoreOrder& o, Object first, Object last, const std::string& claim, std::string_view path,
                      std::string_view secret, std::string_view as) {
  for (auto& step : first) step["volumeMounts"].push_back(backup::mount("claim", path));
  last["volumeMounts"].push_back(backup::mount("claim", path));
  std::vector<cluster::KeyFile> files{{"etcd", "ca.crt", "etcd-ca.crt"}};
  cluster::add_pair(files, secret, as);
  auto out = backup::pod_of_steps(first, last, cluster::key_volume(o.site, files));
  out["volumes"].push_back({{"name", "claim"}, {"persistentVolumeClaim", {{"claimName", claim}}}});
  cluster::place(o.site, out);
  return out;
}

std::string source_file(const v1alpha1::ClusterRestore& r) {
  return r.spec.backup.empty() ? r.spec.snapshot.str() + ".db" : std::string(backup::snapshot_file);
}

Object status_step(const RestoreOrder& o, std::string_view folder) {
  return backup::program_step("status", o.etcdutl_image,
                              {"etcdutl", "snapshot", "status", in_folder(folder, source_file(o.restore)), "--write-out=json"});
}
Object serve_step(const RestoreOrder& o, std::string_view folder) {
  auto out = backup::program_step(
      "serve", o.options.image,
      {"rclone", "serve", "http", std::string(folder), "--config=", "--read-only", "--include=/" + source_file(o.restore),
       "--addr=:" + std::to_string(cluster::source_port), "--cert=" + key_path("etcd-server.crt"), "--key=" + key_path("etcd-server.key"),
       "--client-ca=" + key_path("etcd-ca.crt")});
  out["readinessProbe"] = {{"tcpSocket", {{"port", cluster::source_port}}}, {"periodSeconds", 2}};
  return out;
}

Object restore_step(const RestoreOrder& o, std::int64_t member) {
  const auto& status = o.restore.status;
  const auto id = id_of(o.restore);
  std::string peers;
  for (std::int64_t i = 0; i < status.members; ++i) peers += (i > 0 ? "," : "") + o.site.member(i) + "=" + o.site.peer_url(i);
  return backup::program_step(
      "restore", o.etcdutl_image,
      {"etcdutl", "snapshot", "restore", in_folder(backup::member_folder, backup::fetched_snapshot(id)), "--name=" + o.site.member(member),
       "--data-dir=" + in_folder(backup::member_folder, backup::next_data(id)), "--initial-cluster=" + peers,
       "--initial-cluster-token=" + o.restore.metadata.uid.str(), "--initial-advertise-peer-urls=" + o.site.peer_url(member),
       "--bump-revision=" + std::to_string(std::max<std::int64_t>(status.revision - status.source_revision, 1)), "--mark-compacted"});
}

// A volume that is in use can be mounted again only on the same node.
Object beside_member(const cluster::Site& site, std::int64_t member) {
  const Object term{{"labelSelector", {{"matchLabels", {{"statefulset.kubernetes.io/pod-name", site.member(member)}}}}},
                    {"topologyKey", "kubernetes.io/hostname"}};
  return {{"podAffinity", {{"requiredDuringSchedulingIgnoredDuringExecution", Object::array({term})}}}};
}

}  // namespace

std::string id_of(const v1alpha1::ClusterRestore& restore) { return reconcile::hash_of(restore.metadata.uid.str()); }
std::string source_job_name(const v1alpha1::ClusterRestore& restore) { return "restore-" + id_of(restore) + "-source"; }
std::string job_prefix(const v1alpha1::ClusterRestore& restore, VolumeWork work) {
  return "restore-" + id_of(restore) + "-" + std::string(name_of_work(work)) + "-";
}
std::string volume_job_name(const v1alpha1::ClusterRestore& restore, VolumeWork work, std::int64_t member) {
  return job_prefix(restore, work) + std::to_string(member);
}

cluster::ChildObject source_job(const RestoreOrder& o) {
  const auto name = source_job_name(o.restore);
  if (o.restore.spec.backup.empty()) {
    const auto folder = cluster::snapshot_folder;
    return backup::job_with(beside_cluster(o, name), pod_with_claim(o, Object::array({status_step(o, folder)}), serve_step(o, folder),
                                                                    o.site.child("etcd-snapshots"), folder, "etcd-server", "etcd-server"));
  }
  const auto fetch = backup::reading_step(
      o.options, "fetch",
      {"--target=" + o.target, "--subject=" + o.site.name_space + "/" + o.site.name, "--backup=" + o.restore.spec.backup.str()});
  auto meta = backup::system_metadata(name);
  meta.labels.set(restore_label, id_of(o.restore));
  return backup::job_with(std::move(meta), backup::system_pod(o.options, Object::array({fetch, status_step(o, backup::work_folder)}),
                                                              serve_step(o, backup::work_folder)));
}

cluster::ChildObject volume_job(const RestoreOrder& o, VolumeWork work, std::int64_t member) {
  const auto id = "--id=" + id_of(o.restore);
  auto first = Object::array();
  // The source has the certificate of the members, so it is called by the name of one.
  const auto host = o.site.member_host(0);
  if (work == VolumeWork::fill) {
    const auto url = "https://" + host + ":" + std::to_string(cluster::source_port) + "/" + source_file(o.restore);
    first = Object::array({backup::plugin_step(o.options, "download", {id, "--url=" + url}), restore_step(o, member)});
  }
  auto pod = pod_with_claim(o, first, backup::plugin_step(o.options, name_of_work(work), {id}), "data-" + o.site.member(member),
                            backup::member_folder, "apiserver-etcd-client", "etcd-client");
  if (work == VolumeWork::fill) pod["hostAliases"] = Object::array({{{"ip", o.source_address}, {"hostnames", {host}}}});
  if (work == VolumeWork::fill || work == VolumeWork::clean) pod["affinity"] = beside_member(o.site, member);
  return backup::job_with(beside_cluster(o, volume_job_name(o.restore, work, member)), pod);
}

}  // namespace endstate::restore
