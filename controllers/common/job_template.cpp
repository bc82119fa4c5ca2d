#include "controllers/common/job_template.hpp"

#include <nlohmann/json.hpp>

#include "reconcile/json/untrusted.hpp"

namespace endstate {
namespace {

// Returns the member as an object, which is added if it is missing. Returns null if the user's template has another type there.
nlohmann::json* part_of_job(nlohmann::json* parent, const char* key) {
  if (parent == nullptr) return nullptr;
  auto& value = (*parent)[key];
  if (value.is_null()) value = nlohmann::json::object();
  return value.is_object() ? &value : nullptr;
}

void unless_set(nlohmann::json& object, const char* key, nlohmann::json value) {
  if (object[key].is_null()) object[key] = std::move(value);
}

// As a DaemonSet does it. With nodeName the pod would be refused while a device plugin hasn't announced its devices yet.
void bind_to_node(nlohmann::json& pod, const std::string& node) {
  using nlohmann::json;
  const json by_name{{"key", "metadata.name"}, {"operator", "In"}, {"values", json::array({node})}};
  pod.erase("nodeName");
  pod["affinity"] = json::object();
  pod["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"][0]["matchFields"][0] = by_name;
  pod["tolerations"] = json::array({json{{"operator", "Exists"}}});
}

}  // namespace

reconcile::Result<std::string> job_from_template(std::string_view job_template, const JobFromTemplate& wanted) {
  using reconcile::Code, reconcile::fail;
  constexpr int deepest = 64;  // a pod template has some 12
  auto job = reconcile::parse_untrusted(job_template, deepest);
  if (!job.is_object()) return fail(Code::invalid, "jobTemplate is no object with a spec");
  job["apiVersion"] = "batch/v1";
  job["kind"] = "Job";
  job.erase("status");
  auto *meta = part_of_job(&job, "metadata"), *spec = part_of_job(&job, "spec");
  if (meta == nullptr || spec == nullptr) return fail(Code::invalid, "jobTemplate's metadata and spec must be objects");
  for (const char* key : {"generateName", "uid", "resourceVersion", "ownerReferences"}) meta->erase(key);
  (*meta)["name"] = wanted.name;
  (*meta)["namespace"] = wanted.name_space;
  auto *labels = part_of_job(meta, "labels"), *annotations = part_of_job(meta, "annotations");
  if (labels == nullptr || annotations == nullptr) return fail(Code::invalid, "jobTemplate's labels and annotations must be objects");
  for (const auto& [key, value] : wanted.labels) (*labels)[key.str()] = value.view();
  for (const auto& [key, value] : wanted.annotations) (*annotations)[key.str()] = value.view();
  unless_set(*spec, "backoffLimit", 0);
  unless_set(*spec, "activeDeadlineSeconds", wanted.timeout.count());
  unless_set(*spec, "ttlSecondsAfterFinished", wanted.kept.count());
  constexpr int least_kept = 60;  // or its end might never be seen
  if (auto& kept = (*spec)["ttlSecondsAfterFinished"]; kept.is_number() && kept < least_kept) kept = least_kept;
  if (auto* pod = part_of_job(part_of_job(spec, "template"), "spec")) {
    unless_set(*pod, "restartPolicy", "Never");
    if (!wanted.node.empty()) bind_to_node(*pod, wanted.node);
  }
  return job.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace endstate
