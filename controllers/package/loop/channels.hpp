// ReleaseChannels as users of package versions of all kinds: a channel uses those of its release, and those of its way back.
#pragma once
#include "controllers/package/plan.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::package {

void add_channels(const reconcile::View& view, PackageSnapshot& s);
// Enqueues the versions of that kind which a channel begins or ceases to use.
reconcile::Source channel_source(const reconcile::Kind& kind);

}  // namespace endstate::package
