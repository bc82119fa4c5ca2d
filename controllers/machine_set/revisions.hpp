// The revisions of a set's template. They are stored as ControllerRevisions (apps/v1), as for a StatefulSet or DaemonSet
// (k8s.io/kubernetes pkg/controller/history).
#pragma once
#include <string_view>
#include <vector>

#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

inline constexpr std::string_view rejected_by_user_message = "a user rejected it";
inline constexpr std::size_t max_rejected = 20;  // the API allows no more
inline void add_rejection(std::vector<api::RejectedRevision>& all, api::RejectedRevision one) {
  if (all.size() >= max_rejected) all.erase(all.begin());
  all.push_back(std::move(one));
}

// Returns the template with the channel's versions in those of its slots that follow the channel.
api::MachineTemplate with_channel_packages(api::MachineTemplate t, const ChannelFacts& channel);

struct Revisions {
  std::vector<Revision> all;                      // with their present settings; also those that aren't stored yet
  Text update;                                    // of the template
  Text current;                                   // of the last complete rollout; if the status is lost, by its record
  std::vector<reconcile::Action> actions;         // that store the template's revision, and then edited and lost ones
  std::vector<api::RejectedRevision> rejected{};  // the same
  api::TemplateMeta dropped{};                    // labels and annotations that the template has lost, and that machines still have
  std::optional<Problem> undecided{};             // nothing says which one is current, so a person must; `current` is meaningless

  bool is_new() const { return !actions.empty() && actions.front().stage == 0 && actions.front().get<reconcile::write::Create>(); }

  const Revision* find(std::string_view hash) const {
    for (const auto& r : all)
      if (r.hash == hash) return &r;
    return nullptr;
  }
};

// If the template differs from a revision in settings only (settings/settings.hpp), that one is used again with a higher number, so a
// rejected revision stays rejected. If two templates have the same (short) hash, the newer one gets another name.
Revisions plan_revisions(const MachineSetSnapshot& s);

// Says whether the status knows nothing of the set's past: the set is new, was restored without it, or before its machines.
inline bool is_past_unknown(const MachineSetSnapshot& s) {
  return s.set->status.current_revision.empty() ||
         (s.set->status.history.empty() && s.set->status.rejected_revisions.empty() && s.machines.empty() && !s.orphans.empty());
}

// Deletes revisions above spec.revisionHistoryLimit, the oldest first, but never the template's, the current one, a rejected one or one
// that a machine has.
std::vector<reconcile::Action> plan_history_trim(const MachineSetSnapshot& s, const Revisions& revisions);

}  // namespace endstate::machine_set
