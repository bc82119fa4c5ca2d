#include "controllers/cluster/addons/workloads.hpp"

#include <algorithm>
#include <set>

#include "controllers/cluster/addons/pass.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/kube/kind.hpp"

namespace endstate::addons {
namespace {

struct AddonWorkloadSelector {
  reconcile::Labels labels;
};
consteval auto describe(const AddonWorkloadSelector*) {
  return reconcile::object("Selects pods.", reconcile::field<&AddonWorkloadSelector::labels>("matchLabels", "Their labels."));
}
struct AddonWorkloadRolling {
  std::int64_t partition = 0;
};
consteval auto describe(const AddonWorkloadRolling*) {
  return reconcile::object("A rolling update.", reconcile::field<&AddonWorkloadRolling::partition>("partition", "The pods that stay."));
}
struct AddonWorkloadStrategy {
  reconcile::Text type;
  AddonWorkloadRolling rolling;
};
consteval auto describe(const AddonWorkloadStrategy*) {
  return reconcile::object("How pods are replaced.", reconcile::field<&AddonWorkloadStrategy::type>("type", "Who replaces them."),
                           reconcile::field<&AddonWorkloadStrategy::rolling>("rollingUpdate", "Which ones."));
}
struct AddonWorkloadSpec {
  std::optional<std::int64_t> replicas;
  AddonWorkloadSelector selector;
  AddonWorkloadStrategy strategy;
};
consteval auto describe(const AddonWorkloadSpec*) {
  return reconcile::object("The desired state.", reconcile::field<&AddonWorkloadSpec::replicas>("replicas", "The pods that are wanted."),
                           reconcile::field<&AddonWorkloadSpec::selector>("selector", "Selects them."),
                           reconcile::field<&AddonWorkloadSpec::strategy>("updateStrategy", "Replaces them."));
}
struct AddonWorkloadStatus {
  std::int64_t observed_generation = 0, replicas = 0, updated = 0, available = 0;
  std::int64_t nodes = 0, nodes_updated = 0, nodes_available = 0;  // of a DaemonSet
  reconcile::Text current_revision, update_revision;               // of a StatefulSet
};
consteval auto describe(const AddonWorkloadStatus*) {
  using S = AddonWorkloadStatus;
  using reconcile::field;
  return reconcile::object("The observed state.", field<&S::observed_generation>("observedGeneration", "What this was made from."),
                           field<&S::replicas>("replicas", "Its pods."), field<&S::updated>("updatedReplicas", "Those of its template."),
                           field<&S::available>("availableReplicas", "Those that are available."),
                           field<&S::nodes>("desiredNumberScheduled", "The nodes that should have a pod."),
                           field<&S::nodes_updated>("updatedNumberScheduled", "Those with a pod of its template."),
                           field<&S::nodes_available>("numberAvailable", "Those with an available pod."),
                           field<&S::current_revision>("currentRevision", "The template before an update."),
                           field<&S::update_revision>("updateRevision", "The present template."));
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

const AddonWorkload& workload_in(const void* item) { return *static_cast<const AddonWorkload*>(item); }

std::optional<WorkloadFault> workload_fault(const v1alpha1::AddonStatus& addon, const v1alpha1::AddonObject& o, const reconcile::Fact& list,
                                            WorkloadsReport& report) {
  const auto name = o.name_space.str() + "/" + o.name.str();
  std::int64_t nodes = 0, lacking = 0;
  FaultyPods pods;
  const auto fault = [&](const std::string& what, bool outdated) {
    return WorkloadFault{addon.name, o.kind.str() + " " + name + " " + what, outdated, nodes, lacking, pods};
  };
  const auto of = [](const reconcile::Ref<void>& item) -> const AddonWorkload& { return workload_in(item.get()); };
  const auto found = std::find_if(list.items.begin(), list.items.end(), [&](const auto& item) {
    return of(item).metadata.key() == reconcile::Key{o.name_space, o.name};
  });
  if (found == list.items.end() || of(*found).metadata.deleting()) return fault("is missing", true);
  const auto& w = of(*found);
  if (w.status.observed_generation < w.metadata.generation.value_or(0)) return fault("has a change that its controller hasn't seen", true);
  pods = {o.name_space, w.metadata.uid, w.spec.selector.labels};
  if (w.spec.strategy.type != "OnDelete") {
    pods.wanted_revision = w.status.update_revision;
    pods.former_revision = w.status.current_revision;
    pods.has_none_available = w.status.available == 0 && w.spec.strategy.rolling.partition == 0;
  }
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

bool may_own_workloads(const v1alpha1::AddonStatus& addon, const v1alpha1::AddonObject& o) {
  return addon.rollout && is_custom(group_of(o), o.kind.view());
}

// Returns nothing if no add-on can have a workload of this kind. Only endstate's own label narrows the list on the server.
std::optional<reconcile::Query> workload_query(const std::vector<v1alpha1::AddonStatus>& addons, const reconcile::Resource& resource) {
  std::set<std::string, std::less<>> names, owners;
  bool has_unlabelled = false;
  for (const auto& a : addons)
    for (const auto& o : a.objects) {
      const bool is_own = o.kind == resource.kind && is_workload(o.api_version.view(), o.kind.view());
      if (is_own) names.insert(o.name.str());
      if (may_own_workloads(a, o)) owners.insert(o.kind.str() + "/" + o.name.str());
      has_unlabelled = has_unlabelled || (is_own && a.release);
    }
  if (names.empty() && owners.empty()) return std::nullopt;
  reconcile::Query out{.id = "all " + std::string(resource.plural), .resource = &resource, .items = &reconcile::kind_of<AddonWorkload>};
  if (!has_unlabelled && owners.empty()) {
    out.query = "labelSelector=endstate.dev%2Faddon";
    return out;
  }
  std::string all;
  for (const auto* set : {&names, &owners})
    for (const auto& name : *set) all += name + " ";
  out.id += " of " + reconcile::hash_of(all);
  out.keep = [names = std::move(names), owners = std::move(owners)](const void* item) {
    const auto& meta = workload_in(item).metadata;
    return names.contains(meta.name.view()) || std::ranges::any_of(meta.owner_references, [&](const auto& owner) {
             return owners.contains(owner.kind.str() + "/" + owner.name.str());
           });
  };
  return out;
}

std::vector<v1alpha1::AddonObject> workloads_of(const v1alpha1::AddonStatus& addon, const reconcile::Resource& resource,
                                                const reconcile::Fact* list) {
  std::vector<v1alpha1::AddonObject> out;
  for (const auto& o : addon.objects) {
    if (o.kind == resource.kind && is_workload(o.api_version.view(), o.kind.view())) out.push_back(o);
    if (list == nullptr || !may_own_workloads(addon, o)) continue;
    for (const auto& item : list->items)
      if (const auto& meta = workload_in(item.get()).metadata; owns(o, meta) && !meta.deleting())
        out.push_back({"apps/v1", resource.kind, resource.plural, meta.name_space, meta.name});
  }
  return out;
}

}  // namespace

bool is_workload(std::string_view api_version, std::string_view kind) {
  return api_version == "apps/v1" &&
         std::any_of(workload_resources.begin(), workload_resources.end(), [&](const auto& r) { return r.kind == kind; });
}

bool owns(const v1alpha1::AddonObject& o, const reconcile::ObjectMeta& dependent) {
  if (!o.name_space.empty() && o.name_space != dependent.name_space) return false;
  return std::ranges::any_of(dependent.owner_references, [&](const reconcile::OwnerReference& owner) {
    return owner.name == o.name && owner.kind == o.kind && group_of({.api_version = owner.api_version}) == group_of(o);
  });
}

WorkloadsReport judge_workloads(const std::vector<v1alpha1::AddonStatus>& addons, const std::string& connection,
                                const reconcile::Memory& memory, reconcile::MonoTime changed, std::int64_t machines) {
  WorkloadsReport out;
  bool stale = false, is_whole_cluster = false;
  for (const auto& r : workload_resources) {
    auto query = workload_query(addons, r);
    if (!query) continue;
    const auto fact = memory.facts.find(query->id);
    const bool fresh = fact != memory.facts.end() && fact->second.at > changed;
    const auto* list = fresh && fact->second.body ? &fact->second : nullptr;
    for (const auto& a : addons)
      for (const auto& o : workloads_of(a, r, list)) {
        ++out.count;
        if (auto fault = list != nullptr ? workload_fault(a, o, *list, out) : std::nullopt) out.faults.push_back(std::move(*fault));
      }
    stale = stale || !fresh;
    is_whole_cluster = is_whole_cluster || query->keep;
    if (fresh && !fact->second.body) out.error = fact->second.body.error().message;
    query->cluster = connection;
    out.queries.push_back(std::move(*query));
  }
  out.known = !stale && out.error.empty();
  if (out.queries.empty()) return out;
  using namespace std::chrono_literals;
  const bool refused = std::any_of(memory.failures.begin(), memory.failures.end(),
                                   [](const reconcile::Outcome& f) { return f.error.code != reconcile::Code::conflict; });
  const bool is_rolling =
      std::ranges::any_of(addons, [](const auto& a) { return a.rollout && a.rollout->result == v1alpha1::AddonResult::none; });
  const auto least = out.known && out.faults.empty() && !is_rolling ? workloads_period : workloads_soon;
  const auto usual = least + (is_whole_cluster ? least * machines / 1'000 : 0s);
  out.again = stale ? workloads_at_once : refused ? workloads_refused : usual;
  // An answer comes a moment after its pass, and must count as old in the next one.
  for (auto& q : out.queries) q.max_age = out.again * 3 / 4;
  return out;
}

}  // namespace endstate::addons
