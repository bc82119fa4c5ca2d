// The default RepairPolicy. It applies to each Machine that no other policy selects, and is no object, so nothing can prune it. `create
// cluster`, `adopt` and `bootstrap` store a copy, whose mode can be changed. Pure.
//
// It only observes. Its rules for hardware, and the last one for all other symptoms, give no order: they call a person in any mode.
#pragma once
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::repair {

const reconcile::Ref<v1alpha1::RepairPolicy>& default_policy();

// What `kubectl endstate reboot` asks for. Every policy has it, and it applies only on request.
const v1alpha1::RepairRule& reboot_rule();

}  // namespace endstate::repair
