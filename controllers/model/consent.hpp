// A set gives a Machine its work before the guard permits it, and the Machine may then wait for hours. So the machine loop asks here
// whether the set still wants that work, before it begins and until the host is changed. Pure.
#pragma once
#include <optional>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/release_channel.hpp"

namespace endstate {

// Returns why the operation may not go on now, or nothing. It depends on the set as a user has written it, so it holds before the set's own
// loop has seen that. `since` is not set.
std::optional<v1alpha1::BlockedBy> withheld_by_set(const v1alpha1::MachineSet& set, const v1alpha1::Machine& machine,
                                                   v1alpha1::OperationType operation);

// Returns why the machine may not begin to get its packages: the Cluster's channel holds their rollout, or has taken them back. That
// applies before the channel's loop and the set's have seen it. `channel` may be null.
std::optional<v1alpha1::BlockedBy> withheld_by_channel(const v1alpha1::Cluster& cluster, const v1alpha1::ReleaseChannel* channel,
                                                       const v1alpha1::MachineSet& set, const v1alpha1::Machine& machine);

// A set of the type Recreate takes a change back by deleting machines. Those that it creates for that have the annotation rollback-to.
bool deletes_on_way_back(const v1alpha1::MachineSet& set, const v1alpha1::Machine& machine);
bool is_created_on_way_back(const v1alpha1::Machine& machine);

bool is_rejected_in(const v1alpha1::MachineSet& set, std::string_view revision);
// Says whether a person has aborted the revision, and the set's loop hasn't carried that out yet.
bool is_abort_pending(const v1alpha1::MachineSet& set, std::string_view revision);

// Returns whether withheld_by_set may answer differently for the two versions of a set.
bool consent_changed(const v1alpha1::MachineSet& before, const v1alpha1::MachineSet& after);

// maxUnavailable as a count: floor, at least 1 unless the user says 0.
std::int64_t allowed_unavailable(const v1alpha1::Rollout& rollout, std::int64_t replicas);

inline bool is_paused(const v1alpha1::MachineSet& set) {
  return set.spec.paused.value_or(false) || set.metadata.annotations.has(v1alpha1::annotation::paused);
}

// Returns whether the set's status doesn't reflect the last edit of its spec, or the end of its pause.
bool has_unseen_word(const v1alpha1::MachineSet& set);

}  // namespace endstate
