#include "controllers/machine_set/settings/size.hpp"

#include <algorithm>
#include <charconv>

namespace endstate::machine_set {
namespace {

constexpr std::string_view autoscaler_minimum = "endstate.dev/cluster-api-autoscaler-node-group-min-size";
constexpr std::int64_t most_replicas = 100'000;  // the bound of spec.replicas

}  // namespace

std::int64_t replicas_of(const MachineSetSnapshot& s) {
  if (s.set->spec.replicas || s.set->status.desired_replicas) return api::replicas(*s.set);
  const auto live = std::ranges::count_if(s.machines, [](const auto& m) { return !m->metadata.deleting(); });
  if (const auto all = live + std::ssize(s.orphans); all > 0) return all;
  const auto text = s.set->metadata.annotations.get(autoscaler_minimum);
  std::int64_t minimum = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), minimum);
  return error == std::errc() && end == text.data() + text.size() && minimum >= 0 && minimum <= most_replicas ? minimum : 1;
}

bool is_autoscaled(const api::MachineSet& set) { return set.metadata.annotations.has(autoscaler_minimum); }

std::optional<reconcile::Action> fill_in_replicas(const MachineSetSnapshot& s) {
  const auto& set = *s.set;
  if (set.spec.replicas || set.metadata.deleting() || !set.status.desired_replicas) return std::nullopt;
  if (*set.status.desired_replicas == 1 && !is_autoscaled(set)) return std::nullopt;
  return reconcile::write::patch(reconcile::kind_of<api::MachineSet>, set.metadata,
                                 reconcile::MergePatch().set({"spec", "replicas"}, *set.status.desired_replicas),
                                 "spec.replicas is left out, so the set keeps its size");
}

}  // namespace endstate::machine_set
