// Texts about repairs, for `repair list`, `describe machine` and `top`. Pure.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/cache/view.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {

// Sorted as a person should read them: NeedsHuman, Running, Held, then ended ones; each by age, the oldest first.
void sort_repairs(std::vector<reconcile::Ref<v1alpha1::Repair>>& repairs);

// Returns the open Repair of that Machine, or null. If there are several, it is the first by name, as for the operator.
const v1alpha1::Repair* open_repair_in(const std::vector<reconcile::Ref<v1alpha1::Repair>>& repairs, const v1alpha1::Machine& machine);

// A table with NAME, SUBJECT, FAULT, PHASE, STEP, SINCE and WAITS FOR, and if wanted with NAMESPACE before them.
std::string repair_table(const std::vector<reconcile::Ref<v1alpha1::Repair>>& repairs, reconcile::WallTime now,
                         bool with_namespace = false);

// The progress of a Repair: its steps, what was tried, and what holds it.
TextTree tree_of_case(const v1alpha1::Repair& repair, reconcile::WallTime now);
// The same with its subject, its signs and its conditions, for `describe repair`.
TextTree tree_of(const v1alpha1::Repair& repair, reconcile::WallTime now);

// The signs of a Machine and the progress of its Repair, as `describe machine` shows them. "" if it has neither. `repair` may be null.
std::string case_text(const v1alpha1::Machine& machine, const v1alpha1::Repair* repair, reconcile::WallTime now);

// "3 repairs need a person, 2 run, 11 are held (9 ScopeSuspected, 2 WindowFull)", or "" if there is none.
std::string repair_summary(const std::vector<reconcile::Ref<v1alpha1::Repair>>& repairs);

// A Repair also ends as Recovered if its symptoms go away after a reboot that has failed or was lost.
bool has_rebooted(const v1alpha1::Repair& repair);

}  // namespace endstate::kubectl
