// A template has two parts. Its packages, readiness gates and NoExecute taints can disturb pods, so they are *rolled out*, and identify a
// revision. The rest are its *settings*: an edit of them alone makes no revision, and holds for the machines of all revisions at once.
// Settings that are edited together with the first part come with that revision, since a label may say what is installed. Pure.
#pragma once
#include <string_view>

#include "apis/v1alpha1/machine_set.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::machine_set {

// ControllerRevision: its template with the present settings, if they were edited. The data of a revision can't be changed.
inline constexpr std::string_view edited_template = "endstate.dev/template";
// Machine: hash_of_rolled_out() of the rejected revision from which it went back. It tells of the rejection if the set's status is lost.
inline constexpr std::string_view rejected_mark = "endstate.dev/rejected";

// Returns the JSON of a revision's template.
inline std::string_view recorded_text(const reconcile::ControllerRevision& r) {
  return r.metadata.annotations.has(edited_template) ? r.metadata.annotations.get(edited_template) : r.data.raw.view();
}

bool same_evicting_taints(const std::vector<v1alpha1::NodeTaint>& a, const std::vector<v1alpha1::NodeTaint>& b);

// Says whether the specs of two templates or Machines differ in settings only.
template <class A, class B>
bool same_rolled_out(const A& a, const B& b) {
  return a.packages == b.packages && a.readiness_gates == b.readiness_gates && same_evicting_taints(a.taints, b.taints);
}

reconcile::Text hash_of_rolled_out(const v1alpha1::MachineTemplateSpec& spec);

// Makes in `other` the edits of labels, annotations and taints that lead from `before` to `after`.
void carry_edit(const v1alpha1::MachineTemplate& before, const v1alpha1::MachineTemplate& after, v1alpha1::MachineTemplate& other);

}  // namespace endstate::machine_set
