#include "controllers/backup/pods.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/hosted/children/child_backups.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::backup {
namespace {

constexpr int deepest_pod_field = 16;

Object api_access_volume() {
  const Object name_space{{"path", "namespace"}, {"fieldRef", {{"fieldPath", "metadata.namespace"}}}};
  return {{"name", "api"},
          {"projected",
           {{"sources", Object::array({{{"serviceAccountToken", {{"path", "token"}}}},
                                       {{"configMap", {{"name", "kube-root-ca.crt"}}}},
                                       {{"downwardAPI", {{"items", Object::array({name_space})}}}}})}}}};
}

template <class Look>
void each_ended_step(const reconcile::Pod* pod, const Look& look) {
  if (!pod) return;
  for (const auto* list : {&pod->status.init_container_statuses, &pod->status.container_statuses})
    for (const auto& c : *list)
      if (c.state.terminated) look(c.name.view(), *c.state.terminated);
}

}  // namespace

std::string refusal(const JobOptions& options) {
  if (options.pod.empty()) return {};
  const auto fields = reconcile::parse_untrusted(options.pod, deepest_pod_field);
  if (!fields.is_object()) return "it isn't a JSON object";
  for (const auto& field : fields.items())
    if (field.key() != "imagePullSecrets" && field.key() != "nodeSelector" && field.key() != "tolerations")
      return "only imagePullSecrets, nodeSelector and tolerations can be set, not " + field.key();
  return {};
}

std::vector<std::string> pull_secrets(const JobOptions& options) {
  std::vector<std::string> out;
  const auto fields = reconcile::parse_untrusted(options.pod, deepest_pod_field);
  if (fields.contains("imagePullSecrets"))
    for (const auto& secret : fields["imagePullSecrets"]) out.push_back(reconcile::text_at(secret, "name"));
  return out;
}

std::string in_folder(std::string_view folder, std::string_view file) { return std::string(folder).append("/").append(file); }

Object mount(std::string_view volume, std::string_view path) { return {{"name", volume}, {"mountPath", path}}; }

Object program_step(std::string_view name, const std::string& image, const std::vector<std::string>& command) {
  return {{"name", name},
          {"image", image},
          {"imagePullPolicy", "IfNotPresent"},
          {"command", command},
          {"env", Object::array({{{"name", "HOME"}, {"value", work_folder}}, {{"name", "TMPDIR"}, {"value", work_folder}}})},
          {"resources", {{"requests", {{"cpu", "50m"}, {"memory", "128Mi"}}}}},
          {"volumeMounts", Object::array({mount("work", work_folder), mount("pki", cluster::key_folder)})},
          {"terminationMessagePolicy", "FallbackToLogsOnError"},
          {"securityContext", cluster::container_security()}};
}

Object plugin_step(const JobOptions& options, std::string_view name, const std::vector<std::string>& words) {
  std::vector<std::string> command{"kubectl-endstate", "backup", "step", std::string(name)};
  command.insert(command.end(), words.begin(), words.end());
  return program_step(name, options.image, command);
}

Object reading_step(const JobOptions& options, std::string_view name, const std::vector<std::string>& words) {
  auto out = plugin_step(options, name, words);
  out["env"][0]["value"] = "/";  // of HOME. In a folder that other containers can write, a kubeconfig could name a program to run
  out["volumeMounts"].push_back(mount("api", "/var/run/secrets/kubernetes.io/serviceaccount"));
  return out;
}

Object as_sidecar(Object step) {
  step["restartPolicy"] = "Always";
  return step;
}

void allow_api_server(Object& step) { step["securityContext"]["capabilities"]["add"] = Object::array({"NET_BIND_SERVICE"}); }

Object pod_of_steps(const Object& first, const Object& last, const Object& keys) {
  return {{"restartPolicy", "Never"},
          {"automountServiceAccountToken", false},
          {"enableServiceLinks", false},
          {"terminationGracePeriodSeconds", 2},
          {"securityContext", cluster::pod_security()},
          {"initContainers", first},
          {"containers", Object::array({last})},
          {"volumes", Object::array({{{"name", "work"}, {"emptyDir", Object::object()}}, keys})}};
}

