// Applies the objects of an add-on that has manifests, by server-side apply and phase by phase (addon.hpp). Pure.
//
// Each object is added to status.addons before it is applied, so none is ever forgotten. Nothing of an AddonVersion is applied before all
// its new objects are known to belong to no other tool (ownership.hpp).
//
// All objects are applied again every 10 minutes, because these kinds are not cached. If nothing has changed, the API server doesn't write
// anything. While no machine is Ready, endstate's own objects are applied more often: they may be what is missing.
#pragma once
#include "controllers/cluster/addons/pass.hpp"

namespace endstate::addons {

struct AppliedSoFar {
  bool is_complete = false;
  bool lacks_room = false;  // in the status, until its old objects are pruned
};
// `is_reported`: an earlier operator has applied it completely, so it isn't Pending while this one does so again.
AppliedSoFar apply_manifests(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status, bool is_reported);

}  // namespace endstate::addons
