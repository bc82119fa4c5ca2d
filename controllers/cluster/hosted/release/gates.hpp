// Takes the next version of a Hosted control plane's release to the gates (upgrade_gates.hpp). Pure.
#pragma once
#include "controllers/cluster/hosted/hosted_pass.hpp"

namespace endstate::cluster {

// Returns whether the release waits before that version, and reports why. The kubelets' skew is known earlier: it keeps a release from
// beginning at all (release.hpp).
bool waits_at_gates(HostedPass& pass, const std::string& hop);

}  // namespace endstate::cluster
