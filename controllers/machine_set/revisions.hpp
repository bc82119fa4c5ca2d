// The revisions of a set's template. They are stored as ControllerRevisions (apps/v1), as for a StatefulSet or DaemonSet
// (k8s.io/kubernetes pkg/controller/history).
#pragma once
#include <string_view>
#include <vector>

#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

struct Revisions {
  std::vector<Revision> all;               // including the template's own, even if it isn't stored yet
  Text update;                             // of the template
  Text current;                            // of the last complete rollout; if none is known, the template's
  std::vector<reconcile::Action> actions;  // that store the template's revision
  bool is_new() const { return !actions.empty() && actions.front().get<reconcile::write::Create>(); }

  const Revision* find(std::string_view hash) const {
    for (const auto& r : all)
      if (r.hash == hash) return &r;
    return nullptr;
  }
};

// If the template equals an old revision, that one is used again with a higher number, so a rejected revision stays rejected. If two
// templates have the same (short) hash, the newer one gets another name.
Revisions plan_revisions(const MachineSetSnapshot& s);

// Deletes revisions above spec.revisionHistoryLimit, the oldest first, but never the template's, the current one or one that a machine has.
std::vector<reconcile::Action> plan_history_trim(const MachineSetSnapshot& s, const Revisions& revisions);

}  // namespace endstate::machine_set
