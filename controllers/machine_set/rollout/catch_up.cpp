#include "controllers/machine_set/rollout/catch_up.hpp"

#include <algorithm>

namespace endstate::machine_set {

std::optional<reconcile::Plan> catch_up(const MachineSetSnapshot& s, const reconcile::Plan& plan) {
  const auto& kind = reconcile::kind_of<api::Machine>;
  const bool writes = std::any_of(plan.actions.begin(), plan.actions.end(), [&](const auto& a) { return a.kind == &kind; });
  // Without machines in the cache no machine can be disturbed. New machines get the names that the old leader gave them, so most of them
  // exist already. If one is too many, it is deleted again.
  if (s.caught_up || !writes || s.machines.empty()) return std::nullopt;
  const auto live = std::find_if(s.machines.begin(), s.machines.end(), [](const auto& m) { return !m->metadata.deleting(); });
  const auto& meta = (live == s.machines.end() ? s.machines.front() : *live)->metadata;
  reconcile::Plan first;
  // The resourceVersion differs after each write, so this always changes the object. A write that changes nothing would get no new version.
  first.actions.push_back(
      reconcile::write::annotate(kind, meta, seen_version, meta.resource_version, "a new leader must see what the old one has written"));
  first.actions.back().mark = std::string(caught_up);
  first.again = plan.again;
  return first;
}

}  // namespace endstate::machine_set
