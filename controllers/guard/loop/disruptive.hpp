// Decides which writes of loops can disrupt running pods or hosts. The actor refuses them without a permit (reconcile/run/actor.hpp). Pure.
//
//   pods             every write, except of annotations
//   nodes            deletion; taints that keep pods away or evict them; every other change, except of labels and annotations, and the
//                    removal of taints. If a patch removes one of endstate's own taints, the node becomes schedulable. Such a patch may add
//                    other NoSchedule taints, because no pod could be scheduled there before. To uncordon a node, and to give it a
//                    providerID, disrupts nothing.
//   hostassignments  every write, except to the status: they say what a host may do now
//   hosts            deletion
//
// The add-ons of a Hosted cluster may apply and delete objects of all other kinds: the release of their package had permits
// (docs/decisions/0012-add-ons.md).
//
// Writes of a desired state (Machine.spec, a deletion that waits for finalizers) and of records disrupt nothing: the loop that carries the
// change out needs a permit for it. A kind that isn't listed in disruptive.cpp counts as disruptive, so it must be added there before any
// loop can write it.
#pragma once
#include "reconcile/plan/writes.hpp"

namespace endstate::guard {

bool disruptive(const reconcile::Action& action);

}  // namespace endstate::guard
