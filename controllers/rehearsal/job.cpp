#include "controllers/rehearsal/job.hpp"

#include "controllers/backup/copy.hpp"
#include "controllers/backup/jobs.hpp"
#include "controllers/cluster/hosted/children/own_settings.hpp"
#include "controllers/common/image_tag.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::rehearsal {
namespace {

using backup::Object;
using reconcile::Code, reconcile::fail;

constexpr int deepest_pod = 32;

// The other flags name files, addresses or servers that the copy doesn't have, or must not reach.
bool shapes_the_api(std::string_view flag) {
  constexpr std::array<std::string_view, 7> names{"--feature-gates=",
                                                  "--runtime-config=",
                                                  "--emulated-version=",
                                                  "--emulation-forward-compatible",
                                                  "--min-compatibility-version=",
                                                  "--allow-privileged",
                                                  "--service-node-port-range="};
  return std::ranges::any_of(names, [&](std::string_view name) { return flag.starts_with(name); });
}

std::vector<std::string> words_in(const nlohmann::json& container) {
  std::vector<std::string> out;
  for (const char* list : {"command", "args"})
    for (const auto& word : container.value(list, nlohmann::json::array()))
      if (word.is_string()) out.push_back(word.get<std::string>());
  return out;
}

std::string with_tag(std::string_view image, const std::string& tag) {
  const auto former = cluster::tag_of_image(image);
  image = image.substr(0, image.find('@'));
  image.remove_suffix(former.empty() ? 0 : former.size() + 1);
  return std::string(image) + ":" + tag;
}

}  // namespace

reconcile::Result<NextVersion> next_of_hosted(const v1alpha1::Cluster& cluster, const cluster::HostedFacts& facts,
                                              const std::string& package) {
  const auto found = facts.packages.find(package);
  if (found == facts.packages.end()) return fail(Code::not_found, "there is no ClusterPackageVersion " + package);
  const auto& spec = found->second->spec;
  NextVersion out{{}, spec.kubernetes_version.str(), package, spec.components.etcdutl_image.str()};
  auto site = cluster::site_of(cluster);
  site.member_addresses.assign(static_cast<std::size_t>(site.members), "127.0.0.1");
  const auto own = cluster.spec.control_plane.components.value_or(v1alpha1::ClusterComponents{});
  for (const auto part : cluster::all_parts) {
    auto component = cluster::component(spec.components, part);
    component.args = cluster::with_own_args(std::move(component.args), cluster::own_part(own, part).args);
    const auto made = nlohmann::json::parse(cluster::workload(site, part, {package, component, {}}).spec.raw.view());
    auto words = words_in(made["template"]["spec"]["containers"][0]);
    std::erase_if(words, [](const std::string& word) { return word.find("$(") != std::string::npos; });  // they need the pod's variables
    out.programs[words.front()] = {component.image.str(), {words.begin() + 1, words.end()}};
  }
  return out;
}

reconcile::Result<NextVersion> next_of_members(const reconcile::Result<std::string>& pods, const std::string& version) {
  if (!pods) return fail(Code::unavailable, "the pods of its control plane can't be listed: " + pods.error().message);
  NextVersion out{{}, version};
  const auto list = reconcile::parse_untrusted(*pods, deepest_pod);
  for (const auto& pod : list.is_object() ? list.value("items", nlohmann::json::array()) : nlohmann::json::array()) {
    // The Job runs these images with the cluster's keys, and only a kubelet makes a mirror pod.
    const nlohmann::json::json_pointer mirror("/metadata/annotations/kubernetes.io~1config.mirror"), first("/spec/containers/0");
    if (!pod.contains(mirror) || !pod.contains(first)) continue;
    const auto words = words_in(pod[first]);
    const auto image = reconcile::text_at(pod[first], "image");
    for (const char* name : {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"})
      if (!words.empty() && words.front() == name)
        out.programs[name] = {words.front() == "etcd" ? image : with_tag(image, version), {words.begin() + 1, words.end()}};
  }
  if (!out.programs.contains("etcd") || !out.programs.contains("kube-apiserver"))
    return fail(Code::unavailable, "no member of its control plane runs etcd and an API server");
  return out;
}

std::string job_name(const v1alpha1::Cluster& cluster, const v1alpha1::Rehearsal& r) {
  return "rehearsal-" + cluster.metadata.name.str().substr(0, 32) + "-" +
         reconcile::hash_of(cluster.metadata.uid.str() + r.version.str() + r.mark.str() + reconcile::format_rfc3339(r.start_time));
}

cluster::ChildObject rehearsal_job(const v1alpha1::Cluster& cluster, const backup::JobOptions& options, const backup::BackupCover& cover,
                                   const NextVersion& next) {
  auto first = Object::array();
  for (const auto& [name, program] : next.programs) {
    std::vector<std::string> command{name, "--version"};  // it ends them after all flags are checked, and before any file is opened
    for (const auto& flag : program.flags)
      if (!flag.starts_with("--version") && !flag.starts_with("-version")) command.push_back(flag);
    first.push_back(backup::program_step(std::string(flags_step) + name, program.image, command));
    first.back().erase("volumeMounts");  // the next step has the token, and works in these folders
    if (name == "kube-apiserver") backup::allow_api_server(first.back());
  }
  const auto subject = "--subject=" + cluster.metadata.key().str();
  const bool has_backup = !cover.newest.empty() && !cover.is_failing;  // as for the backup itself, a bucket that is down holds nothing
  backup::CopyOrder copy{
      .options = options,
      .components = {},
      .service_range = cluster::site_of(cluster).service_range,
      .opening = has_backup ? backup::reading_step(options, "copy", {"--target=" + cover.newest_in, subject, "--backup=" + cover.newest})
                            : backup::plugin_step(options, "empty", {}),
      .has_snapshot = has_backup,
      .flags = {"--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook"}};
  copy.components.etcd.image = next.programs.at("etcd").image;
  copy.components.kube_api_server.image = next.programs.at("kube-apiserver").image;
  copy.components.etcdutl_image = next.etcdutl_image;
  for (const auto& flag : next.programs.at("kube-apiserver").flags)
    if (shapes_the_api(flag)) copy.flags.emplace_back(flag);
  for (const auto& step : backup::copy_steps(copy)) first.push_back(step);
  std::vector<std::string> words{subject, "--kubernetes=" + next.kubernetes};
  if (has_backup) words.push_back("--backup=" + cover.newest);
  if (!next.package.empty()) words.push_back("--package=" + next.package);
  auto meta = backup::system_metadata(job_name(cluster, *cluster.status.control_plane.rehearsal));
  meta.labels.set(rehearsal_label, label_of(cluster));
  if (has_backup) meta.annotations.set(backup::backup_note, cover.newest);
  return backup::job_with(std::move(meta), backup::system_pod(options, first, backup::reading_step(options, "rehearse", words)));
}

}  // namespace endstate::rehearsal
