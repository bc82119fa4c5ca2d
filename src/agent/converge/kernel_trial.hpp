// When the work on a slot begins and ends the trial of a kernel (packages/boot_once.hpp).
#pragma once
#include "src/agent/converge/phases.hpp"

namespace endstate::agent {

std::string pinned_kernel(const Journal& journal, const Seen& seen);           // that of the first slot which brings one, or ""
bool returns_to_former_kernel(HostSystem& host, const PhaseContext& context);  // SlotRecord::keeps_kernel
// Until then, the trial of another slot's kernel may be under way.
bool are_others_booted(const Journal& journal, const SlotRecord& record);

std::string why_no_way_back(HostSystem& host, const PhaseContext& context);  // "" unless the attempt brings a kernel that gets no trial

Result<void> before_kernel_change(HostSystem& host, const PhaseContext& context);
// For the phase Finish, when the files are in place.
Result<void> after_kernel_change(HostSystem& host, const PhaseContext& context, const Journal& journal, const Seen& seen);

}  // namespace endstate::agent
