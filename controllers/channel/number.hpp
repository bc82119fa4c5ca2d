// Finds the package versions that a release's kubernetesVersion stands for. Pure.
#pragma once
#include "controllers/channel/snapshot.hpp"

namespace endstate::channel {

// Returns the number of the release if it stands for nothing yet, else "".
std::string unresolved_number(const api::ReleaseChannel& channel);
// Returns it only if no stored version has it either.
std::string lacking_number(const ChannelSnapshot& s);

struct FoundRelease {
  std::optional<api::ResolvedRelease> release{};
  std::optional<ChannelProblem> problem{};  // without either, the version is being added
};
// Adds to `plan` what adds the version.
FoundRelease resolve_number(const ChannelSnapshot& s, reconcile::Plan& plan);

}  // namespace endstate::channel