Object system_pod(const JobOptions& options, const Object& first, const Object& last) {
  auto out = pod_of_steps(first, last, {{"name", "pki"}, {"emptyDir", {{"medium", "Memory"}}}});
  out["serviceAccountName"] = "endstate-backup";
  out["volumes"].push_back(api_access_volume());
  if (!options.pod.empty()) out.update(Object::parse(options.pod));
  return out;
}

reconcile::ObjectMeta system_metadata(std::string_view name) {
  reconcile::ObjectMeta out;
  out.name = name;
  out.name_space = v1alpha1::system_namespace;
  out.labels.set(v1alpha1::label::component, cluster::backup_component);
  return out;
}

cluster::ChildObject job_with(reconcile::ObjectMeta metadata, const Object& pod, std::chrono::seconds limit) {
  const Object spec{{"backoffLimit", 0},
                    {"activeDeadlineSeconds", limit.count()},
                    {"ttlSecondsAfterFinished", 86'400},
                    {"template", {{"metadata", {{"labels", cluster::object_of(metadata.labels)}}}, {"spec", pod}}}};
  return cluster::child(reconcile::kind_of<reconcile::Job>, std::move(metadata), spec);
}

// Kubernetes' images of etcd lack etcdutl, and their tags have a suffix: 3.6.5-0.
std::string etcdutl_image(const JobOptions& options, const v1alpha1::Components& components) {
  if (!components.etcdutl_image.empty()) return components.etcdutl_image.str();
  const auto image = components.etcd.image.view();
  auto tag = image.substr(0, image.find('@'));
  tag.remove_prefix(std::min(tag.rfind(':'), tag.size() - 1) + 1);
  if (tag.starts_with('v')) tag.remove_prefix(1);
  tag = tag.substr(0, tag.find('-'));
  const bool is_version = std::ranges::count(tag, '.') == 2 && tag.find_first_not_of("0123456789.") == std::string_view::npos;
  return is_version && !options.etcdutl.empty() ? options.etcdutl + ":v" + std::string(tag) : std::string(image);
}

bool is_stuck(const cluster::HostedFacts& facts, const reconcile::Job& job) {
  return cluster::state_of(job) == cluster::JobState::running && (!cluster::pod_of(facts, job) || !trouble_of(facts, job).error.empty());
}

std::string why_stuck(const cluster::HostedFacts& facts, const reconcile::Job& job) {
  const auto trouble = trouble_of(facts, job).error;
  return "its pod can't start: " + (trouble.empty() ? "see the events of Job " + job.metadata.key().str() : trouble);
}

std::optional<StepReport> report_of(const cluster::HostedFacts& facts, const reconcile::Job& job, std::string_view step) {
  std::optional<StepReport> out;
  each_ended_step(cluster::pod_of(facts, job), [&](std::string_view name, const reconcile::Terminated& end) {
    if (name == step) out = parse_report(end.message.view());
  });
  return out;
}

StepReport trouble_of(const cluster::HostedFacts& facts, const reconcile::Job& job) {
  const auto* pod = cluster::pod_of(facts, job);
  if (cluster::state_of(job) == cluster::JobState::running) return {.error = pod ? cluster::waiting_of(*pod) : std::string()};
  if (cluster::state_of(job) == cluster::JobState::complete) return {};
  StepReport out{.error = cluster::failure_of(facts, job)};
  each_ended_step(pod, [&](std::string_view, const reconcile::Terminated& end) {
    if (auto own = parse_report(end.message.view()); own && !own->error.empty()) out = std::move(*own);
  });
  if (pod)  // a sidecar that keeps crashing is the cause
    for (const auto& c : pod->status.init_container_statuses)
      if (const auto& crash = c.last_state.terminated)
        out.error = c.name.str() + ": " + cluster::last_line(crash->message.view()) + "; " + out.error;
  if (out.error.empty()) out.error = "its Job has failed";
  return out;
}

}  // namespace endstate::backup
