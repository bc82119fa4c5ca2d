#include "e2e/sim/pools/planes.hpp"

#include "e2e/sim/pools/publishers.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::sim {

using nlohmann::json;
using reconcile::Resource;

void Planes::start() {
  using reconcile::resource_of;
  follow(resource_of<reconcile::Service>, seconds(0), &Planes::give_address);
  follow(resource_of<reconcile::StatefulSet>, seconds(10), &Planes::roll_out);
  follow(resource_of<reconcile::Deployment>, seconds(30), &Planes::roll_out);
  follow(resource_of<reconcile::Job>, seconds(5), &Planes::complete);
  stage_.site.server_version = [this](std::string_view connection) {
    return stage_.truth.pools.server_has[std::string(connection.substr(connection.find('/') + 1))];
  };
}

// An object is played if it has stayed as it is for that time.
void Planes::follow(const Resource& resource, seconds delay, void (Planes::*play)(const Resource&, const json&)) {
  const auto changed = [this, &resource, delay, play](const std::string& frame) {
    const auto seen = json::parse(frame)["object"]["metadata"];
    stage_.after(delay, [this, &resource, play, seen] {
      const auto text = stage_.site.meta.get(resource, the_namespace, seen.value("name", ""));
      if (!text) return;
      if (const auto object = json::parse(*text); object["metadata"]["resourceVersion"] == seen["resourceVersion"])
        (this->*play)(resource, object);
    });
  };
  const reconcile::Call call{.verb = reconcile::Verb::watch, .resource = &resource};
  watches_.push_back(stage_.site.meta.serve_watch(call, changed, [](const reconcile::Result<void>&) {}).value());
}

void Planes::give_address(const Resource& resource, const json& service) {
  if (service["spec"].contains("clusterIP")) return;
  stage_.site.patch(resource, service["metadata"].value("name", ""),
                    {{"spec", {{"clusterIP", "10.96.0." + std::to_string(++addresses_)}}}});
}

void Planes::roll_out(const Resource& resource, const json& workload) {
  const auto& meta = workload["metadata"];
  if (workload.value("/status/observedGeneration"_json_pointer, 0) == meta["generation"]) return;
  const std::string name = meta["name"];
  json status{{"observedGeneration", meta["generation"]}};
  for (const auto* count : {"replicas", "readyReplicas", "updatedReplicas", "availableReplicas"})
    status[count] = workload["spec"]["replicas"];
  stage_.site.patch(resource, name, {{"status", status}}, "status");
  if (resource.kind == "StatefulSet") return start_member(name + "-0", workload["spec"]["template"]["metadata"]["labels"]);
  const std::string cluster = meta["labels"][std::string(api::label::cluster_name)];
  const auto number = kubernetes_in(meta["annotations"].value(std::string(api::annotation::package_version), ""));
  auto& truth = stage_.truth.pools;
  truth.runs[name] = number;
  if (name == cluster + "-apiserver") truth.server_has[cluster] = number;
  if (cluster != the_cluster) return;
  stage_.tell("    " + name + " runs " + number);
  constexpr int parts = 3;  // etcd has the same image in all versions
  const auto has_it = [&](const auto& part) { return part.first.starts_with(cluster) && part.second == number; };
  if (std::ranges::count_if(truth.runs, has_it) == parts) truth.plane_had.insert(number);
}

// Site would send a pod to the business cluster.
void Planes::start_member(const std::string& name, const json& labels) {
  const json pod{{"metadata", {{"name", name}, {"labels", labels}}},
                 {"status", {{"conditions", json::array({{{"type", "Ready"}, {"status", "True"}}})}}}};
  reconcile::Call call{.verb = reconcile::Verb::create,
                       .resource = &reconcile::resource_of<reconcile::Pod>,
                       .name_space = std::string(the_namespace),
                       .body = pod.dump()};
  if (!stage_.site.meta.request(call)) return;
  call.verb = reconcile::Verb::merge_patch;
  call.name = name;
  call.subresource = "status";
  stage_.site.meta.request(call).value();
}

void Planes::complete(const Resource& resource, const json& job) {
  if (job.contains("/status/conditions"_json_pointer)) return;
  const json end{{"type", "Complete"}, {"status", "True"}, {"lastTransitionTime", reconcile::format_rfc3339(stage_.site.world.wall())}};
  stage_.site.patch(resource, job["metadata"].value("name", ""), {{"status", {{"conditions", json::array({end})}}}}, "status");
}

}  // namespace endstate::sim
