#include "controllers/cluster/addons/workloads.hpp"

#include <algorithm>
#include <array>

#include "controllers/model/addons.hpp"
#include "reconcile/kube/kind.hpp"

namespace endstate::addons {
namespace {

struct AddonWorkloadSpec {
  std::optional<std::int64_t> replicas;
};
consteval auto describe(const AddonWorkloadSpec*) {
  return reconcile::object("The desired state.", reconcile::field<&AddonWorkloadSpec::replicas>("replicas", "The pods that are wanted."));
}
struct AddonWorkloadStatus {
  std::int64_t observed_generation = 0, replicas = 0, updated = 0, available = 0;
  std::int64_t nodes = 0, nodes_updated = 0, nodes_available = 0;  // of a DaemonSet
};
consteval auto describe(const AddonWorkloadStatus*) {
  using S = AddonWorkloadStatus;
  using reconcile::field;
  return reconcile::object("The observed state.", field<&S::observed_generation>("observedGeneration", "What this was made from."),
                           field<&S::replicas>("replicas", "Its pods."), field<&S::updated>("updatedReplicas", "Those of its template."),
                           field<&S::available>("availableReplicas", "Those that are available."),
                           field<&S::nodes>("desiredNumberScheduled", "The nodes that should have a pod."),
                           field<&S::nodes_updated>("updatedNumberScheduled", "Those with a pod of its template."),
                           field<&S::nodes_available>("numberAvailable", "Those with an available pod."));
}
struct AddonWorkload {  // of any of the three kinds
  reconcile::ObjectMeta metadata;
  AddonWorkloadSpec spec;
  AddonWorkloadStatus status;
};
consteval auto describe(const AddonWorkload*) {
  return reconcile::object("Pods of one template.", reconcile::field<&AddonWorkload::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&AddonWorkload::spec>("spec", "The desired state."),
                           reconcile::field<&AddonWorkload::status>("status", "The observed state."));
}
constexpr reconcile::Resource resource(const AddonWorkload*) { return {"apps", "v1", "daemonsets", "DaemonSet"}; }

constexpr std::array<reconcile::Resource, 3> workload_resources{{{"apps", "v1", "daemonsets", "DaemonSet"},
                                                                 {"apps", "v1", "deployments", "Deployment"},
                                                                 {"apps", "v1", "statefulsets", "StatefulSet"}}};

std::optional<WorkloadFault> workload_fault(const v1alpha1::AddonStatus& addon, const v1alpha1::AddonObject& o, const reconcile::Fact& list,
                                            WorkloadsReport& report) {
  const auto name = o.name_space.str() + "/" + o.name.str();
  std::int64_t nodes = 0, lacking = 0;
  const auto fault = [&](const std::string& what, bool outdated) {
    return WorkloadFault{addon.name, o.kind.str() + " " + name + " " + what, outdated, nodes, lacking};
  };
  const auto of = [](const reconcile::Ref<void>& item) -> const AddonWorkload& { return *static_cast<const AddonWorkload*>(item.get()); };
  const auto found = std::find_if(list.items.begin(), list.items.end(), [&](const auto& item) {
    return of(item).metadata.key() == reconcile::Key{o.name_space, o.name};
  });
  if (found == list.items.end() || of(*found).metadata.deleting()) return fault("is missing", true);
  const auto& w = of(*found);
  if (w.status.observed_generation < w.metadata.generation.value_or(0)) return fault("has a change that its controller hasn't seen", true);
  const bool daemons = o.kind == "DaemonSet";
  const auto wanted = daemons ? w.status.nodes : w.spec.replicas.value_or(1);
  const auto updated = daemons ? w.status.nodes_updated : w.status.updated;
  const auto available = daemons ? w.status.nodes_available : w.status.available;
  const auto old = daemons ? wanted - updated : w.status.replicas - updated;
  report.updated_pods[addon.name] += std::max<std::int64_t>(0, available - old);
  if (daemons && wanted > 0) report.daemon_sets[addon.name].emplace_back(name);
  if (const auto& rollout = addon.rollout; daemons && wanted == 0 && rollout && rollout->result != v1alpha1::AddonResult::complete &&
                                           std::ranges::count(rollout->daemon_sets, reconcile::Text(name)) > 0)
    return fault("has lost all its nodes", false);
  if (daemons) nodes = wanted, lacking = (wanted - updated) + (wanted - available);
  const auto count = [&](std::int64_t n) { return "has " + std::to_string(n) + " of " + std::to_string(wanted) + " pods"; };
  if (updated < wanted) return fault(count(updated) + " updated", old > 0);
  if (old > 0) return fault("still has pods of an earlier template", true);
  if (o.name == reflector_daemons && available > 0) return std::nullopt;  // successors start, and silent ones wait to be retired
  if (available < wanted) return fault(count(available) + " available", false);
  return std::nullopt;
}

}  // namespace

bool is_workload(std::string_view api_version, std::string_view kind) {
  return api_version == "apps/v1" &&
         std::any_of(workload_resources.begin(), workload_resources.end(), [&](const auto& r) { return r.kind == kind; });
}

WorkloadsReport judge_workloads(const std::vector<v1alpha1::AddonStatus>& addons, const std::string& connection,
                                const reconcile::Memory& memory, reconcile::MonoTime changed) {
  WorkloadsReport out;
  bool stale = false;
  for (const auto& r : workload_resources) {
    const auto id = "all " + std::string(r.plural);
    const auto fact = memory.facts.find(id);
    const bool fresh = fact != memory.facts.end() && fact->second.at > changed;
    const auto before = out.count;
    for (const auto& a : addons)
      for (const auto& o : a.objects) {
        if (!is_workload(o.api_version.view(), o.kind.view()) || o.kind != r.kind) continue;
        ++out.count;
        if (!fresh || !fact->second.body) continue;
        if (auto fault = workload_fault(a, o, fact->second, out)) out.faults.push_back(std::move(*fault));
      }
    if (out.count == before) continue;
    stale = stale || !fresh;
    if (fresh && !fact->second.body) out.error = fact->second.body.error().message;
    out.queries.push_back({.id = id,
                           .cluster = connection,
                           .resource = &r,
                           .query = "labelSelector=endstate.dev%2Faddon",
                           .items = &reconcile::kind_of<AddonWorkload>});
  }
  out.known = !stale && out.error.empty();
  if (out.queries.empty()) return out;
  using namespace std::chrono_literals;
  const bool refused = std::any_of(memory.failures.begin(), memory.failures.end(),
                                   [](const reconcile::Outcome& f) { return f.error.code != reconcile::Code::conflict; });
  const bool is_rolling =
      std::ranges::any_of(addons, [](const auto& a) { return a.rollout && a.rollout->result == v1alpha1::AddonResult::none; });
  const auto usual = out.known && out.faults.empty() && !is_rolling ? workloads_period : workloads_soon;
  out.again = stale ? 600ms : refused ? workloads_refused : usual;
  // An answer comes a moment after its pass, and must count as old in the next one.
  for (auto& q : out.queries) q.max_age = out.again * 3 / 4;
  return out;
}

}  // namespace endstate::addons
