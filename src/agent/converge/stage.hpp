// Prepares a version without touching anything that is in use: fetches its artifact, and stages it as a new generation.
#pragma once
#include "src/agent/packages/fetcher.hpp"
#include "src/agent/state/seen.hpp"
#include "src/agent/state/target.hpp"

namespace endstate::agent {

// Returns how many bytes of a disk must stay free. If less than a tenth is free, a kubelet evicts pods and removes images (evictionHard,
// nodefs.available).
constexpr std::uint64_t to_keep_free(const DiskSpace& disk) { return disk.size / 10; }

Result<void> fetch_artifact(HostSystem& host, const api::Artifact& artifact, const ArtifactSources& sources);
// Stores the PatchPlan as the artifact. If `wanted` is of another method than Distribution, the plan is to do nothing.
Result<void> fetch_patches(HostSystem& host, const api::Artifact& artifact, const api::Install& wanted, const Seen& seen,
                           const std::vector<TargetSlot>& slots);
// Stages generation `id`. First deletes what an earlier try left behind. The generation gets its name only when it is complete and on the
// disk.
Result<void> stage(HostSystem& host, const TargetSlot& slot, const std::string& id, std::string_view arch,
                   const SecretContents& secrets = {});

}  // namespace endstate::agent
