// What people read of a ReleaseChannel. Pure.
#pragma once
#include <string>

#include "apis/v1alpha1/release_channel.hpp"
#include "src/kubectl/text/progress.hpp"

namespace endstate::kubectl {

Progress progress_of(const v1alpha1::ReleaseChannel& channel);
// Returns the table of the waves, and that of the Clusters which the status names.
std::string waves_text(const v1alpha1::ReleaseChannel& channel, reconcile::WallTime now);
std::string releases_text(const v1alpha1::ReleaseChannel& channel);  // the history, the newest last

}  // namespace endstate::kubectl
