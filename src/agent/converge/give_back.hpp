// Leaves a slot's installed version on the host, in a form that needs the agent no more.
#pragma once
#include "src/agent/state/seen.hpp"

namespace endstate::agent {

// Its links become copies, and files with the content of a Secret are deleted. No service is touched. It can be repeated.
Result<void> leave_installed(HostSystem& host, const SlotRecord& record, const Seen& seen);

}  // namespace endstate::agent
