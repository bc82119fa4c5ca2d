// Deletes objects that an add-on no longer has, and takes them out of its status. Pure.
//
// An object is deleted only while it has the add-on's label, or the annotation of its Helm release. Namespaces, CRDs and volumes stay,
// because they may contain other people's data. Custom resources go first, because their operator may have to clean up after them.
#pragma once
#include "controllers/cluster/addons/pass.hpp"

namespace endstate::addons {

using ObjectFilter = std::function<bool(const api::AddonObject&)>;

enum class PruneUntil : std::uint8_t { gone, requested };  // a finalizer may hold an object for ever

// Returns whether none of the objects that `is_lost` accepts is left.
bool prune(AddonPass& pass, api::AddonStatus& status, const ObjectFilter& is_lost, PruneUntil until = PruneUntil::gone);

// Deletes the webhooks that only a failed version had: their servers may be down, and then they refuse the writes of the rollback.
bool prune_webhooks(AddonPass& pass, api::AddonStatus& status, WantedObjects wanted);

}  // namespace endstate::addons
