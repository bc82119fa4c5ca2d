// The phases of an attempt that run something: hooks, the service, probes. The phase Change is in change.hpp.
#pragma once
#include <chrono>
#include <optional>
#include <set>
#include <vector>

#include "src/agent/converge/input.hpp"

namespace endstate::agent {

// The input that all phases of a slot need.
struct PhaseContext {
  const SlotRecord& record;
  const PackageManifest* to = nullptr;          // the version to install; null: the package is removed
  const PackageManifest* good = nullptr;        // the last good version; null: none
  const PackageManifest* unfinished = nullptr;  // SlotRecord::unfinished, if it has run anything; null: there is nothing to undo
  std::vector<const PackageManifest*> all;      // all staged versions of the slot
  std::set<std::string> restarts{};             // the units of other slots that read the files of one of them
};
// The version of the running agent, and the current trial (own_version.hpp).
struct OwnVersion {
  Text running;  // its generation; empty: the first version
  std::optional<Trial> trial;
  bool confirmed = false;  // Engine::confirm() was called
};
// The phases Start and Probe of the agent's own slot. enter_version() returns true if another version must run, so this process must
// restart. confirm_version() returns the time to wait, or nullopt if the running version is confirmed.
Result<bool> enter_version(const SlotRecord& record, const OwnVersion& own);
Result<std::optional<std::chrono::nanoseconds>> confirm_version(const SlotRecord& record, const OwnVersion& own);

PhaseContext context_of(const SlotRecord& record, const Seen& seen);

Result<void> run_hook(HostSystem& host, const api::Hook& hook);
Result<void> run_hooks(HostSystem& host, const PhaseContext& context);  // of the phases Prepare and Finish
Result<void> run_uninstall_hooks(HostSystem& host, const std::vector<api::Hook>& hooks);
std::vector<api::Hook> hooks_at(const PackageManifest& manifest, api::HookPoint point);  // in their order
// Returns the uninstall hooks of the phase in which a removal is.
std::vector<api::Hook> uninstall_hooks(const PhaseContext& context);
Result<void> start_service(HostSystem& host, const PhaseContext& context);
const PatchPlan* patches_to_apply(const PhaseContext& context);  // null: none, as on each way back
bool needs_boot(HostSystem& host, const PhaseContext& context);  // the attempt installs a version that takes effect with the next boot
// Checks the service and the probes once. Returns nullopt if all is well, or the time to wait before the next check.
Result<std::optional<std::chrono::nanoseconds>> probe(HostSystem& host, const PhaseContext& context, SlotMemory& memory, MonoTime now);

}  // namespace endstate::agent
