// The bodies of the machine_set loop's writes.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

reconcile::OwnerReference owner_of(const api::MachineSet& set);

reconcile::Action create_machine(const api::MachineSet& set, const Revision& revision, const Text& name, const Text& rejected = {},
                                 bool back = false);

// The precondition is the uid, not the resourceVersion: the status of a busy machine changes all the time, and its deletion would only fail
// with conflicts.
reconcile::Action delete_machine(const api::Machine& machine, std::string why);

// Gives the machine the revision `to`: the template's part of its spec, its labels and annotations, and the label endstate.dev/revision, in
// one write with uid and resourceVersion. It is a merge patch. Lists are replaced as a whole, and map entries that the new template doesn't
// have are removed, but fields that aren't the template's (hostName, providerID, paused) stay.
//
// `from` is the revision that the machine has now, so that its entries can be removed; it may be null. `was_unavailable` says that the
// machine was unavailable before it got `to`. `back` marks a rollback (annotation endstate.dev/rollback-to), which no schedule, window or
// breaker holds up. An edit that isn't a rollback removes that annotation. `rejected` is RolloutPlan::rejected_mark.
reconcile::Action edit_machine(const api::MachineSet& set, const api::Machine& machine, const Revision* from, const Revision& to,
                               bool was_unavailable, bool back, std::string why, const Text& rejected = {});

// Changes settings in place (settings/in_place.hpp).
reconcile::Action edit_settings(const api::Machine& machine, reconcile::MergePatch changes);
void merge_deletion(reconcile::MergePatch& patch, const api::Deletion& from, const api::Deletion& to);

// Gives a machine that has no host yet the hostSelector of the template, whatever its revision is.
reconcile::Action reselect_host(const api::MachineSet& set, const api::Machine& machine);

// Returns the revision that such an action gives a machine; empty if it gives none. The preview uses it to carry out plans without an API
// server.
std::string revision_given(const reconcile::Action& action);

// Asks the machine loop for another attempt at the same revision (annotation endstate.dev/retry on the Machine).
reconcile::Action retry_machine(const api::Machine& machine, std::string_view revision);

// Add our finalizer to the set (merge patch with uid and resourceVersion) and remove it (JSON patch, test and remove).
reconcile::Action add_finalizer(const api::MachineSet& set);
reconcile::Action remove_finalizer(const api::MachineSet& set);
// Removes a one-shot annotation, if it still has the value that was read.
reconcile::Action remove_annotation(const api::MachineSet& set, std::string_view key);

}  // namespace endstate::machine_set
