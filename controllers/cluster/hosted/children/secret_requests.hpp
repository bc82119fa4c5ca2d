// Requests for keys and certificates (controllers/pki/key_request.hpp): a plan makes them, and the actor has them carried out. Pure.
#pragma once
#include <string>

#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

// The action for a step of a rotation. `found`: the existing Secret (for its uid and resourceVersion); null: it is created.
reconcile::Action key_action(const Site& site, const RotationStep& step, const std::vector<WantedLeaf>& wanted, KeyType type,
                             const reconcile::Secret* found);

}  // namespace endstate::cluster
