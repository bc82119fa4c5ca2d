// The recorded revisions of a set, and what its status says about them. Pure.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/machine_set.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::kubectl {

// A recorded revision of a set, decoded.
struct Recorded {
  std::int64_t number = 0;
  reconcile::Text hash;
  std::string template_;  // canonical JSON
};
// Returns the set's revisions by number. Objects that don't belong to the set or can't be decoded are left out.
std::vector<Recorded> recorded(const v1alpha1::MachineSet& set, const std::vector<reconcile::Ref<reconcile::ControllerRevision>>& objects);

// Returns the target of `undo`: the revision with that number, or by default the one before the current template. The error explains why
// there is none.
reconcile::Result<const Recorded*> undo_target(const v1alpha1::MachineSet& set, const std::vector<Recorded>& revisions,
                                               std::optional<std::int64_t> number);

bool is_paused_by_annotation(const v1alpha1::MachineSet& set);
const v1alpha1::RejectedRevision* rejection(const v1alpha1::MachineSet& set, const reconcile::Text& revision);

// Returns the set's template as its revision has it: canonical, and with versions for fromChannel.
std::string present_template(const v1alpha1::MachineSet& set);
// Returns the template of a revision, in which the slots that follow the channel still do. Fails if it has other versions in them.
reconcile::Result<std::string> template_to_restore(const v1alpha1::MachineSet& set, const Recorded& revision);

}  // namespace endstate::kubectl
