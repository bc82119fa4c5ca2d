#include "controllers/machine_set/settings/settings.hpp"

#include <algorithm>

#include "reconcile/json/encode.hpp"

namespace endstate::machine_set {
namespace {

using Taints = std::vector<v1alpha1::NodeTaint>;

bool evicts_pods(const v1alpha1::NodeTaint& t) { return t.effect == v1alpha1::TaintEffect::no_execute; }
bool lists_taint(const Taints& all, const v1alpha1::NodeTaint& t) { return std::ranges::find(all, t) != all.end(); }

void carry_entries(const reconcile::Labels& before, const reconcile::Labels& after, reconcile::Labels& other) {
  for (const auto& [key, value] : before)
    if (!after.has(key)) other.erase(key);
  for (const auto& [key, value] : after)
    if (!before.has(key) || before.get(key) != value.view()) other.set(key, value);
}

void carry_taints(const Taints& before, const Taints& after, Taints& other) {
  const auto remove = [&](const v1alpha1::NodeTaint& t) {
    std::erase_if(other, [&](const v1alpha1::NodeTaint& o) { return o.key == t.key && o.effect == t.effect; });
  };
  for (const auto& t : before)
    if (!lists_taint(after, t)) remove(t);
  for (const auto& t : after) {
    if (lists_taint(before, t) || lists_taint(other, t)) continue;
    remove(t);
    other.push_back(t);
  }
}

}  // namespace

bool same_evicting_taints(const Taints& a, const Taints& b) {
  const auto all_in = [](const Taints& some, const Taints& all) {
    return std::ranges::all_of(some, [&](const auto& t) { return !evicts_pods(t) || lists_taint(all, t); });
  };
  return all_in(a, b) && all_in(b, a);
}

reconcile::Text hash_of_rolled_out(const v1alpha1::MachineTemplateSpec& spec) {
  v1alpha1::MachineTemplateSpec part{.packages = spec.packages, .readiness_gates = spec.readiness_gates};
  std::ranges::copy_if(spec.taints, std::back_inserter(part.taints), evicts_pods);
  std::ranges::sort(part.taints, {}, [](const v1alpha1::NodeTaint& t) { return t.key.view(); });
  return reconcile::Text(reconcile::hash_of(reconcile::encode(part)));
}

void carry_edit(const v1alpha1::MachineTemplate& before, const v1alpha1::MachineTemplate& after, v1alpha1::MachineTemplate& other) {
  carry_entries(before.metadata.labels, after.metadata.labels, other.metadata.labels);
  carry_entries(before.metadata.annotations, after.metadata.annotations, other.metadata.annotations);
  carry_entries(before.spec.labels, after.spec.labels, other.spec.labels);
  carry_taints(before.spec.taints, after.spec.taints, other.spec.taints);
}

}  // namespace endstate::machine_set
