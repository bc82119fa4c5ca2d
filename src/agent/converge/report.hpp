// The report of a host, and the questions about a slot that all who plan and report must answer in the same way. Pure.
#pragma once
#include <cstddef>
#include <optional>
#include <string>

#include "src/agent/converge/input.hpp"

namespace endstate::agent {

bool is_running_wipe(const RequestRecord& request);
bool is_wiping(const ConvergeInput& in);
// Returns how a recovery (is_recovery) has ended, or nullopt if it is still under way.
std::optional<Result<void>> end_of_recovery(const Journal& journal, const Memory& memory, const RequestRecord& request);
Text manifest_key(const ConvergeInput& in, const Text& generation);           // empty: there is no such generation
bool is_good(const ConvergeInput& in, const TargetSlot& t);                   // the desired version is installed and was Ready
bool is_damaged(const ConvergeInput& in, const TargetSlot& t);                // the installed generation was changed on the disk
bool has_failed(const ConvergeInput& in, const TargetSlot& t);                // this order has failed and must not be tried now
bool is_given_up(const ConvergeInput& in, const TargetSlot& t);               // this order has failed and is never tried again
Text staged_generation(const ConvergeInput& in, const TargetSlot& t);         // a complete one of the desired version; empty: none
std::string unmet_requirement(const ConvergeInput& in, const TargetSlot& t);  // "requires containerd to be Ready"; empty: none
std::string drift_of(const ConvergeInput& in,
                     const SlotRecord& record);  // how the host differs from the slot's good version; empty: it doesn't
// What is needed to stage a generation again; nullopt: it is gone, or can't be staged any more (target_again).
std::optional<TargetSlot> again_of(const ConvergeInput& in, const Text& generation);
std::size_t recent_repairs(const SlotRecord& record, WallTime now);
std::string prefetch_key(const api::Artifact& artifact);  // key in Memory, and Preparation::what

void report(const ConvergeInput& in, ConvergePlan& out);  // fills packages, requests, conditions and settled

}  // namespace endstate::agent
