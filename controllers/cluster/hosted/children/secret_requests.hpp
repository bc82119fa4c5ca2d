// Requests for keys and certificates (controllers/pki/key_request.hpp): a plan makes them, and the actor has them carried out. Pure.
#pragma once
#include <string>

#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

// Annotation of a Secret without an owner: the uid of the Cluster for which it was made.
inline constexpr std::string_view made_by_note = "endstate.dev/cluster-uid";

// Of a new Secret; `name` is without the cluster's. One that isn't `owned` is never deleted by garbage collection.
reconcile::ObjectMeta secret_metadata(const Site& site, std::string_view name, bool owned);
// The write of a Secret whose body the actor has made. `found`: the existing one; null: it is created.
reconcile::Action secret_action(const Site& site, std::string_view name, const reconcile::Secret* found, reconcile::SecretRequest request,
                                std::string why);

// The action for a step of a rotation. `found`: the existing Secret (for its uid and resourceVersion); null: it is created.
reconcile::Action key_action(const Site& site, const RotationStep& step, const std::vector<WantedLeaf>& wanted, KeyType type,
                             const reconcile::Secret* found);

}  // namespace endstate::cluster
