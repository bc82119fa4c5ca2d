#include "controllers/restore/jobs.hpp"

#include "controllers/backup/pods.hpp"
#include "controllers/cluster/hosted/children/child_backups.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::restore {
namespace {

using backup::in_folder;
using cluster::key_path, cluster::Object;

constexpr std::array<std::string_view, 6> work_names{"fill", "swap", "swap-back", "clean", "refill", "reswap"};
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
  for (const auto& name : backup::pull_secrets(o.options))  // the kubelet passes over those that the namespace lacks
    if (const Object pull{{"name", name}}; std::ranges::count(out["imagePullSecrets"], pull) == 0) out["imagePullSecrets"].push_back(pull);
  return out;
}

std::string source_file(const v1alpha1::ClusterRestore& r) {
  if (r.status.source_member) return std::string(backup::member_database.substr(backup::member_database.rfind('/') + 1));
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

// Unlike a snapshot, a member's own file doesn't end in a hash.
Object restore_step(const RestoreOrder& o, const std::string& id, std::int64_t member) {
  const auto& status = o.restore.status;
  const bool is_back = status.source_member.has_value();
  std::string peers;
  for (std::int64_t i = 0; i < status.members; ++i) peers += (i > 0 ? "," : "") + o.site.member(i) + "=" + o.site.peer_url(i);
  return backup::program_step(
      "restore", o.etcdutl_image,
      {"etcdutl", "snapshot", "restore", in_folder(backup::member_folder, backup::fetched_snapshot(id)), "--name=" + o.site.member(member),
       "--data-dir=" + in_folder(backup::member_folder, backup::next_data(id)), "--initial-cluster=" + peers,
       "--initial-cluster-token=" + o.restore.metadata.uid.str() + (is_back ? "-back" : ""),
       is_back ? "--skip-hash-check=true" : "--skip-hash-check=false", "--initial-advertise-peer-urls=" + o.site.peer_url(member),
       "--bump-revision=" + std::to_string(std::max<std::int64_t>(status.revision - status.source_revision, 1)), "--mark-compacted"});
}

// A volume that is in use can be mounted again only on the same node.
Object beside_pod(const std::string& label, const std::string& value) {
  const Object term{{"labelSelector", {{"matchLabels", {{label, value}}}}}, {"topologyKey", "kubernetes.io/hostname"}};
  return {{"podAffinity", {{"requiredDuringSchedulingIgnoredDuringExecution", Object::array({term})}}}};
}

}  // namespace

std::string id_of(const v1alpha1::ClusterRestore& restore) { return reconcile::hash_of(restore.metadata.uid.str()); }
std::string source_job_name(const v1alpha1::ClusterRestore& restore) {
  return "restore-" + id_of(restore) + (restore.status.source_member ? "-former-source" : "-source");
}
std::string job_prefix(const v1alpha1::ClusterRestore& restore, VolumeWork work) {
  return "restore-" + id_of(restore) + "-" + std::string(name_of_work(work)) + "-";
}
std::string volume_job_name(const v1alpha1::ClusterRestore& restore, VolumeWork work, std::int64_t member) {
  return job_prefix(restore, work) + std::to_string(member);
}

cluster::ChildObject source_job(const RestoreOrder& o) {
  const auto name = source_job_name(o.restore);
  if (const auto& member = o.restore.status.source_member) {
    const auto file = in_folder(backup::member_folder, backup::member_database);
    return backup::job_with(beside_cluster(o, name),
                            pod_with_claim(o, Object::array(), serve_step(o, file.substr(0, file.rfind('/'))),
                                           "data-" + o.site.member(*member), backup::member_folder, "etcd-server", "etcd-server"));
  }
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
  const bool is_again = work == VolumeWork::fill_again || work == VolumeWork::swap_again;
  const auto step = !is_again ? work : work == VolumeWork::fill_again ? VolumeWork::fill : VolumeWork::swap;
  const auto id = is_again ? backup::way_back(id_of(o.restore)) : id_of(o.restore);
  auto first = Object::array();
  // The source has the certificate of the members, so it is called by the name of one.
  const auto host = o.site.member_host(0);
  if (step == VolumeWork::fill) {
    const auto url = "https://" + host + ":" + std::to_string(cluster::source_port) + "/" + source_file(o.restore);
    first = Object::array({backup::plugin_step(o.options, "download", {"--id=" + id, "--url=" + url}), restore_step(o, id, member)});
  }
  auto pod = pod_with_claim(o, first, backup::plugin_step(o.options, name_of_work(step), {"--id=" + id}), "data-" + o.site.member(member),
                            backup::member_folder, "apiserver-etcd-client", "etcd-client");
  if (step == VolumeWork::fill) pod["hostAliases"] = Object::array({{{"ip", o.source_address}, {"hostnames", {host}}}});
  if (work == VolumeWork::fill || work == VolumeWork::clean)
    pod["affinity"] = beside_pod("statefulset.kubernetes.io/pod-name", o.site.member(member));
  if (work == VolumeWork::fill_again && member == o.restore.status.source_member)
    pod["affinity"] = beside_pod("batch.kubernetes.io/job-name", source_job_name(o.restore));
  return backup::job_with(beside_cluster(o, volume_job_name(o.restore, work, member)), pod);
}

}  // namespace endstate::restore
